"""The switches for balloons and printing among a contest's settings."""

from typing import Any

from contests.admin.contest.options import OptionsForm, switch
from contests.models import ContestOptions
from contests.models.options import ContestKind, has_balloons
from contests.registry import SettingsGroup


class OnsiteOptions(OptionsForm):
    group = SettingsGroup.SEEING
    printing = switch("$Teams can print", "What they send appears on the page Balloons and printing, for somebody to print and bring.")
    olympiad_balloons = switch("Balloons are brought", "The page Balloons and printing lists one for each problem with full points.")
    balloons_in_freeze = switch("Balloons are brought during the freeze", "They show the hall what the frozen scoreboard hides.")

    def load_options(self, options: ContestOptions) -> None:
        super().load_options(options)
        self.initial["printing"] = self.instance.printing
        if not has_balloons(self.instance):
            self.fields["printing"].help_text = "What they send appears on the page Printing."

    def not_applicable(self) -> frozenset[str]:
        unseen = set() if self.options.kind == ContestKind.OLYMPIAD else {"olympiad_balloons"}
        if not has_balloons(self.instance):
            unseen.add("balloons_in_freeze")
        return super().not_applicable() | unseen

    def clean_printing(self) -> Any:
        """It is a column of the contest, which the form saves with its own."""
        self.instance.printing = self.cleaned_data["printing"]
        return self.instance.printing
