"""Let an account join a contest: one that anyone may join, or one whose joining code it has."""

from django.conf import settings
from django.contrib.auth.models import User
from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from config.shared.database import database_now
from config.shared.signing import sign, signer
from contests.accounts import admission
from contests.accounts.codes import normalized
from contests.accounts.personal_codes import is_any_awaited
from contests.errors import AwaitsAdmission, EnrolmentClosed
from contests.models import Activity, JoinRequest, Participant
from contests.registry import LATE_JOINING
from contests.visibility.access import ended_now, has_ended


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
        if not _needs_place(contest, account, name=name):
            return contest
        if not admission.must_ask_to_join(contest):
            admission.note_unlisted(admission.place(contest, account, name=name))
            sign(f"user:{account.pk}")
        else:
            contest.join_requests.update_or_create(user=account, defaults={"name": name})
        return contest
    if contest.participants.filter(user=account).exists():
        return contest
    for late in LATE_JOINING:
        if late.contests().filter(id=contest.id).exists():
            return late.enter(contest, account, name)
    raise EnrolmentClosed


def enrol(account: User, contest: Activity) -> tuple[Participant, bool]:
    """Return the account's place in a contest that anybody may join, and whether it is new.

    Raises EnrolmentClosed, AwaitsAdmission.
    """
    there = Participant.objects.select_related("activity").filter(activity=contest, user=account).first()
    if there is not None:
        return there, False
    if not open_to_all().filter(id=contest.id).exists():
        raise EnrolmentClosed
    name = account.get_full_name() or account.get_username()
    # Such a person chose the name, and no operator has seen it.
    if hasattr(account, "registration") and contest.participants.filter(name__iexact=name).exclude(user=account).exists():
        raise EnrolmentClosed("Somebody takes part under your name already. Join on the contest's page, where you can choose another.")
    if admission.must_ask_to_join(contest):
        contest.join_requests.get_or_create(user=account, defaults={"name": name})
        raise AwaitsAdmission
    with transaction.atomic():
        sign(signer() or f"user:{account.pk}")
        team, is_new = contest.participants.get_or_create(user=account, defaults={"name": name, "joined_at": database_now()})
        if is_new:
            admission.note_unlisted(team)
    return team, is_new


def is_waiting(account: User, slug: str) -> bool:
    requests = JoinRequest.objects.filter(user=account, activity__slug=slug)
    return requests.exclude(user__participations__activity__slug=slug).exists()


def is_turned_away(account: User, slug: str) -> bool:
    return JoinRequest.objects.filter(user=account, activity__slug=slug, is_turned_away=True).exists()


def _needs_place(contest: Activity, account: User, *, name: str) -> bool:
    """Lock the contest, and return False if the account is a team already. Raises EnrolmentClosed if the name is taken."""
    Activity.objects.select_for_update(no_key=True).get(id=contest.id)
    teams = Participant.objects.filter(activity=contest)
    if teams.filter(user=account).exists():
        return False
    if teams.filter(name__iexact=name).exists():
        raise EnrolmentClosed(_("Somebody takes part under this name already. If that is you, log in. Otherwise add to your name."))
    return True
