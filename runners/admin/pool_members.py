"""The dialogs that choose which runners serve a pool, and give borrowed ones back."""

from collections.abc import Callable, Iterable
from datetime import timedelta
from functools import cached_property, partial
from typing import Any
from uuid import UUID

from django import forms
from django.db.models import Case, Sum, When
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget, UnfoldBooleanSwitchWidget

from config.shared.admin.confirmation import ConfirmSummaryMixin
from config.shared.admin.forms import NoteForm
from config.shared.confirmation import digest_of
from config.shared.database import database_now
from config.shared.hooks import Hook
from judging.health.backlogs import ARRIVALS_WITHIN
from judging.health.job_times import with_lease
from judging.health.queries import with_contact
from judging.health.runner_alerts import unequal_with
from judging.health.runner_states import working
from judging.health.survey import Survey
from judging.models import Result
from judging.queue.loans import return_loans
from judging.queue.runners import retag_runners
from judging.text import identifier
from runners.admin.pool_choice import pool_names, runner_choices
from runners.admin.stranding import StrandingMixin
from runners.models import BY_NAME, DEFAULT_POOL, Runner, RunnerState, lent_to, serves

MOST_RUNNERS = 500
LOOK_AHEAD = timedelta(weeks=1)
"""Runners are often borrowed days before their contest."""
POOL_NOTES = Hook[Callable[[str], Iterable[str]]]()
"""Each gets a pool's name, and returns notes for the dialog that chooses its runners."""
SHORT_OF_WORKERS = Hook[Callable[[str, int], Iterable[str]]]()
"""Each gets a pool and a number of workers, and warns of the contests that need more."""


class PoolMembersForm(StrandingMixin, ConfirmSummaryMixin, NoteForm):
    """Tick the runners of a pool. `changes` in the cleaned data has each runner that joins or leaves, with its new tags."""

    runners = forms.TypedMultipleChoiceField(coerce=UUID, required=False, widget=UnfoldAdminCheckboxSelectMultipleWidget)
    is_loan = forms.BooleanField(
        label="Record the added runners as borrowed",
        required=False,
        widget=UnfoldBooleanSwitchWidget,
        help_text="“Give runners back” then takes them out again.",
    )
    field_order = ("is_loan", "runners", "anyway")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        self.pool: str = kwargs["obj"].name
        # An alert proposes runners in the address. They and the members come first, so the limit leaves none of them out.
        proposed = [runner for runner in map(identifier, kwargs["request"].GET.getlist("add")) if runner]
        place = Case(When(id__in=proposed, then=0), When(serves(self.pool), then=1), default=2)
        runners = Runner.objects.filter(fleet=None).exclude(state=RunnerState.REVOKED)
        self.offered = list(with_contact(runners).order_by(place, BY_NAME, "id")[:MOST_RUNNERS])
        self.members = [runner.id for runner in self.offered if self.pool in runner.pools]
        super().__init__(*args, **kwargs)
        # An empty POST must not empty the pool.
        self.fields["seen"].required = True
        self.initial["runners"] = [*self.members, *proposed]
        self.initial["is_loan"] = bool(proposed)
        self.proposed = proposed
        field: Any = self.fields["runners"]
        field.choices = runner_choices(self.offered)

    @property
    def object_name(self) -> str:
        return self.pool

    def get_digest(self) -> str:
        return digest_of(sorted(self.members))

    def get_refusal(self) -> str:
        return "" if self.offered else "There is no runner yet. Add one under Runners."

    def get_summary(self) -> list[str]:
        notes = [note for notes_on in POOL_NOTES for note in notes_on(self.pool)]
        if self.proposed and (warning := unequal_with(self.pool, self.proposed, database_now())):
            notes.append(warning)
        return notes

    def clean(self) -> dict[str, Any]:
        cleaned_data = super().clean()
        if self.errors:
            return cleaned_data
        moved = set(cleaned_data["runners"]) ^ set(self.members)
        changes = [(runner, self._new_tags(runner)) for runner in self.offered if runner.id in moved]
        return cleaned_data | {"changes": changes}

    def get_consequences(self) -> list[str]:
        return [] if self.errors else self.get_stranded(self.retag)

    def retag(self) -> None:
        retag_runners({runner.id: tags for runner, tags in self.cleaned_data["changes"]})

    def _new_tags(self, runner: Runner) -> list[str]:
        """Return a runner's tags after it has joined or left the pool. Raises ValidationError."""
        if self.pool == DEFAULT_POOL and runner.pools == {DEFAULT_POOL}:
            raise forms.ValidationError(f"{runner.name} has no other pool, so it stays in default. Give it another pool first.")
        return pool_names(sorted(runner.pools ^ {self.pool}))


class ReturnLoansForm(StrandingMixin, ConfirmSummaryMixin, NoteForm):
    """Name the borrowed runners, and ask if the pool cannot do without them."""

    warns_on_opening = True

    @cached_property
    def lent(self) -> list[Runner]:
        return list(lent_to(self.obj.name))

    def get_digest(self) -> str:
        return digest_of([runner.id for runner in self.lent])

    def get_refusal(self) -> str:
        return "" if self.lent else "This pool has no borrowed runners."

    def get_summary(self) -> Iterable[str]:
        for runner in self.lent:
            yield f"{runner.name} keeps {', '.join(sorted(runner.pools - {self.obj.name}))}."

    def get_consequences(self) -> list[str]:
        pool = self.obj.name
        stranded = self.get_stranded(partial(return_loans, pool), within=LOOK_AHEAD)
        return stranded or list(self._shortages())

    def _shortages(self) -> Iterable[str]:
        """Compare the workers that stay with the forecasts, and with those that were lately busy."""
        survey, leaving = Survey(), {str(runner.id) for runner in self.lent}
        staying = 0
        for group in working(survey.groups):
            if self.obj.name in group.sample.pools and str(group.sample.fleet_id) not in leaving:
                staying += group.sample.workers * len(set(group.ids) - leaving)
        for warn in SHORT_OF_WORKERS:
            yield from warn(self.obj.name, staying)
        if not any(work.is_running and self.obj.name in work.pools for work in survey.expected):
            return
        lately = Result.objects.filter(
            job__lane__pools__contains=[self.obj.name],
            job__finished_at__gt=survey.now - ARRIVALS_WITHIN,
        )
        busy = with_lease(lately).aggregate(busy=Sum("lease", default=timedelta()))["busy"]
        if busy > staying * ARRIVALS_WITHIN:
            yield f"The other runners of {self.obj.name} are too few for the jobs that it gets now."
