"""Find the teams of a contest whose pages are still like those of all others (contests/serving/shared_pages.py)."""

from collections.abc import Sequence
from uuid import UUID

from django.conf import settings
from django.db.models import Exists, F, OuterRef, QuerySet

from config.db_backend.call import limited
from config.shared.database import database_now
from config.shared.prepared import InArray, Parameter, prepared
from contests.accounts.login_addresses import Visit, note_visits
from contests.models import Activity, Participant
from contests.registry import PERSONAL
from contests.serving.logins import logged_in
from contests.visibility.hidden_twins import secret_lanes
from judging.errors import Refusal
from judging.transactions import one_read


def newcomers(contest: str, callers: Sequence[tuple[str, str]]) -> list[str | None]:
    """Return, for each session with its client's address, the name of its team if that is a newcomer.

    When the database does not answer, nobody is one: the application then tells each reader what is wrong.
    """
    sessions = [session for session, _ in callers]
    try:
        with limited(settings.DATABASE_CALL_SECONDS), one_read():
            accounts = dict(logged_in(sessions))
            names = _names(contest, list(accounts.values()))
    except Refusal:
        return [None] * len(sessions)
    # The application does not see these requests.
    visits = [Visit(accounts[session], address) for session, address in callers if accounts.get(session) in names]
    note_visits(contest, visits)
    return [names.get(accounts.get(session, 0)) for session in sessions]


def _names(slug: str, accounts: list[int]) -> dict[int, str]:
    """Leave out the teams whose requests need a look of their own: in a confined contest, or with a hidden problem."""
    teams = _newcomers(slug, accounts)
    contest = next(iter(_contests(slug)), None) if teams else None
    if contest is None or contest.is_confined:
        return {}
    secret = secret_lanes(contest, at=database_now(), teams=[team for team, _, _ in teams])
    return {account: name for team, account, name in teams if not secret[team]}


@prepared
def _contests(slug: Parameter) -> QuerySet[Activity]:
    return Activity.objects.filter(slug=slug).select_related("options").order_by()


@prepared
def _newcomers(contest: Parameter, accounts: Parameter) -> QuerySet[Participant, tuple[UUID, int, str]]:
    teams = Participant.objects.filter(InArray(F("user"), accounts), activity__slug=contest, disqualification=None)
    for rows_of in PERSONAL:
        teams = teams.exclude(Exists(rows_of(OuterRef("id"))))
    return teams.order_by().values_list("id", "user", "name")
