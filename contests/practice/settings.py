"""The switch for practice among a contest's settings."""

from django.core.exceptions import ValidationError

from contests.admin.contest.options import OptionsForm, switch
from contests.registry import SettingsGroup


class PracticeOptions(OptionsForm):
    group = SettingsGroup.JOINING
    practice_for_all = switch(
        "Any account can practise after the end",
        "Also those that took no part. They enter no result, and read no secret test. "
        "Newcomers get an account with the joining code: switch that on too, and give it to them.",
    )

    def clean_practice_for_all(self) -> bool:
        """Refuse a switch that would do nothing."""
        is_on: bool = self.cleaned_data["practice_for_all"]
        if is_on and "practice_for_all" in self.changed_data and not self.cleaned_data.get("public", self.instance.public):
            raise ValidationError("Only a contest that everybody sees can be open for practice. Switch that on too.")
        return is_on
