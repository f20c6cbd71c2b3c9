"""The dialog in which a director changes a team."""

from typing import Any

from django import forms
from unfold.widgets import UnfoldAdminIntegerFieldWidget, UnfoldAdminTextInputWidget, UnfoldBooleanSwitchWidget

from config.shared.admin.forms import ReasonForm
from config.shared.database import database_now
from contests.models import Participant
from contests.models.options import is_class
from contests.models.teams import SCHOOL_FIELDS
from contests.scoreboard.board import POINTS
from contests.visibility.access import has_started
from judging.text import has_control_character

MOST_MINUTES = 10_000
PROFILE_FIELDS = ("label", "icpc_id", "country", *SCHOOL_FIELDS)


def refuse_control_characters(form: forms.BaseForm) -> None:
    """Apply the rule of *Add teams* to a form's texts."""
    for name in ("name", "affiliation", "seat", "groups", *PROFILE_FIELDS):
        if has_control_character("".join(form.cleaned_data.get(name) or "")):
            form.add_error(name, "It has a control character, which may be invisible. Type it again.")


class ChangeTeamForm(ReasonForm):
    """Let a director change a team. Added minutes need a reason, which everybody reads below the scoreboard.

    After the contest has started, every other change needs a reason too.
    """

    name = forms.CharField(max_length=200, widget=UnfoldAdminTextInputWidget)
    affiliation = forms.CharField(max_length=200, required=False, widget=UnfoldAdminTextInputWidget)
    seat = forms.CharField(max_length=64, required=False, widget=UnfoldAdminTextInputWidget)
    label = forms.CharField(max_length=64, required=False, widget=UnfoldAdminTextInputWidget)
    icpc_id = forms.CharField(label="ICPC id", max_length=64, required=False, widget=UnfoldAdminTextInputWidget)
    country = forms.CharField(max_length=64, required=False, widget=UnfoldAdminTextInputWidget)
    first_name = forms.CharField(max_length=200, required=False, widget=UnfoldAdminTextInputWidget)
    last_name = forms.CharField(max_length=200, required=False, widget=UnfoldAdminTextInputWidget)
    school_id = forms.CharField(label="Student ID", max_length=64, required=False, widget=UnfoldAdminTextInputWidget)
    email = forms.CharField(max_length=254, required=False, widget=UnfoldAdminTextInputWidget, help_text="Only for the export of grades.")
    ranked = forms.BooleanField(
        label="Takes a place", required=False, widget=UnfoldBooleanSwitchWidget, help_text="Without it the $team is a guest."
    )
    penalty_minutes = forms.IntegerField(
        label="Penalty minutes",
        required=False,
        min_value=-MOST_MINUTES,
        max_value=MOST_MINUTES,
        widget=UnfoldAdminIntegerFieldWidget,
        help_text="They count against the $team on the scoreboard. It gets no more time to solve problems.",
    )
    penalty_reason = forms.CharField(
        label="Why it gets them",
        max_length=200,
        required=False,
        widget=UnfoldAdminTextInputWidget,
        help_text="Everybody reads this below the scoreboard.",
    )

    field_order = (
        "name",
        *SCHOOL_FIELDS,
        "affiliation",
        "seat",
        "label",
        "icpc_id",
        "country",
        "ranked",
        "penalty_minutes",
        "penalty_reason",
        "reason",
    )
    shows_stored_values = True

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        row: Participant = self.obj
        self.object_name = row.name
        self.initial.update({name: getattr(row, name) for name in self.fields if name not in {"reason", *PROFILE_FIELDS}})
        if hasattr(row, "profile"):
            self.initial.update({name: getattr(row.profile, name) for name in PROFILE_FIELDS})
        # Outside a class, only a team that came from a list of persons has these.
        if not is_class(row.activity) and not any(map(self.initial.get, SCHOOL_FIELDS)):
            for name in SCHOOL_FIELDS:
                del self.fields[name]
        if is_class(row.activity):
            for name in ("affiliation", "seat", "label", "icpc_id", "country"):
                if not self.initial.get(name):
                    self.fields[name].widget = forms.HiddenInput()
        if row.activity.scoring in POINTS:
            # Added minutes change nothing where only points decide the places.
            del self.fields["penalty_minutes"], self.fields["penalty_reason"]
        if not has_started(row.activity, at=database_now()):
            del self.fields["reason"]
        elif "penalty_reason" in self.fields and self.data.get("penalty_reason", "").strip() not in ("", row.penalty_reason):
            self.fields["reason"].required = False  # who says why it gets minutes need not say it twice

    def clean(self) -> dict[str, Any]:
        """Require a reason for added minutes. Clear it when no minutes are added."""
        given = super().clean() or {}
        refuse_control_characters(self)
        if "reason" in given:
            given["reason"] = given["reason"] or given.get("penalty_reason", "")
        if "penalty_minutes" in given:
            given["penalty_minutes"] = given["penalty_minutes"] or 0
            if not given["penalty_minutes"]:
                given["penalty_reason"] = ""
            elif not given.get("penalty_reason"):
                self.add_error("penalty_reason", "Say why: the teams will ask.")
        return given
