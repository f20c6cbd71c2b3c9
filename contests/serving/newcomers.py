"""Find the teams of a contest whose pages are still like those of all others (contests/serving/shared_pages.py)."""

from collections.abc import Sequence

from django.conf import settings
from django.db.models import Exists, F, OuterRef, QuerySet

from config.db_backend.call import limited
from config.shared.prepared import InArray, Parameter, prepared
from contests.accounts.login_addresses import Visit, note_visits
from contests.models import Participant
from contests.registry import PERSONAL
from contests.serving.logins import logged_in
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
            names = dict(_names_of_newcomers(contest, list(accounts.values())))
    except Refusal:
        return [None] * len(sessions)
    # The application does not see these requests.
    visits = [Visit(accounts[session], address) for session, address in callers if accounts.get(session) in names]
    note_visits(contest, visits)
    return [names.get(accounts.get(session, 0)) for session in sessions]


@prepared
def _names_of_newcomers(contest: Parameter, accounts: Parameter) -> QuerySet[Participant, tuple[int, str]]:
    teams = Participant.objects.filter(InArray(F("user"), accounts), activity__slug=contest, disqualification=None)
    for rows_of in PERSONAL:
        teams = teams.exclude(Exists(rows_of(OuterRef("id"))))
    return teams.order_by().values_list("user", "name")
