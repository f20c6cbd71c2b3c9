"""Note the addresses from which teams open a contest, for exams, and delete them after a fixed time.

Any operator can list any login as a team. So a login tells her nothing: only what the account does in her contest is noted.
"""

import time
from collections.abc import Iterable
from datetime import timedelta
from typing import Any, NamedTuple

import structlog
from django.db import IntegrityError
from django.db.models import Exists, F, OuterRef, Q, QuerySet
from django.http import HttpRequest

from config.shared.database import Clock, prepared_cursor
from contests.models import Activity, ContestSubmission, Operator, Participant
from contests.models.logins import Computer, LoginAddress
from contests.visibility.hidden_twins import upgraded_at
from judging.errors import StorageBusy, StorageUnavailable
from judging.transactions import side_write

log = structlog.get_logger(__name__)

KEPT_FOR = timedelta(days=30)
NOTED_EVERY = timedelta(minutes=10)
MOST_REMEMBERED = 50_000

# Other processes may have noted the same visit.
_NOTE = """
INSERT INTO contests_loginaddress (team_id, address, at)
SELECT t.id, v.address, judge_now() FROM unnest(%(accounts)s::bigint[], %(addresses)s::inet[]) v (account, address)
    JOIN contests_participant t ON t.user_id = v.account
    JOIN contests_activity c ON c.id = t.activity_id AND c.slug = %(contest)s AND c.practice_for_id IS NULL
WHERE NOT EXISTS (
    SELECT FROM contests_loginaddress l WHERE l.team_id = t.id AND l.address = v.address AND l.at > judge_now() - %(every)s)
"""


class Visit(NamedTuple):
    account: int
    address: str


_noted_until: dict[tuple[str, Visit], float] = {}
"""By `time.monotonic`. It spares a team's further requests the query."""


def note_visit(request: HttpRequest, account: Any, contest: str) -> None:
    """Note the client's address, if the account is a team of the contest with this slug."""
    if account.is_authenticated and not account.is_staff:
        note_visits(contest, [Visit(account.pk, request.META.get("REMOTE_ADDR") or "")])


def note_visits(contest: str, visits: Iterable[Visit]) -> None:
    """Note many with one query. A failure is only logged: the database may be slow, or a team just erased."""
    now = time.monotonic()
    new = {visit for visit in visits if visit.address and _noted_until.get((contest, visit), 0) <= now}
    if not new:
        return
    if len(_noted_until) > MOST_REMEMBERED:
        _noted_until.clear()
    _noted_until.update({(contest, visit): now + NOTED_EVERY.total_seconds() for visit in new})
    try:
        with side_write():
            _store(contest, list(new))
    except (IntegrityError, StorageBusy, StorageUnavailable) as error:
        log.warning("login_not_noted", contest=contest, error=type(error).__name__)


def _store(contest: str, visits: list[Visit]) -> None:
    accounts, addresses = [visit.account for visit in visits], [visit.address for visit in visits]
    values: dict[str, Any] = {"contest": contest, "accounts": accounts, "addresses": addresses, "every": NOTED_EVERY}
    with prepared_cursor() as cursor:
        cursor.execute(_NOTE, values)


def logins_in(contest: Activity) -> QuerySet[LoginAddress]:
    """Return the logins of a contest's teams. Those that a late sweep has not deleted yet are left out."""
    # Earlier releases noted each login for every contest that listed the account.
    is_visit = Q(at__gt=upgraded_at()) | Q(team__in=contest.participants.filter(_is_no_stranger()))
    return LoginAddress.objects.filter(is_visit, team__activity=contest, at__gt=Clock() - KEPT_FOR)


def accepted_places(account: Any) -> QuerySet[Participant]:
    """Return the places to which a login may lead. Opening any other would give a stranger the account's address."""
    visits = LoginAddress.objects.filter(team=OuterRef("id"), at__gt=upgraded_at())
    return Participant.objects.filter(_is_no_stranger() | Exists(visits), user=account)


def _is_no_stranger() -> Q:
    """Return the condition for teams that no limited operator can have listed without the account's knowledge."""
    limited = Operator.objects.filter(organization=OuterRef("activity__organization"))
    is_owned = Q(user__owner__organization=F("activity__organization"))
    has_sent = Exists(ContestSubmission.objects.filter(team=OuterRef("id")))
    return is_owned | ~Exists(limited) | has_sent


def delete_old_logins() -> bool:
    """Delete the logins whose time is over, and return True if there were any. Every sweep calls this."""
    logins = LoginAddress.objects.filter(at__lte=Clock() - KEPT_FOR)
    # A bound computer stays for as long as its contest can need it.
    is_unused = Q(is_bound=False) | Q(team__activity__closes_at__lte=Clock() - KEPT_FOR)
    computers = Computer.objects.filter(is_unused, at__lte=Clock() - KEPT_FOR)
    # Looking first keeps an idle sweep free of writes.
    if not logins.exists() and not computers.exists():
        return False
    logins.delete()
    computers.delete()
    return True
