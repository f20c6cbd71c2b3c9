"""The medals among a contest's settings."""

from typing import Any

from django import forms
from unfold.widgets import (
    UnfoldAdminTextInputWidget,
)

from contests.admin.contest.options import OptionsForm, switch
from contests.models import Activity, ContestOptions
from contests.models.options import ContestKind
from contests.publishing.admin.cut_offs import cut_offs
from contests.publishing.admin.dialog import medals_field
from contests.publishing.medals import (
    USUAL_SHARES,
    fitting_medals,
    follows_teams,
    proposed_medals,
    read_shares,
)
from contests.registry import SettingsGroup

MEDALS = frozenset({"gold_medals", "silver_medals", "bronze_medals"})


class MedalOptions(OptionsForm):
    """The numbers of medals, or their shares of the teams."""

    group = SettingsGroup.COUNTING
    gold_medals = medals_field("Gold medals")
    silver_medals = medals_field("Silver medals")
    bronze_medals = medals_field("Bronze medals", "These numbers apply until you publish the results, where you confirm or change them.")
    medal_shares = forms.CharField(
        label="Or medals as shares of the $teams",
        required=False,
        max_length=60,
        widget=UnfoldAdminTextInputWidget,
        help_text=f"With {USUAL_SHARES}, the best twelfth gets gold, the rest of the best quarter silver, and the rest of "
        "the best half bronze. Percentages work too. Empty: the numbers above count.",
    )

    shows_honors = switch(
        "The results show honors",
        "Highest honors, high honors and honors, as at the ICPC World Finals.",
    )

    def load_options(self, options: ContestOptions) -> None:
        super().load_options(options)
        if follows_teams(options):
            self.initial.update(dict.fromkeys(MEDALS, fitting_medals(self.instance).gold))
            words = "The numbers of medals grow with the number of $teams, until you change one of them."
            self.fields["gold_medals"].help_text = words

    def not_in_a_class(self) -> frozenset[str]:
        return super().not_in_a_class() | MEDALS | {"medal_shares", "shows_honors"}

    def changed_options(self) -> dict[str, Any]:
        changed = super().changed_options()
        changed |= {name: changed[name] or 0 for name in MEDALS.intersection(changed)}
        if follows_teams(self.options) and MEDALS.intersection(changed):
            changed |= {name: self.cleaned_data[name] or 0 for name in MEDALS}
            changed["fits_medals"] = False
        return changed

    def clean_medal_shares(self) -> str:
        """Refuse what is not three shares, and new numbers that the stored shares would leave without effect."""
        text: str = self.cleaned_data["medal_shares"]
        if not text:
            return text
        try:
            read_shares(text)
        except ValueError as error:
            raise forms.ValidationError(str(error)) from None
        if MEDALS.intersection(self.changed_data) and "medal_shares" not in self.changed_data:
            raise forms.ValidationError("These shares override the medal numbers that you changed. To use your numbers, empty this field.")
        return text

    def medal_cut_offs(self) -> list[str]:
        """Return where the stored medals end. A refused form has written on its own copy of the contest."""
        if self.options.kind == ContestKind.CLASS:
            return []
        contest = Activity.objects.get(id=self.options.activity_id)
        return cut_offs(contest, proposed_medals(contest))
