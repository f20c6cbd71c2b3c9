"""The sheet that a contest's teams get on their tables: where to log in, with which name and password."""

from collections.abc import Iterable, Iterator, Mapping

from django.conf import settings
from django.db.models import F, QuerySet
from django.http import HttpRequest
from django.urls import reverse
from django.utils.html import format_html

from config.shared.admin.action_views import Secret
from config.shared.admin.forms import ReasonForm
from contests.accounts.ownership import protected
from contests.accounts.team_passwords import note_sheet, other_contests, renew, why_kept
from contests.admin.shared.csv_table import csv_table
from contests.admin.shared.page import limit_in
from contests.models import Activity, Participant
from contests.site.wording import worded
from judging.text import many

MOST_NAMED = 20


def teams_of(contest: Activity, *, logins: Iterable[str] | None = None) -> QuerySet[Participant]:
    """Return the teams in the order of their numbers; those with these logins, if any are given."""
    found = (
        Participant.objects.filter(activity=contest).select_related("user", "profile").order_by(F("number").asc(nulls_last=True), "name")
    )
    return found if logins is None else found.filter(user__username__in=list(logins))


class NewPasswordsForm(ReasonForm):
    """Why a team, or every team of a contest, gets a new password."""

    def get_refusal(self) -> str:
        if not isinstance(self.obj, Participant):
            return ""
        only = limit_in(self.request)
        reason = protected([self.obj.user], only=only).get(self.obj.user)
        return why_kept(self.obj.user, reason) if reason else ""

    def get_summary(self) -> Iterator[object]:
        """Yield whose password it is, which accounts keep theirs, and where else it changes."""
        is_one = isinstance(self.obj, Participant)
        if is_one:
            yield f"{self.obj.called}, login {self.obj.user.get_username()}"
        teams = [self.obj] if is_one else list(teams_of(self.obj))
        only = limit_in(self.request)
        reasons = protected([team.user for team in teams], only=only)
        for account, reason in list(reasons.items())[:MOST_NAMED]:
            yield format_html('<span class="az-warn">{}</span>', why_kept(account, reason))
        if len(reasons) > MOST_NAMED:
            yield f"In all, {len(reasons)} accounts get no new password."
        for contest in other_contests([team for team in teams if team.user not in reasons], only=only):
            yield format_html('<span class="az-warn">The password changes in {} too: the accounts are the same.</span>', contest.title)


def renew_all(request: HttpRequest, contest: Activity) -> Secret:
    """Give a contest's teams new passwords, and return their sheet. It names the protected accounts. Raises NotATeamsAccount."""
    teams = list(teams_of(contest))
    made = renew(teams, only=limit_in(request))
    got = "has a new password" if len(made) == 1 else "have new passwords"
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
    """Return the passwords as a table to copy or to save and as slips to print, a team each."""
    if len(passwords) > 1:
        note_sheet(contest.id)
    page = reverse("contest", args=[contest.slug])
    address = f"{settings.PUBLIC_URL}{page}" if settings.PUBLIC_URL else request.build_absolute_uri(page)
    slips = tuple((team, password) for team, password in passwords.items())
    table = csv_table(("team", "login", "password"), ((team.name, team.user.username, password) for team, password in slips))
    file_name = f"{contest.slug}-passwords.csv"
    return Secret(words, table, slips=slips, heading=contest.title, address=address, file_name=file_name, holder=worded("$team", contest))
