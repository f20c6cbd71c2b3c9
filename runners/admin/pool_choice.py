"""The pools in a dialog: those known as boxes to tick, new ones to write, and a warning of what would wait for ever."""

from collections import Counter
from collections.abc import Collection, Iterable
from typing import Any

from django import forms
from django.conf import settings
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget, UnfoldAdminTextInputWidget

from judging.errors import Refusal
from runners.admin.asking_first import AsksFirst
from runners.models import Pool, Runner
from runners.pool_names import new_pool_warnings
from runners.registration import clean_tags

MOST_POOLS = 500


def pool_choices(worn: Iterable[str] = ()) -> list[tuple[str, str]]:
    """The pools to tick: those operators know, then others in use."""
    known = Pool.objects.values_list("name", flat=True)[:MOST_POOLS]
    return [(name, name) for name in dict.fromkeys([*known, *worn])]


def pool_name(written: str) -> str:
    """Return a machine group's name as it is kept. Raises ValidationError for one that could not be typed as a tag."""
    if "," in written:
        raise forms.ValidationError("The name of a pool cannot contain a comma: commas separate names.")
    return pool_names([written])[0]


def pool_names(written: Iterable[str]) -> list[str]:
    """Return machine groups' names as they are kept. Raises ValidationError for one that could not be typed as a tag."""
    try:
        return clean_tags(written, limits=settings.LIMITS)
    except Refusal as refusal:
        raise forms.ValidationError(refusal.detail) from refusal


class PoolChoice(AsksFirst):
    """Choose pools. A subclass says which are `worn` now, and how to `retag` for a trial."""

    pools = forms.MultipleChoiceField(label="Pools", required=False, widget=UnfoldAdminCheckboxSelectMultipleWidget)
    more = forms.CharField(
        label="New pools",
        required=False,
        widget=UnfoldAdminTextInputWidget({"placeholder": "lab-1, lab-2"}),
        help_text="Separated by commas.",
    )
    shows_stored_values = True

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        worn = self.worn()
        field: Any = self.fields["pools"]
        field.choices = pool_choices(self.all_worn())
        self.initial["pools"] = worn
        self.fields["anyway"] = self.fields.pop("anyway")  # below the choices that it is about

    def worn(self) -> list[str]:
        return list(self.row.pools)

    def all_worn(self) -> list[str]:
        return self.worn()

    def retag(self, tags: list[str]) -> None:
        """Give the row these pools. It is rolled back. A new runner leaves no work behind."""

    def clean(self) -> dict[str, Any]:
        """The tags as they would be kept. A new name, or work without a runner, must be confirmed."""
        said: dict[str, Any] = super().clean() or {}
        tags = pool_names([*said.get("pools", []), *str(said.get("more", "")).split(",")])
        self.require_confirmation(lambda: [*self._new_names(tags), *self.stranded(lambda: self.retag(tags))])
        return said | {"tags": tags}

    def _new_names(self, tags: list[str]) -> Iterable[str]:
        return new_pool_warnings(tags, worn=self.all_worn()) if self.is_from_person else ()


def runner_choices(runners: Collection[Runner]) -> list[tuple[str, str]]:
    """Return each runner's id, with its name and pools. Runners of one name also show the beginning of their fingerprints."""
    names = Counter(runner.name for runner in runners)
    choices = []
    for runner in runners:
        name = runner.name if names[runner.name] == 1 else str(runner)
        choices.append((str(runner.id), f"{name}: {', '.join(sorted(runner.pools))}"))
    return choices
