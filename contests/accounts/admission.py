"""Decide who must be let in. With a second account, a team could read a timed part early, or get more than its limited tries.

The jury can recognise such an account only by its list, or because it has handed out the joining code.
"""

from collections.abc import Collection
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import Max, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from config.shared.contests import contests
from config.shared.database import database_now
from contests.errors import AwaitsAdmission
from contests.models import Activity, Admission, Assignment, Participant, UnlistedTeam, options_of
from contests.standings.timetable import Part, Phase

ADMIT = "contests.add_participant"


class Applicant(NamedTuple):
    """An account that has asked for a place, or an unlisted `team` that has one. `id` is that of the request or the team."""

    id: str
    account: User
    name: str
    team: UUID | None = None
    is_turned_away: bool = False


class Waiting(NamedTuple):
    """So many accounts wait, and the first of them cannot work from this moment on."""

    accounts: int
    stops_from: datetime


def has_list(contest: Activity) -> bool:
    """Return True if an operator has added any team."""
    return not _is_for_practice(contest) and contest.participants.filter(unlisted=None).exists()


def _is_for_practice(contest: Activity) -> bool:
    return bool(contest.practice_for_id or contest.original)


def _parts_left(contest: Activity, now: datetime) -> list[Part]:
    times = contest.timetable()
    return [part for part in times.parts if not (part.is_cancelled or times.is_over(part, at=now))]


def guarded_parts(contest: Activity, now: datetime) -> list[Part]:
    """Return the parts with personal windows or limited tries that are not over."""
    problems = Assignment.objects.filter(round__activity=contest, submission_limit__isnull=False)
    limited = {str(part) for part in problems.values_list("round", flat=True)}
    return [part for part in _parts_left(contest, now) if part.length or part.id in limited]


def must_ask_to_join(contest: Activity) -> bool:
    """Return True while an account gets no place until the jury lets it in."""
    if _is_for_practice(contest) or not (options_of(contest).joining_code or has_list(contest)):
        return False
    now = database_now()
    return any(part.period.phase(now) is not Phase.COMING for part in guarded_parts(contest, now))


def place(contest: Activity, account: User, *, name: str) -> Participant:
    """Make the account a team with the next number. The caller has the contest's lock."""
    number = contest.participants.aggregate(last=Max("number", default=0))["last"] + 1
    return contest.participants.create(user=account, name=name, number=number, joined_at=database_now())


def note_unlisted(team: Participant) -> None:
    """Store that a new team has joined by itself. One that comes before any list never waits."""
    row = UnlistedTeam.objects.create(team=team, admission=Admission.ADMITTED)
    if has_list(team.activity):
        row.admission = Admission.WAITING
        row.save(update_fields=["admission"])


def put_on_list(teams: QuerySet[Participant]) -> None:
    """Store that an operator's list names these teams, which may have joined by themselves before."""
    UnlistedTeam.objects.filter(team__in=teams).delete()


def copy_admissions(contest: Activity, copied: Collection[Participant], *, source: Activity) -> None:
    """Make the teams of a `source` the contest's list, apart from those that nobody has let in there: one may be a second account."""
    doubtful = UnlistedTeam.objects.filter(team__activity=source).exclude(admission=Admission.ADMITTED)
    admissions = dict(doubtful.values_list("team__user", "admission"))
    both = contest.participants.filter(user__in=source.participants.values("user"))
    put_on_list(both.exclude(user__in=admissions))
    new = both.filter(user__in=admissions.keys() & {team.user_id for team in copied})
    UnlistedTeam.objects.bulk_create(UnlistedTeam(team=team, admission=admissions[team.user_id]) for team in new)


def require_admitted(team: Participant) -> None:
    """Raise AwaitsAdmission unless this team can start a window and use a limited try."""
    admission = UnlistedTeam.objects.filter(team=team).values_list("admission", flat=True).first()
    if admission == Admission.WAITING:
        words = gettext_noop("You are not on the list. The $organisers must let you in before you start your time or use a limited try.")
        raise AwaitsAdmission(_(contests().worded(words, team.activity)))
    if admission == Admission.TURNED_AWAY:
        words = gettext_noop("The $organisers did not let you in, so you cannot start your time or use a limited try.")
        raise AwaitsAdmission(_(contests().worded(words, team.activity)))


def applicants_of(contest: Activity) -> list[Applicant]:
    """Return all whom the jury can let in."""
    # An account can have got a place in another way since it asked.
    requests = contest.join_requests.exclude(user__participations__activity=contest).select_related("user")
    found = [Applicant(str(one.id), one.user, one.name, is_turned_away=one.is_turned_away) for one in requests]
    teams = contest.participants.filter(unlisted__admission__in=[Admission.WAITING, Admission.TURNED_AWAY])
    for team in teams.select_related("user", "unlisted"):
        is_turned_away = team.unlisted.admission == Admission.TURNED_AWAY
        found.append(Applicant(str(team.id), team.user, team.name, team.id, is_turned_away))
    return found


def waiting_in(contest: Activity, now: datetime) -> Waiting | None:
    """Return those who wait for the jury's answer, if that stops them now or later."""
    undecided = [one for one in applicants_of(contest) if not one.is_turned_away]
    without_place = sum(one.team is None for one in undecided)
    guarded = guarded_parts(contest, now) if len(undecided) > without_place else []
    parts = _parts_left(contest, now) if without_place else guarded
    if not parts:
        return None
    count = len(undecided) if guarded else without_place
    return Waiting(count, min(part.period.start or now for part in parts))


def decide(contest: Activity, *, admitted: Collection[str], turned_away: Collection[str] = ()) -> None:
    """Let in some applicants and turn others away, by their ids, in the caller's transaction.

    Whoever is turned away can still be let in. A team keeps its place and its work.
    """
    Activity.objects.select_for_update(no_key=True).get(id=contest.id)
    applicants = applicants_of(contest)
    welcome = [one for one in applicants if one.id in admitted]
    refused = [one for one in applicants if one.id in turned_away and one.id not in admitted]
    for chosen, admission in (welcome, Admission.ADMITTED), (refused, Admission.TURNED_AWAY):
        teams = [one.team for one in chosen if one.team]
        UnlistedTeam.objects.filter(team__in=teams).update(admission=admission)

    waiting = [one.account for one in refused if not one.team]
    contest.join_requests.filter(user__in=waiting).update(is_turned_away=True)
    _give_places(contest, [one for one in welcome if not one.team])


def _give_places(contest: Activity, applicants: list[Applicant]) -> None:
    """Make teams of accounts that have asked to join. The caller has the contest's lock."""
    last = contest.participants.aggregate(last=Max("number", default=0))["last"]
    taken = set(map(str.upper, contest.participants.values_list("name", flat=True)))
    now = database_now()
    teams = []
    for number, one in enumerate(applicants, start=last + 1):
        name = one.name
        if name.upper() in taken:
            name = f"{name[:40]} ({one.account.username})"
        taken.add(name.upper())
        teams.append(
            Participant(activity=contest, user=one.account, name=name, number=number, joined_at=now),
        )
    Participant.objects.bulk_create(teams)
    UnlistedTeam.objects.bulk_create(UnlistedTeam(team=team, admission=Admission.ADMITTED) for team in teams)
    contest.join_requests.filter(user__in=[one.account for one in applicants]).delete()
