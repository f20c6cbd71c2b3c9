"""The switch for practice among a contest's settings."""

from typing import Any

from django.core.exceptions import ValidationError

from contests.admin.contest.options import OptionsForm, switch
from contests.registry import SettingsGroup


class PracticeOptions(OptionsForm):
    group = SettingsGroup.JOINING
    practice_for_all = switch(
        "Any account can practise after the end",
        "This needs “Everybody sees the $contest”, and for newcomers without an account “$Teams join with a code”. "
        "It also switches on “$Teams can practise after the end”, which holds from each $part's deadline. "
        "Newcomers work in a copy, enter no result, and read no secret test.",
    )

    def changed_options(self) -> dict[str, Any]:
        """Let the contest's own teams practise too, or their usual form would give them no verdict."""
        changed = super().changed_options()
        if changed.get("practice_for_all"):
            changed["practice_after_end"] = True
        return changed

    def clean_practice_for_all(self) -> bool:
        """Refuse a switch that would do nothing."""
        is_on: bool = self.cleaned_data["practice_for_all"]
        if is_on and "practice_for_all" in self.changed_data and not self.cleaned_data.get("public", self.instance.public):
            raise ValidationError("Only a contest that everybody sees can be open for practice. Switch that on too.")
        return is_on
