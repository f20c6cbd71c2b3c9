"""The switches for balloons and printing among a contest's settings."""

from typing import Any

from contests.admin.contest.options import OptionsForm, switch
from contests.models import ContestOptions
from contests.models.options import ContestKind
from contests.registry import SettingsGroup


class OnsiteOptions(OptionsForm):
    group = SettingsGroup.SEEING
    printing = switch("$Teams can print", "What they send appears on the page Balloons and printing, for somebody to print and bring.")
    balloons_in_freeze = switch("Balloons are brought during the freeze", "They show the hall what the frozen scoreboard hides.")

    def load_options(self, options: ContestOptions) -> None:
        super().load_options(options)
        self.initial["printing"] = self.instance.printing
        if options.kind == ContestKind.CLASS:
            self.fields["printing"].help_text = "What they send appears on the page Printing."

    def not_in_a_class(self) -> frozenset[str]:
        return super().not_in_a_class() | {"balloons_in_freeze"}

    def clean_printing(self) -> Any:
        """It is a column of the contest, which the form saves with its own."""
        self.instance.printing = self.cleaned_data["printing"]
        return self.instance.printing
