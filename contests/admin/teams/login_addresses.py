"""The addresses from which a contest's teams logged in, with hints where one has several or several share one."""

from collections import defaultdict
from dataclasses import dataclass
from datetime import datetime

from django import forms
from django.db.models import Count, Max, Min, QuerySet
from django.http import HttpRequest, HttpResponse

from config.shared.admin import html
from config.shared.admin.time_fields import MomentField
from contests.accounts.login_addresses import KEPT_FOR, logins_in
from contests.admin.shared.page import contest_page, shown
from contests.models import Participant
from contests.models.logins import LoginAddress
from contests.site.viewer import Viewer

MOST_NAMES = 3
"""A whole school can stand behind one address, so a hint names only a few of the others."""


class Period(forms.Form):
    """The time of an exam, within a class that lasts months."""

    since = MomentField(label="From", required=False, widget=forms.TextInput({"type": "datetime-local"}))
    until = MomentField(label="Before", required=False, widget=forms.TextInput({"type": "datetime-local"}))

    def narrowed(self, logins: QuerySet[LoginAddress]) -> QuerySet[LoginAddress]:
        """Return the logins within the period; none while a field is wrong."""
        if not self.is_valid():
            return logins.none()
        if self.cleaned_data["since"]:
            logins = logins.filter(at__gte=self.cleaned_data["since"])
        if self.cleaned_data["until"]:
            logins = logins.filter(at__lt=self.cleaned_data["until"])
        return logins


@dataclass(frozen=True, slots=True)
class AddressRow:
    """The logins of one team from one address. `shared_with` names other teams there, and `more` counts the rest."""

    team: Participant
    address: str
    count: int
    first_at: datetime
    last_at: datetime
    addresses_of_team: int
    shared_with: list[str]
    more: int


@contest_page("contests.change_participant")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Show each team's addresses."""
    period = Period(request.GET)
    rows = address_rows(period.narrowed(logins_in(viewer.contest)))
    facts = {"period": period, "rows": rows, "days": KEPT_FOR.days, "zone": html.zone_name()}
    return shown(request, "operators/teams/login_addresses.html", viewer, "Login addresses", **facts)


def address_rows(logins: QuerySet[LoginAddress]) -> list[AddressRow]:
    """Return a row for each team and address, by the team's name."""
    groups = logins.values_list("team", "address").annotate(Count("id"), first_at=Min("at"), last_at=Max("at"))
    used = list(groups.order_by("team__name", "team", "first_at"))
    teams = Participant.objects.in_bulk({team for team, *_ in used})
    addresses_of = defaultdict(list)
    teams_at = defaultdict(list)
    for team, address, *_ in used:
        addresses_of[team].append(address)
        teams_at[address].append(team)

    rows = []
    for team, address, count, first_at, last_at in used:
        others = [other for other in teams_at[address][: MOST_NAMES + 1] if other != team]
        names = [teams[other].name for other in others[:MOST_NAMES]]
        more = len(teams_at[address]) - 1 - len(names)
        rows.append(AddressRow(teams[team], address, count, first_at, last_at, len(addresses_of[team]), names, more))
    return rows
