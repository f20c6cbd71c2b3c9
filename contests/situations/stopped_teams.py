"""Raise a red alert for what waits for the jury and stops a team: a hidden problem, a hidden statement, or a lack of admission."""

from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime
from typing import TYPE_CHECKING

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse_lazy

from config.shared.contests import contests
from config.shared.prepared import prepared
from contests.accounts.admission import ADMIT, waiting_in
from contests.matters import Trouble
from contests.models import Activity, Admission, Assignment, JoinRequest, Participant, UnlistedTeam
from contests.pools.expected import may_count_within
from contests.problems.holds import RED_BEFORE
from contests.problems.review import has_guessed_statement, without_statement
from contests.visibility.hidden_twins import ALLOW, SecretTwin, secret_twins, sharing_secrets
from judging.alerts import FixPage
from judging.text import listed, many

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise


def is_soon(stops_from: datetime | None, now: datetime) -> bool:
    """Return True once something that stops a team from this moment on is a red alert."""
    return stops_from is not None and stops_from <= now + RED_BEFORE


def allowing_address(secret_of: Activity, place: Activity) -> StrOrPromise:
    """Return the dialog that lets a `place` show another contest's secret problems."""
    return reverse_lazy("admin:contests_activity_allow_twins", args=[secret_of.id], query={"in": str(place.id)})


def troubles(contest: Activity | None, now: datetime) -> Iterator[Trouble]:
    """Yield those of the whole site. A contest's overview has its own lines, which name only what their reader may know."""
    if contest is not None:
        return
    for place in sharing_secrets(now):
        yield from _twins(place, now)
    yield from _statements(now)
    yield from _admissions(now)


def _twins(place: Activity, now: datetime) -> Iterator[Trouble]:
    hidden, seen_early = defaultdict(list), defaultdict(list)
    for twin in secret_twins(place, at=now):
        if is_soon(twin.stops_from(now), now):
            hidden[twin.secret.round.activity].append(twin)
        elif twin.is_seen_early(now):
            seen_early[twin.secret.round.activity].append(twin)

    for keeper, twins in hidden.items():
        letters = listed(sorted({twin.problem.slug for twin in twins}))
        yield Trouble(
            matter=f"secret of {keeper.id}",
            bold=f"{_teams(twins, place)} cannot work on {letters}, which {keeper.title} keeps secret.",
            rest="Allow it here, or use another problem in one of the two.",
            fix_page=FixPage.CONTEST,
            address=allowing_address(keeper, place),
            where=place,
            red=True,
            button="Allow it here",
            permission=ALLOW,
        )
    for keeper, twins in seen_early.items():
        letters = listed(sorted({twin.secret.slug for twin in twins}))
        yield Trouble(
            matter=f"secrets in {place.id}",
            bold=f"{_teams(twins, keeper)} can read {letters} in {place.title} before the start here.",
            rest="They had their places there first, so nothing is hidden from them. Use another problem, remove them, or allow it.",
            fix_page=FixPage.CONTEST,
            address=allowing_address(keeper, place),
            where=keeper,
            red=True,
            button="Allow it there",
            permission=ALLOW,
        )


def _teams(twins: list[SecretTwin], contest: Activity) -> str:
    return many(len({twin.team for twin in twins}), contests().worded("$team", contest))


def _statements(now: datetime) -> Iterator[Trouble]:
    for problem in without_statement(_guessed()):
        if is_needed_soon(problem, now):
            yield Trouble(
                matter=f"statement {problem.id}",
                bold=f"The statement of problem {problem.slug} is hidden from {contests().worded('$teams', problem.round.activity)}.",
                rest="Assize has only guessed which file it is. Correct the problem, or say that it is right.",
                fix_page=FixPage.CONTEST,
                address=reverse_lazy("admin:contests_assignment_answer_doubts", args=[problem.id]),
                where=problem.round.activity,
                red=True,
                problem=problem,
            )


def is_needed_soon(problem: Assignment, now: datetime) -> bool:
    """Return True if any team's work on a problem counts now, or will within the hour."""
    contest = problem.round.activity
    times = contest.timetable()
    part = times.part(problem.round_id)
    if part.is_cancelled or times.is_over(part, at=now):
        return False
    return is_soon(part.period.start or now, now) and contest.participants.exists()


@prepared
def _guessed() -> QuerySet[Assignment]:
    found = Assignment.objects.filter(has_guessed_statement(), may_count_within(RED_BEFORE))
    return found.select_related("round__activity__options")


def _admissions(now: datetime) -> Iterator[Trouble]:
    for contest in _with_applicants():
        waiting = waiting_in(contest, now)
        if waiting and is_soon(waiting.stops_from, now):
            yield Trouble(
                matter="joining",
                bold=f"Waiting to join: {many(waiting.accounts, 'account')}.",
                rest="They cannot work until you let them in. Check that none is somebody's second account.",
                fix_page=FixPage.CONTEST,
                address=reverse_lazy("admin:contests_activity_admit", args=[contest.id]),
                where=contest,
                red=True,
                button="Let them in",
                permission=ADMIT,
            )


@prepared
def _with_applicants() -> QuerySet[Activity]:
    """An unlisted team can wait for a whole term that has neither windows nor limited tries."""
    place = Participant.objects.filter(activity=OuterRef("activity"), user=OuterRef("user"))
    asking = JoinRequest.objects.filter(~Exists(place), is_turned_away=False).values("activity")
    unlisted = UnlistedTeam.objects.filter(admission=Admission.WAITING).values("team__activity")
    is_guarded = Q(submission_limit__isnull=False) | Q(round__window_length__isnull=False)
    stops_anybody = Q(round__activity__in=asking) | (is_guarded & Q(round__activity__in=unlisted))
    problems = Assignment.objects.filter(stops_anybody, may_count_within(RED_BEFORE))
    return Activity.objects.filter(id__in=problems.values("round__activity"))
