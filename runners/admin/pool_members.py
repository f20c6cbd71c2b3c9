"""The dialog that chooses which runners serve a pool."""

from collections.abc import Callable, Iterable
from typing import Any
from uuid import UUID

from django import forms
from django.db.models import Case, When
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget

from config.shared.admin.confirmation import ConfirmSummaryMixin
from config.shared.admin.forms import NoteForm
from config.shared.confirmation import digest_of
from config.shared.hooks import Hook
from judging import queue
from judging.health.queries import with_contact
from judging.text import identifier
from runners.admin.pool_choice import pool_names, runner_choices
from runners.admin.stranding import StrandingMixin
from runners.models import BY_NAME, DEFAULT_POOL, Runner, RunnerState, serves

MOST_RUNNERS = 500
POOL_NOTES = Hook[Callable[[str], Iterable[str]]]()
"""Each gets a pool's name, and returns notes for the dialog that chooses its runners."""


class PoolMembersForm(StrandingMixin, ConfirmSummaryMixin, NoteForm):
    """Tick the runners of a pool. `changes` in the cleaned data has each runner that joins or leaves, with its new tags."""

    runners = forms.TypedMultipleChoiceField(coerce=UUID, required=False, widget=UnfoldAdminCheckboxSelectMultipleWidget)
    field_order = ("runners", "anyway")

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
        return [note for notes_on in POOL_NOTES for note in notes_on(self.pool)]

    def clean(self) -> dict[str, Any]:
        cleaned_data = super().clean()
        if self.errors:
            return cleaned_data
        moved = set(cleaned_data["runners"]) ^ set(self.members)
        changes = [(runner, self._new_tags(runner)) for runner in self.offered if runner.id in moved]
        return cleaned_data | {"changes": changes}

    def get_consequences(self) -> list[str]:
        return [] if self.errors else self.get_stranded(self._retag)

    def _retag(self) -> None:
        for runner, tags in self.cleaned_data["changes"]:
            queue.retag(runner.id, tags=tags)

    def _new_tags(self, runner: Runner) -> list[str]:
        """Return a runner's tags after it has joined or left the pool. Raises ValidationError."""
        if self.pool == DEFAULT_POOL and runner.pools == {DEFAULT_POOL}:
            raise forms.ValidationError(f"{runner.name} has no other pool, so it stays in default. Give it another pool first.")
        return pool_names(sorted(runner.pools ^ {self.pool}))
