"""The switch for model solutions among a contest's settings."""

from contests.admin.contest.options import OptionsForm, switch
from contests.models import ContestOptions
from contests.registry import SettingsGroup


class SolutionOptions(OptionsForm):
    group = SettingsGroup.SEEING
    model_solutions = switch(
        "$Teams read the model solution afterwards",
        "Once a problem's $part is over for everybody, with extra time and late work.",
    )

    def load_options(self, options: ContestOptions) -> None:
        super().load_options(options)
        self.place("model_solutions", after="feedback")
