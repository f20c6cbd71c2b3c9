"""The sheet that a contest's teams get on their tables: where to log in, with which name and password."""

from collections.abc import Iterable, Iterator, Mapping

from django.conf import settings
from django.contrib import admin
from django.db.models import F, QuerySet
from django.http import HttpRequest
from django.urls import reverse
from django.utils.html import format_html

from contests.accounts.team_passwords import note_sheet, other_contests
from contests.admin.shared.actions import Reason, Secret
from contests.admin.shared.csv_table import csv_table
from contests.models import Activity, Participant


def teams_of(contest: Activity, *, logins: Iterable[str] | None = None) -> QuerySet[Participant]:
    """Return the teams in the order of their numbers; those with these logins, if any are given."""
    found = (
        Participant.objects.filter(activity=contest).select_related("user", "profile").order_by(F("number").asc(nulls_last=True), "name")
    )
    return found if logins is None else found.filter(user__username__in=list(logins))


class Renewing(Reason):
    """Why a team, or every team of a contest, gets a new password."""

    def effects(self) -> Iterator[object]:
        """Yield whose password it is, and where else it changes."""
        is_one = isinstance(self.row, Participant)
        if is_one:
            yield f"{self.row.called}, login {self.row.user.get_username()}"
        teams = [self.row] if is_one else teams_of(self.row)
        only = admin.site.organization(self.request)  # type: ignore[attr-defined]
        for contest in other_contests(teams, only=only):
            yield format_html('<span class="az-warn">The password changes in {} too: the accounts are the same.</span>', contest.title)


def sheet(request: HttpRequest, contest: Activity, words: str, passwords: Mapping[Participant, str]) -> Secret:
    """Return the passwords as a table to copy or to save and as slips to print, a team each."""
    if len(passwords) > 1:
        note_sheet(contest.id)
    page = reverse("contest", args=[contest.slug])
    address = f"{settings.PUBLIC_URL}{page}" if settings.PUBLIC_URL else request.build_absolute_uri(page)
    slips = tuple((team, password) for team, password in passwords.items())
    table = csv_table(("team", "login", "password"), ((team.name, team.user.username, password) for team, password in slips))
    return Secret(words, table, slips=slips, heading=contest.title, address=address, file_name=f"{contest.slug}-passwords.csv")
