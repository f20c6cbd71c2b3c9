"""Let an account join a contest: one that anyone may join, or one whose joining code it has."""

from django.conf import settings
from django.contrib.auth.models import User
from django.db.models import Max, Q, QuerySet
from django.utils.translation import gettext as _

from config.shared.database import database_now
from config.shared.signing import sign
from contests.access import ended_now, has_ended
from contests.accounts.codes import normalized
from contests.accounts.personal_codes import is_any_awaited
from contests.errors import EnrolmentClosed
from contests.models import Activity, Participant
from contests.registry import LATE_JOINING


def open_to_all() -> QuerySet[Activity]:
    """Return the contests that every account can join now without a code."""
    return Activity.objects.filter(enrolment_open=True).exclude(ended_now()).exclude(options__joining_code__gt="")


def open_by_code() -> QuerySet[Activity]:
    """Return the contests whose code works now."""
    is_open = ~ended_now()
    for late in LATE_JOINING:
        is_open |= Q(id__in=late.contests())
    return Activity.objects.filter(is_open, options__joining_code__gt="")


def has_codes() -> bool:
    """Return True if anybody may have a code to enter: a contest's, or a personal one."""
    return open_by_code().exists() or (bool(settings.OPENID) and is_any_awaited())


def contest_with_code(typed: str) -> Activity | None:
    """Return the contest that this code opens now."""
    return open_by_code().filter(options__joining_code=normalized(typed)).first()


def admit(contest: Activity, account: User, *, name: str) -> Activity:
    """Give the account a place, in the caller's joint transaction, and return its contest. Raises EnrolmentClosed.

    A contest that has ended gets no new team.
    """
    if not has_ended(contest, at=database_now()):
        join(contest, account, name=name)
        return contest
    if contest.participants.filter(user=account).exists():
        return contest
    for late in LATE_JOINING:
        if late.contests().filter(id=contest.id).exists():
            return late.enter(contest, account, name)
    raise EnrolmentClosed


def join(contest: Activity, account: User, *, name: str) -> None:
    """Make the account a team with the next number, in the caller's transaction. Raises EnrolmentClosed if the name is taken."""
    Activity.objects.select_for_update(no_key=True).get(id=contest.id)
    teams = Participant.objects.filter(activity=contest)
    if teams.filter(user=account).exists():
        return
    if teams.filter(name__iexact=name).exists():
        raise EnrolmentClosed(_("Somebody takes part under this name already. If that is you, log in. Otherwise add to your name."))
    number = teams.aggregate(last=Max("number", default=0))["last"] + 1
    Participant.objects.create(activity=contest, user=account, name=name, number=number)
    sign(f"user:{account.pk}")
