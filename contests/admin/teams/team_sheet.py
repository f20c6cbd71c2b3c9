"""The sheet that a contest's teams get on their tables: where to log in, with which name and password, or with which personal code."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cached_property
from typing import Any

from django import forms
from django.conf import settings
from django.db.models import F, QuerySet
from django.http import HttpRequest
from django.urls import reverse
from django.utils.html import format_html

from config.shared.admin.action_views import Secret
from config.shared.admin.confirmation import CHANGED, ConfirmSummaryMixin
from config.shared.admin.forms import ReasonForm
from config.shared.confirmation import digest_of
from contests.accounts import personal_codes
from contests.accounts.ownership import protected
from contests.accounts.team_passwords import note_sheet, other_contests, renew, why_kept
from contests.admin.shared.csv_table import csv_table
from contests.admin.shared.page import limit_in
from contests.errors import NotATeamsAccount
from contests.models import Activity, Participant
from contests.models.teams import listed_login_of, profile_of
from contests.site.wording import worded
from judging.admin.sent_once import teams_on_sheet
from judging.text import many
from judging.transactions import joint_transaction

MOST_NAMED = 20


def teams_of(contest: Activity, *, logins: Iterable[str] | None = None) -> QuerySet[Participant]:
    """Return the teams in the order of their numbers; those with these logins, if any are given."""
    found = (
        Participant.objects.filter(activity=contest).select_related("user", "profile").order_by(F("number").asc(nulls_last=True), "name")
    )
    return found if logins is None else found.filter(user__username__in=list(logins))


class NewPasswordsForm(ConfirmSummaryMixin, ReasonForm):
    """Why a team, or every team of a contest, gets a new password. The dialog asks again if a colleague has just made some."""

    changed_message = "Nothing was saved. Since you opened this dialog, somebody has set a new password. Sending it again replaces that."

    @cached_property
    def teams(self) -> list[Participant]:
        """Return whose passwords are replaced. The address can name a sheet that never reached its operator."""
        if isinstance(self.obj, Participant):
            return [self.obj]
        found = teams_of(self.obj)
        if "sheet" in self.request.GET:
            found = found.filter(id__in=teams_on_sheet(self.request.GET["sheet"]))
        return list(found)

    @property
    def object_name(self) -> str:
        return f"only the {len(self.teams)} on the lost sheet" if "sheet" in self.request.GET else ""

    def get_digest(self) -> str:
        if isinstance(self.obj, Participant):
            return digest_of([self.obj.user.password])
        return digest_of([str(self.obj.sheet_made_at)])

    def get_refusal(self) -> str:
        if not isinstance(self.obj, Participant):
            return ""
        only = limit_in(self.request)
        reason = protected([self.obj.user], only=only).get(self.obj.user)
        return why_kept(self.obj.user, reason) if reason else ""

    def get_summary(self) -> Iterator[object]:
        """Yield whose password it is, which accounts keep theirs, and where else it changes."""
        if isinstance(self.obj, Participant):
            yield f"{self.obj.called}, login {self.obj.user.get_username()}"
        awaited = sum(profile_of(team).awaits_code for team in self.teams)
        if awaited:
            yield f"Each personal code that has not been entered is replaced too: {awaited} in all."
        teams = [team for team in self.teams if not profile_of(team).awaits_code]
        only = limit_in(self.request)
        reasons = protected([team.user for team in teams], only=only)
        for account, reason in list(reasons.items())[:MOST_NAMED]:
            yield format_html('<span class="az-warn">{}</span>', why_kept(account, reason))
        if len(reasons) > MOST_NAMED:
            yield f"In all, {len(reasons)} accounts get no new password."
        for contest in other_contests([team for team in teams if team.user not in reasons], only=only):
            yield format_html('<span class="az-warn">The password changes in {} too: the accounts are the same.</span>', contest.title)


def can_have_code(team: Participant) -> bool:
    """A place in a practice contest follows its account, so it gets no code."""
    is_practice = team.activity.practice_for_id is not None or team.activity.original is not None
    return bool(profile_of(team).code_state or settings.OPENID) and not is_practice


class NewCodeForm(ConfirmSummaryMixin, ReasonForm):
    """Why a place gets a new personal code. The dialog asks again if the old code was entered or replaced meanwhile."""

    changed_message = f"{CHANGED} If a colleague has just made a code, a new one makes that slip useless."

    def get_refusal(self) -> str:
        return "" if can_have_code(self.obj) else "Personal codes need an OpenID provider, and a contest that is not for practice."

    def clean(self) -> dict[str, Any]:
        if refusal := self.get_refusal():
            raise forms.ValidationError(refusal)
        return super().clean()

    def get_digest(self) -> str:
        return digest_of([self.obj.user_id, profile_of(self.obj).code_digest])

    def get_summary(self) -> Iterator[object]:
        """Yield which account loses the place, and what stays with the place."""
        team = self.obj
        if profile_of(team).awaits_code:
            yield f"{team.called}: no account is linked to this participant now."
        else:
            login, name = team.user.get_username(), team.user.get_full_name()
            account = f"{login} ({name})" if name else login
            yield format_html('<span class="az-warn">The account {} loses the entry of {} at once.</span>', account, team.called)
            yield "That account is not deleted, even if this participant is erased later."
            for place in _other_places(self.request, team):
                yield format_html(
                    'It keeps the entry of {} in <a class="az-link" href="{}" target="_blank">{}</a>. Choose New code there too.',
                    place.name,
                    reverse("admin:contests_participant_change", args=[place.id]),
                    place.activity.title,
                )
        if sent := team.submissions.existing().count():
            yield (
                f"This participant's work ({many(sent, 'submission')}) is kept and still counts. The next account can read it. "
                "If it is somebody else's work, open each submission and choose Do not count or Delete."
            )
        else:
            yield "It has no submissions."
        if team.personal_times.exclude(started_at=None).exists():
            yield "Its personal window has already started, and is not reset. You can give extra time to make up for that."


def _other_places(request: HttpRequest, team: Participant) -> list[Participant]:
    places = personal_codes.places_under_same_name(team, only=limit_in(request))
    return [place for place in places if can_have_code(place)]


def renew_code(request: HttpRequest, team: Participant) -> Secret:
    words = f"{team.name} has a new personal code."
    if others := [place.activity.title for place in _other_places(request, team)]:
        words += f" The earlier account still has this person's entry in {', '.join(others)}. Choose New code there too."
    code = personal_codes.renew(team)
    renewed = teams_of(team.activity).get(id=team.id)
    return sheet(request, team.activity, words, {renewed: code})


@joint_transaction()
def renew_all(request: HttpRequest, contest: Activity, teams: list[Participant]) -> Secret:
    """Give these teams new passwords, and return their sheet. It names the protected accounts. Raises NotATeamsAccount."""
    codes = personal_codes.renew_awaited(contest, [team.id for team in teams])
    try:
        made = codes | renew(teams, only=limit_in(request))
    except NotATeamsAccount:
        if not codes:
            raise
        made = codes
    what = "slip" if codes else "password"
    got = f"has a new {what}" if len(made) == 1 else f"have new {what}s"
    words = f"{many(len(made), worded('$team', contest))} of {contest.title} {got}."
    kept = [team.user.username for team in teams if team.id not in made]
    if kept:
        words += f" Unchanged: {listed_logins(kept)}."
    passwords = {team: made[team.id] for team in teams if team.id in made}
    return sheet(request, contest, words, passwords)


def listed_logins(logins: list[str]) -> str:
    named = ", ".join(logins[:MOST_NAMED])
    return f"{named} and {len(logins) - MOST_NAMED} more" if len(logins) > MOST_NAMED else named


def sheet(request: HttpRequest, contest: Activity, words: str, passwords: Mapping[Participant, str]) -> Secret:
    """Return the passwords and personal codes as a table to copy or to save and as slips to print, a team each."""
    if len(passwords) > 1:
        note_sheet(contest.id)
    address = _public_address(request, reverse("contest", args=[contest.slug]))
    slips = tuple((team, password) for team, password in passwords.items())
    table = csv_table(("team", "login", "password"), ((team.name, team.user.username, password) for team, password in slips))
    file_name = f"{contest.slug}-passwords.csv"
    secret = Secret(words, table, slips=slips, heading=contest.title, address=address, file_name=file_name, holder=worded("$team", contest))
    if not any(profile_of(team).awaits_code for team in passwords):
        return secret
    rows = []
    for team, text in slips:
        password, code = ("", text) if profile_of(team).awaits_code else (text, "")
        rows.append((team.name, listed_login_of(team), password, code, profile_of(team).school_id))
    return replace(
        secret,
        text=csv_table(("team", "login", "password", "personal code", "student id"), rows),
        code_address=_public_address(request, reverse("join")),
        provider=settings.OPENID.get("name", "your own account"),
    )


def _public_address(request: HttpRequest, path: str) -> str:
    return f"{settings.PUBLIC_URL}{path}" if settings.PUBLIC_URL else request.build_absolute_uri(path)
