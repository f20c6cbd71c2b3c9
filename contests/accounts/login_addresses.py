"""Note the addresses from which teams log in, for exams, and delete them after a fixed time."""

from contextlib import suppress
from datetime import timedelta

from django.contrib.auth.models import User
from django.db import IntegrityError, transaction
from django.db.models import QuerySet
from django.http import HttpRequest

from contests.models import Activity, Participant
from contests.models.logins import LoginAddress
from runners.database import Clock

KEPT_FOR = timedelta(days=30)


def note_login(request: HttpRequest, account: User, *, contest: Activity | None = None) -> None:
    """Note the client's address for each team of this account, or only for its team in a contest that it has just joined."""
    address = request.META.get("REMOTE_ADDR")
    if not address:
        return
    teams = Participant.objects.filter(user=account, activity__practice_for=None)
    if contest:
        teams = teams.filter(activity=contest)
    logins = [LoginAddress(team_id=team, address=address, at=Clock()) for team in teams.order_by().values_list("id", flat=True)]
    if not logins:
        return
    # A team that is erased at this moment must not make the login fail.
    with suppress(IntegrityError), transaction.atomic():
        LoginAddress.objects.bulk_create(logins)


def logins_in(contest: Activity) -> QuerySet[LoginAddress]:
    """Return the logins of a contest's teams. Those that a late sweep has not deleted yet are left out."""
    return LoginAddress.objects.filter(team__activity=contest, at__gt=Clock() - KEPT_FOR)


def delete_old_logins() -> bool:
    """Delete the logins whose time is over, and return True if there were any. Every sweep calls this."""
    deleted, _ = LoginAddress.objects.filter(at__lte=Clock() - KEPT_FOR).delete()
    return deleted > 0
