"""The pools in a dialog: those known as boxes to tick, new ones to write, and a warning of what would wait for ever."""

from collections import Counter
from collections.abc import Collection, Iterable
from typing import Any

from django import forms
from django.conf import settings
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget, UnfoldAdminTextInputWidget, UnfoldBooleanSwitchWidget

from config.shared.admin.actions import Dialog
from judging.errors import Refusal
from judging.health.why_waiting import Need
from runners.models import Pool, Runner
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


class PoolChoice(Dialog):
    """Choose pools. A subclass says which are `worn` now, and which work would be `stranded` with others."""

    pools = forms.MultipleChoiceField(label="Pools", required=False, widget=UnfoldAdminCheckboxSelectMultipleWidget)
    more = forms.CharField(
        label="New pools",
        required=False,
        widget=UnfoldAdminTextInputWidget({"placeholder": "lab-1, lab-2"}),
        help_text="Separated by commas.",
    )
    anyway = forms.BooleanField(
        label="Do it even if waiting work is left without a runner", required=False, widget=UnfoldBooleanSwitchWidget
    )
    shows_stored_values = True

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        worn = self.worn()
        field: Any = self.fields["pools"]
        field.choices = pool_choices(self.all_worn())
        self.initial["pools"] = worn

    def worn(self) -> list[str]:
        return list(self.row.pools)

    def all_worn(self) -> list[str]:
        return self.worn()

    def stranded(self, tags: list[str]) -> list[Need]:
        """The waiting work that some runner may take now, and none could with these pools."""
        return []

    def clean(self) -> dict[str, Any]:
        """The tags as they would be kept. Refuses what strands waiting work until it is confirmed."""
        said: dict[str, Any] = super().clean() or {}
        tags = pool_names([*said.get("pools", []), *str(said.get("more", "")).split(",")])
        if not said.get("anyway"):
            for need in self.stranded(tags):
                self.add_error("anyway", f"No runner would be left for waiting {need.problem_type} in {', '.join(sorted(need.pools))}.")
        return said | {"tags": tags}


def runner_choices(runners: Collection[Runner]) -> list[tuple[str, str]]:
    """Return each runner's id, with its name and pools. Runners of one name also show the beginning of their fingerprints."""
    names = Counter(runner.name for runner in runners)
    choices = []
    for runner in runners:
        name = runner.name if names[runner.name] == 1 else str(runner)
        choices.append((str(runner.id), f"{name}: {', '.join(sorted(runner.pools))}"))
    return choices
