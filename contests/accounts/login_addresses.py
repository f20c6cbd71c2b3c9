"""Note the addresses from which teams log in, for exams, and delete them after a fixed time."""

from datetime import timedelta

import structlog
from django.contrib.auth.models import User
from django.db import IntegrityError
from django.db.models import QuerySet
from django.http import HttpRequest

from config.shared.database import Clock
from contests.models import Activity, Participant
from contests.models.logins import LoginAddress
from judging.errors import StorageBusy, StorageUnavailable
from judging.transactions import side_write

log = structlog.get_logger(__name__)

KEPT_FOR = timedelta(days=30)


def note_login(request: HttpRequest, account: User, *, contest: Activity | None = None) -> None:
    """Note the client's address for each team of this account, or only for its team in a contest that it has just joined.

    The login or the joining is done by now, so a note that fails is only logged: the database may be slow, or the team just erased.
    """
    address = request.META.get("REMOTE_ADDR")
    if not address:
        return
    try:
        with side_write():
            _store(address, account, contest)
    except (IntegrityError, StorageBusy, StorageUnavailable) as error:
        log.warning("login_not_noted", account=account.pk, error=type(error).__name__)


def _store(address: str, account: User, contest: Activity | None) -> None:
    teams = Participant.objects.filter(user=account, activity__practice_for=None)
    if contest:
        teams = teams.filter(activity=contest)
    logins = [LoginAddress(team_id=team, address=address, at=Clock()) for team in teams.order_by().values_list("id", flat=True)]
    LoginAddress.objects.bulk_create(logins)


def logins_in(contest: Activity) -> QuerySet[LoginAddress]:
    """Return the logins of a contest's teams. Those that a late sweep has not deleted yet are left out."""
    return LoginAddress.objects.filter(team__activity=contest, at__gt=Clock() - KEPT_FOR)


def delete_old_logins() -> bool:
    """Delete the logins whose time is over, and return True if there were any. Every sweep calls this."""
    deleted, _ = LoginAddress.objects.filter(at__lte=Clock() - KEPT_FOR).delete()
    return deleted > 0
