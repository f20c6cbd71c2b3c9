"""Let an account join a contest: one that anyone may join, or one whose joining code it has."""

from collections.abc import Collection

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
from contests.models import Activity, JoinRequest, Participant
from contests.registry import LATE_JOINING
from contests.visibility import needs_admission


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

    A contest that has ended gets no new team. Where the teacher must agree first, the account only `is_waiting`.
    """
    if not has_ended(contest, at=database_now()):
        if needs_admission(contest):
            _ask_to_join(contest, account, name=name)
        else:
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
    if _needs_place(contest, account, name=name):
        _place(contest, account, name=name)
        sign(f"user:{account.pk}")


def _ask_to_join(contest: Activity, account: User, *, name: str) -> None:
    if _needs_place(contest, account, name=name):
        contest.join_requests.update_or_create(user=account, defaults={"name": name})


def waiting_for(contest: Activity) -> QuerySet[JoinRequest]:
    """Return the requests of the accounts that have not got a place in another way meanwhile."""
    return contest.join_requests.exclude(user__participations__activity=contest).select_related("user")


def is_waiting(account: User, slug: str) -> bool:
    requests = JoinRequest.objects.filter(user=account, activity__slug=slug)
    return requests.exclude(user__participations__activity__slug=slug).exists()


def decide(contest: Activity, shown: Collection[JoinRequest], *, admitted: Collection[JoinRequest]) -> None:
    """Let some of the shown accounts in, and turn the others away, in the caller's transaction."""
    Activity.objects.select_for_update(no_key=True).get(id=contest.id)
    for request in waiting_for(contest).filter(id__in=[one.id for one in admitted]):
        is_taken = contest.participants.filter(name__iexact=request.name).exists()
        name = f"{request.name[:40]} ({request.user.username})" if is_taken else request.name
        _place(contest, request.user, name=name)
    contest.join_requests.filter(id__in=[one.id for one in shown]).delete()


def _needs_place(contest: Activity, account: User, *, name: str) -> bool:
    """Lock the contest, and return False if the account is a team already. Raises EnrolmentClosed if the name is taken."""
    Activity.objects.select_for_update(no_key=True).get(id=contest.id)
    teams = Participant.objects.filter(activity=contest)
    if teams.filter(user=account).exists():
        return False
    if teams.filter(name__iexact=name).exists():
        raise EnrolmentClosed(_("Somebody takes part under this name already. If that is you, log in. Otherwise add to your name."))
    return True


def _place(contest: Activity, account: User, *, name: str) -> None:
    number = contest.participants.aggregate(last=Max("number", default=0))["last"] + 1
    Participant.objects.create(activity=contest, user=account, name=name, number=number)
