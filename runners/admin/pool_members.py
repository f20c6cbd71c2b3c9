"""The dialog that chooses which runners serve a pool."""

from typing import Any
from uuid import UUID

from django import forms
from django.contrib import admin
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget

from config.shared.admin.actions import Note
from config.shared.admin.bulk_actions import mark_of
from config.shared.admin.confirmation import Seen
from judging import queue
from runners.admin.asking_first import AsksFirst
from runners.admin.pool_choice import pool_names, runner_choices
from runners.models import DEFAULT_POOL, Pool, Runner, RunnerState

MOST_RUNNERS = 500


class Members(AsksFirst, Seen, Note):
    """Tick the runners of a pool. `changes` in the cleaned data has each runner that joins or leaves, with its new tags."""

    runners = forms.TypedMultipleChoiceField(coerce=UUID, required=False, widget=UnfoldAdminCheckboxSelectMultipleWidget)
    field_order = ("runners", "anyway")

    def __init__(self, *given: Any, **about: Any) -> None:
        self.pool: str = about["row"].name
        self.offered = list(Runner.objects.filter(fleet=None).exclude(state=RunnerState.REVOKED).order_by("name", "id")[:MOST_RUNNERS])
        self.members = [runner.id for runner in self.offered if self.pool in runner.pools]
        super().__init__(*given, **about)
        # An empty POST must not empty the pool.
        self.fields["seen"].required = True
        self.initial["runners"] = self.members
        field: Any = self.fields["runners"]
        field.choices = runner_choices(self.offered)

    @property
    def named(self) -> str:
        return self.pool

    def mark(self) -> str:
        return mark_of(self.members)

    def refusal(self) -> str:
        return "" if self.offered else "There is no runner yet. Add one under Runners."

    def effects(self) -> list[str]:
        pages: Any = admin.site.get_model_admin(Pool)
        return pages.notes_on(self.pool)

    def clean(self) -> dict[str, Any]:
        """Return the changes. Refuses those that leave work without a runner until that is confirmed."""
        said = super().clean()
        if self.errors:
            return said
        moved = set(said["runners"]) ^ set(self.members)
        changes = [(runner, self._new_tags(runner)) for runner in self.offered if runner.id in moved]

        def retag() -> None:
            for runner, tags in changes:
                queue.retag(runner.id, tags=tags)

        self.require_confirmation(lambda: self.stranded(retag))
        return said | {"changes": changes}

    def _new_tags(self, runner: Runner) -> list[str]:
        """Return a runner's tags after it has joined or left the pool. Raises ValidationError."""
        if self.pool == DEFAULT_POOL and runner.pools == {DEFAULT_POOL}:
            raise forms.ValidationError(f"{runner.name} has no other pool, so it stays in default. Give it another pool first.")
        return pool_names(sorted(runner.pools ^ {self.pool}))
