"""The switch for runs among a contest's settings."""

from contests.admin.contest.options import OptionsForm, switch
from contests.models import ContestOptions
from contests.registry import SettingsGroup


class RunOptions(OptionsForm):
    group = SettingsGroup.SEEING
    runs = switch("$Teams can run programs", "On the samples or on their own input. A run counts for nothing.")

    def load_options(self, options: ContestOptions) -> None:
        super().load_options(options)
        self.place("runs", after="feedback")
