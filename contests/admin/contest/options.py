"""The part of a contest's settings that changes no ranking: feedback, languages, joining, practice and medals."""

from typing import Any

from django import forms
from unfold.widgets import (
    UnfoldAdminCheckboxSelectMultipleWidget,
    UnfoldAdminSelectWidget,
    UnfoldAdminTextInputWidget,
    UnfoldBooleanSwitchWidget,
)

from contests.accounts.codes import new_code
from contests.admin.results.cut_offs import cut_offs
from contests.admin.results.publishing import medals_field
from contests.models import Activity, ContestOptions, Feedback
from contests.models.options import ContestKind
from contests.publishing.medals import USUAL_SHARES, proposed_medals, read_shares
from contests.schedule.practice import FOLLOWED_OPTIONS
from runners.agent.judging.language_table import languages

MEDALS = frozenset({"gold_medals", "silver_medals", "bronze_medals"})
NOT_IN_A_CLASS = MEDALS | {"medal_shares", "balloons_in_freeze"}
"""A class's form carries these unseen, so they keep their values."""


def _switch(label: str, help_text: str) -> forms.BooleanField:
    return forms.BooleanField(label=label, help_text=help_text, required=False, widget=UnfoldBooleanSwitchWidget)


class OptionsForm(forms.Form):
    """Fields for `ContestOptions`, to be mixed into another form."""

    kind = forms.ChoiceField(
        label="What is it?",
        choices=ContestKind.choices,
        required=False,
        widget=UnfoldAdminSelectWidget,
        help_text="A class speaks of pupils, shows dates, and has no balloons, medals or ceremony. The settings below stay as they are.",
    )
    runs = _switch("Teams can run programs", "On the samples or on their own input. A run counts for nothing.")
    joining_code = _switch(
        "Teams join with a code",
        "The page Teams shows the code. It also creates an account. Switch this off and on again for a new code.",
    )
    feedback = forms.ChoiceField(
        label="Teams learn about a submission",
        choices=Feedback.choices,
        widget=UnfoldAdminSelectWidget,
        help_text="Always also the compiler's messages and, except in an exam, the points where points decide. An exam shows all results "
        "when the last team's time in a part is over. Without a deadline, it shows them when you choose another level.",
    )
    simplified_verdicts = _switch(
        "Teams read the World Finals' verdicts",
        "A memory limit reads Runtime error, an output limit Wrong answer. The jury sees the cause.",
    )
    languages = forms.MultipleChoiceField(
        choices=lambda: [(language.id, language.title) for language in languages()],
        widget=UnfoldAdminCheckboxSelectMultipleWidget,
        help_text="Teams are offered those that the problem takes and a runner can judge.",
        error_messages={"required": "Tick at least one language."},
    )
    practice_after_end = _switch("Teams can practise after the end", "Also after a part's deadline. Their verdicts change no result.")
    balloons_in_freeze = _switch("Balloons are brought during the freeze", "They show the hall what the frozen scoreboard hides.")
    gold_medals = medals_field("Gold medals")
    silver_medals = medals_field("Silver medals")
    bronze_medals = medals_field("Bronze medals", "These numbers apply until you publish the results, where you confirm or change them.")
    medal_shares = forms.CharField(
        label="Or medals as shares of the teams",
        required=False,
        max_length=60,
        widget=UnfoldAdminTextInputWidget,
        help_text=f"With {USUAL_SHARES}, the best twelfth gets gold, the rest of the best quarter silver, and the rest of "
        "the best half bronze. Percentages work too. Empty: the numbers above count.",
    )

    def load_options(self, options: ContestOptions) -> None:
        """Start from the stored options. A POST from a client that does not know them leaves them as they are."""
        self.options = options
        self.initial.update({name: getattr(options, name) for name in OPTIONS})
        self.initial.update(joining_code=bool(options.joining_code), languages=options.languages or [one.id for one in languages()])
        if options.kind == ContestKind.CLASS:
            for name in NOT_IN_A_CLASS:
                self.fields[name].widget = forms.HiddenInput()
        if self.is_bound:
            for name in self._unknown_to_client().difference(self.data):
                self.fields[name].disabled = True

    def _unknown_to_client(self) -> frozenset[str]:
        """Return the options that keep their values if the POST lacks them. A browser leaves out a switch that is off."""
        if "feedback" not in self.data:
            return OPTIONS
        numbers = MEDALS | {"medal_shares"}
        if "kind" not in self.data:
            return numbers | {"kind", "runs"}
        return numbers

    def clean_medal_shares(self) -> str:
        """Refuse what is not three shares, and new numbers that the stored shares would leave without effect."""
        text: str = self.cleaned_data["medal_shares"]
        if not text:
            return text
        try:
            read_shares(text)
        except ValueError as error:
            raise forms.ValidationError(str(error)) from None
        if "medal_shares" in self.data and MEDALS.intersection(self.changed_data) and "medal_shares" not in self.changed_data:
            raise forms.ValidationError("The shares count in place of the numbers that you changed. Empty this field to use those.")
        return text

    def medal_cut_offs(self) -> list[str]:
        """Return where the stored medals end. A refused form has written on its own copy of the contest."""
        if self.options.kind == ContestKind.CLASS:
            return []
        contest = Activity.objects.get(id=self.options.activity_id)
        return cut_offs(contest, proposed_medals(contest))

    def save_options(self) -> None:
        """Store the options that were changed. The practice before the start follows its contest."""
        changed: dict[str, Any] = {name: self.cleaned_data[name] for name in OPTIONS.intersection(self.changed_data)}
        changed |= {name: changed[name] or 0 for name in MEDALS.intersection(changed)}
        if "medal_shares" not in self.data and MEDALS.intersection(self.data) and self.options.medal_shares:
            # A client that does not know shares expects its numbers to count.
            changed["medal_shares"] = ""
        if "joining_code" in changed:
            changed["joining_code"] = new_code() if changed["joining_code"] else ""
        if set(changed.get("languages", ())) == {language.id for language in languages()}:
            changed["languages"] = []
        if changed:
            ContestOptions.objects.update_or_create(activity_id=self.options.activity_id, defaults=changed)
        shared = {name: changed[name] for name in FOLLOWED_OPTIONS if name in changed}
        if shared:
            ContestOptions.objects.filter(activity__practice_for=self.options.activity_id).update(**shared)


OPTIONS = frozenset(OptionsForm.base_fields)
