"""Find the teams of a contest whose pages are still like those of all others (config/server/shared_pages.py)."""

from collections.abc import Sequence

from django.db.models import Exists, F, OuterRef, QuerySet

from config.server.logins import logged_in
from config.shared.prepared import InArray, Parameter, prepared
from contests.models import Participant
from contests.registry import PERSONAL


def names_of(contest: str, sessions: Sequence[str]) -> list[str | None]:
    """Return, for each session, the name of its team if that is a newcomer."""
    accounts = dict(logged_in(sessions))
    names = dict(_names_of_newcomers(contest, list(accounts.values())))
    return [names.get(accounts.get(session, 0)) for session in sessions]


@prepared
def _names_of_newcomers(contest: Parameter, accounts: Parameter) -> QuerySet[Participant, tuple[int, str]]:
    teams = Participant.objects.filter(InArray(F("user"), accounts), activity__slug=contest, disqualification=None)
    for rows_of in PERSONAL:
        teams = teams.exclude(Exists(rows_of(OuterRef("id"))))
    return teams.order_by().values_list("user", "name")
