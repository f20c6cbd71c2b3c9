"""The teams of contests."""

from collections.abc import Sequence
from typing import Any

from django import forms
from django.contrib import admin
from django.db.models import F
from django.http import HttpRequest
from django.urls import reverse
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.actions import Done, Reason, Said, act, actor
from config.shared.admin.base import column
from config.shared.admin.filters import SeenSelectFilter
from contests.accounts import team_passwords
from contests.admin.shared.with_jury_page import WithJuryPage
from contests.admin.teams.changing_team import PROFILE_FIELDS, Changing, refuse_control_characters
from contests.admin.teams.erasing import ERASED, ErasingTeam
from contests.admin.teams.extra_time import ExtraTimeForm, save_extra_time
from contests.admin.teams.team_sheet import Renewing, sheet
from contests.models import Participant, TeamProfile, disqualification_of
from contests.models.options import is_class
from contests.schedule.store import require_no_overtime
from contests.submissions import rulings
from contests.submissions.erase import erase_participant
from contests.submissions.traces import ERASED_TEAM, without_names
from judging.errors import NotFound, StillUsed
from judging.text import many
from judging.transactions import one_transaction, remove_unused


class TeamForm(forms.ModelForm):
    def clean(self) -> dict[str, Any] | None:
        refuse_control_characters(self)
        return super().clean()

    def clean_number(self) -> int | None:
        """Refuse another team's number. Django checks that only where the contest is a field of the form."""
        number: int | None = self.cleaned_data["number"]
        others = Participant.objects.filter(activity=self.instance.activity_id).exclude(id=self.instance.id)
        if number is not None and others.filter(number=number).exists():
            raise forms.ValidationError("Another team has this number.")
        return number


class Disqualifying(Reason):
    """Why a team is disqualified."""

    readers = "The $team reads this. Other $teams do not."


@admin.register(Participant)
class ParticipantPages(WithJuryPage):
    """Each team with its account."""

    form = TeamForm
    list_display: Any = ["team", "affiliation", "account", "seat", "in_activity"]
    list_filter: Any = [("activity", SeenSelectFilter)]
    list_filter_submit = True
    list_select_related = ["activity", "user"]
    autocomplete_fields = ["activity", "user"]
    contest_path = "activity"
    search_fields = ("name", "user__username", "affiliation")
    fields: Any = [
        "activity",
        "user",
        ("number", "name"),
        "affiliation",
        ("seat", "groups"),
        "ranked",
        ("penalty_minutes", "penalty_reason"),
    ]
    ordering = [F("number").asc(nulls_last=True), "name"]
    when_empty = "Teams are added from a table on the contest's page Teams."
    actions_detail = ["adjust", "extra_time", "new_password", "disqualify", "reinstate", "remove", "erase"]

    def jury_page(self, row: Participant) -> str:
        return reverse("jury_team", args=[row.activity.slug, row.id])

    def get_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        """Leave to *Change* what needs a reason once the contest has started."""
        return ["number", "groups"] if obj else self.fields

    def buttons(self, request: HttpRequest, row: Any, names: Sequence[str] = ()) -> list[Any]:
        """A class disqualifies nobody, and has one way to remove a pupil."""
        offered = {action.method.__name__: action for action in super().buttons(request, row, names)}
        if row is not None and is_class(row.activity):
            offered.pop("disqualify", None)
            if "erase" in offered:
                offered.pop("remove", None)
        return list(offered.values())

    def log_change(self, request: HttpRequest, obj: Any, message: Any) -> Any:
        """Note an erasing without the names that it has removed."""
        if obj.id and not Participant.objects.filter(id=obj.id).exists():
            message = without_names(message, {obj.name, *obj.name.split(), obj.user.get_username()})
            obj = Participant(id=obj.id, name=ERASED_TEAM)
        return super().log_change(request, obj, message)

    account = column("Account", lambda row: row.user.get_username())
    team = column("Team", lambda row: row.called)
    in_activity = column("Contest", lambda row: html.link(row.activity, row.activity.title))

    @act(
        "Change",
        permission="contests.change_participant",
        text="The scoreboard shows the changes at once.",
        submit="Save",
        form=Changing,
        icon="edit",
    )
    def adjust(self, request: HttpRequest, row: Participant, said: Said) -> str:
        own = {name: value for name, value in said.items() if name not in {"reason", *PROFILE_FIELDS}}
        with one_transaction():
            if not Participant.objects.filter(id=row.id).update(**own):
                raise NotFound
            profile = {name: said[name] for name in PROFILE_FIELDS if name in said and name in request.POST}
            TeamProfile.objects.update_or_create(team=row, defaults=profile)
        return f"{said['name']} was changed."

    @act(
        "Extra time",
        permission="contests.change_participant",
        text="This $team's deadline, and its window if it has one, end later.",
        submit="Save",
        form=ExtraTimeForm,
        icon="more_time",
    )
    def extra_time(self, request: HttpRequest, row: Participant, said: Said) -> str:
        return save_extra_time(row, said)

    @act(
        "New password",
        permission="contests.reset_team_password",
        text="The $team gets a new password, which you see once. The old one no longer works, and a $team that is logged in has to log in "
        "again.",
        submit="Make a new password",
        form=Renewing,
        icon="key",
    )
    def new_password(self, request: HttpRequest, row: Participant, said: Said) -> Done:
        made = team_passwords.renew([row], only=self.limit(request))
        return sheet(request, row.activity, f"{row.name} has a new password.", {row: made[row.id]})

    @act(
        "Disqualify",
        permission="contests.change_participant",
        text="The $team leaves every scoreboard at once, gets no award and can no longer submit. Its submissions and verdicts are kept, "
        "and you can reinstate it.",
        submit="Disqualify the $team",
        form=Disqualifying,
        icon="block",
        variant=ActionVariant.DANGER,
        fits=lambda row: disqualification_of(row) is None,
    )
    def disqualify(self, request: HttpRequest, row: Participant, said: Said) -> str:
        rulings.disqualify(row.id, by=actor(request), reason=said["reason"])
        return f"{row.name} was disqualified."

    @act(
        "Reinstate",
        permission="contests.change_participant",
        text="The $team returns to the scoreboard with all its results, and can submit again.",
        submit="Reinstate the $team",
        icon="undo",
        fits=lambda row: disqualification_of(row) is not None,
    )
    def reinstate(self, request: HttpRequest, row: Participant, said: Said) -> str:
        rulings.reinstate(row.id, by=actor(request))
        return f"{row.name} was reinstated."

    @act(
        "Delete",
        permission="contests.add_participant",
        text="For a $team that was added by mistake. Its account stays. A $team that has sent something cannot be deleted.",
        submit="Delete it",
        icon="delete",
        variant=ActionVariant.DANGER,
        then="changelist",
    )
    def remove(self, request: HttpRequest, row: Participant, said: Said) -> str:
        if row.submissions.exists():
            raise StillUsed(f"{row.name} stays, because it has sent submissions.")
        require_no_overtime(row)
        remove_unused(row)
        return f"{row.name} was deleted."

    @act(
        "Erase",
        permission="contests.delete_participant",
        text="The $team is deleted for ever, with all that it has sent, also what arrives at this moment. This cannot be undone.",
        submit="Erase the $team",
        form=ErasingTeam,
        icon="person_remove",
        variant=ActionVariant.DANGER,
        then="changelist",
        is_long=True,
    )
    def erase(self, request: HttpRequest, row: Participant, said: Said) -> str:
        require_no_overtime(row)
        with_account = said.get("with_account", False)
        withdrawn = erase_participant(row.id, by=actor(request), reason=ERASED, with_account=with_account, only=self.limit(request))
        return f"{row.name} was erased, with {many(withdrawn, 'submission')}."
