"""submit: check the contest's rules, then call the queue's own submit. An accepted submission is judged even if the contest closes.

A submission counts from the moment its request arrived. One that arrived after the end is kept, marked as late and excluded:
it is judged after everybody else's, and the jury can let it count. Practice after the end consists of such submissions.
"""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import IntegerField, OuterRef, QuerySet, Subquery

from config.shared.database import ClockReading, database_now, read_clock
from config.shared.prepared import Parameter, prepared
from contests.accounts.admission import require_admitted
from contests.errors import ActivityClosed, AwaitsAdmission, Disqualified, LanguageRefused, NotEnrolled, ProblemUnknown
from contests.models import Activity, Assignment, Grain, Participant, disqualification_of, options_of
from contests.problems.default_python import with_default_python
from contests.problems.languages import refused_language
from contests.problems.offered import require_allowed
from contests.situations.terms import Terms, most_submissions, terms_of
from contests.submissions.locks import hold_place, with_contest
from contests.visibility.access import Phase, Role, access_to, window_of
from judging import queue
from judging.alerts import forget_failures, noting_failure
from judging.errors import KeyReused, NotFound, RateLimited, SubmissionLimit
from judging.models.present import present_version_id
from judging.queue import NewSubmission, Receipt, SourceFile
from judging.queue.submit import submit_described

MOST_RIVALS = 50
"""How many others pass between two waiting submissions of one participant at most. In a larger contest each of the others
waits for a few more of somebody who sends hundreds; with a larger number, who sends two would wait long for the second."""

LONGEST_UPLOAD = timedelta(seconds=30)
"""How long before its last byte a submission can have arrived. Without a limit, a team could begin an upload before the end
and decide after it what to send."""


def arrival(environ: Mapping[str, Any], clock: ClockReading | None = None) -> datetime:
    """Return when a request arrived, by the database's clock. Its own server only says how long ago that was.

    The database's own delay makes the moment earlier, so it cannot make a submission late.
    A caller that has read the `clock` during this request passes it.
    """
    now, read_at = clock or read_clock()
    began: float | None = environ.get("asgi.scope", {}).get("assize.arrived")
    ago = timedelta(seconds=0 if began is None else read_at - began)
    return now - min(ago, LONGEST_UPLOAD)


def admit(participant: Participant, assignment: Assignment, *, key: str | None, at: datetime) -> None:
    """Refuse what the contest does not take now. The APIs ask before they store a file, and `submit` checks it all again.

    A retry of an accepted submission passes even if the contest has closed since.
    Raises ActivityClosed, AwaitsAdmission, Disqualified, SubmissionLimit, RateLimited.
    """
    contest = assignment.round.activity
    terms = _terms(participant, assignment, at)
    with _unless_repeat(participant, contest, key):
        _require_open(participant, assignment, terms, at=at)
        at_most = most_submissions(terms, assignment.lane_id, participant.id)
        per_minute = contest.submissions_per_minute
        queue.require_allowance(participant.id, assignment.lane_id, at_most=at_most, per_minute=per_minute)


@contextmanager
def _unless_repeat(participant: Participant, contest: Activity, key: str | None) -> Iterator[None]:
    """Let the retry of an accepted submission pass this block's refusals."""
    try:
        yield
    except ActivityClosed, AwaitsAdmission, Disqualified, RateLimited, SubmissionLimit:
        # Asked last: what fills a limit may be its own twin, accepted a moment ago.
        if not is_repeat(participant, contest, key):
            raise


def _require_open(participant: Participant, assignment: Assignment, terms: Terms, *, at: datetime) -> None:
    """Raises Disqualified, ActivityClosed, AwaitsAdmission."""
    if disqualification_of(participant):
        raise Disqualified
    if terms.phase is Phase.COMING or _is_closed_copy(assignment, at):
        raise ActivityClosed
    if terms.most_tries is not None and terms.phase is Phase.OPEN:
        require_admitted(participant)


def _terms(participant: Participant, assignment: Assignment, at: datetime) -> Terms:
    contest = assignment.round.activity
    return terms_of(contest, assignment, contest.timetable(participant.id), str(participant.id), at=at)


def _is_closed_copy(assignment: Assignment, at: datetime) -> bool:
    """Return True in a copy for practice whose original does not offer this problem now."""
    contest = assignment.round.activity
    if contest.original is None:
        return False
    access = access_to(contest, Role.TEAM, at=at)
    return access.is_closed or not access.shows_problem(assignment, at=at)


def admit_language(participant: Participant, assignment: Assignment, *, props: str, key: str | None) -> None:
    """Refuse a language that the contest or the assignment's configuration leaves out, unless this is a retry of what was accepted.

    Raises LanguageRefused.
    """
    contest = assignment.round.activity
    if options_of(contest).languages and not is_repeat(participant, contest, key):
        require_allowed(assignment, props)
    lane = assignment.lane
    refused = refused_language(lane.problem_type, lane.config, props)
    if refused is not None and not is_repeat(participant, contest, key):
        language, taken = refused
        raise LanguageRefused(f"This problem does not take {language[:100]!r}. It takes: {', '.join(taken)[:1000]}.")


@noting_failure()
def submit(
    participant: Participant,
    assignment: Assignment,
    *,
    files: tuple[SourceFile, ...],
    props: str,
    key: str | None,
    at: datetime | None = None,
    by: str = "",
) -> Receipt:
    """Send one submission of a participant in. `props` is compact JSON or empty; `key` an idempotency key.

    `at` is its `arrival`, None: now. `by` is the actor, if not the team's account.
    Raises what `admit` and the queue's submit raise.
    """
    describe = partial(_described, participant, assignment, files=files, props=props, key=key, at=at or database_now())
    actor = by or f"user:{participant.user_id}"
    try:
        receipt = submit_described(describe, actor=actor)
    except KeyReused:
        # It may be a true repeat, whose letter stands for another problem or version by now.
        receipt = submit_described(partial(describe, is_key_used=True), actor=actor)
    forget_failures()
    return receipt


def _described(
    participant: Participant,
    chosen: Assignment,
    *,
    files: tuple[SourceFile, ...],
    props: str,
    key: str | None,
    at: datetime,
    is_key_used: bool = False,
) -> NewSubmission:
    """Take a sender's locks, and return the submission as the queue takes it. The queue checks its limits.

    Raises NotEnrolled, ProblemUnknown, Disqualified, and ActivityClosed, also while the contest shadows another system.
    """
    hold_place(participant, lane=chosen.lane_id)
    # A query of its own: one that waits for a lock does not see what was committed meanwhile.
    found = _as_it_is_now(chosen.id)
    if not found:
        raise ProblemUnknown
    assignment = found[0]
    contest, version, rivals = assignment.round.activity, assignment.present_version, assignment.rivals

    shadow = getattr(contest, "shadow", None)
    if shadow and shadow.is_active:
        raise ActivityClosed
    terms = _terms(participant, assignment, at)
    with _unless_repeat(participant, contest, key):
        _require_open(participant, assignment, terms, at=at)

    if is_key_used or version is None:
        assignment, version = _as_sent_before(participant, assignment, key) or (assignment, version)
    if version is None:
        raise ProblemUnknown
    return NewSubmission(
        lane=assignment.lane_id,
        version=version,
        files=files,
        organization=contest.organization_id,
        author=participant.id,
        props=with_default_python(props, prefers_pypy=assignment.prefers_pypy),
        props_as_sent=props,
        thread_key=_thread_key(participant, assignment),
        at_most=most_submissions(terms, assignment.lane_id, participant.id),
        per_minute=contest.submissions_per_minute,
        rivals=rivals,
        key=key,
        scope=_scope(participant),
        arrived_at=at,
        late=terms.phase is Phase.OVER,
    )


class _Count(Subquery):
    template = "(SELECT count(*) FROM (%(subquery)s) counted)"
    output_field = IntegerField()


@prepared
def _as_it_is_now(assignment: Parameter) -> QuerySet[Any]:
    """Return a problem with its `present_version`, and its contest's number of `rivals` as far as it matters to the queue."""
    teams = Participant.objects.filter(activity=OuterRef("round__activity")).order_by()
    rivals = _Count(teams.values("activity")[:MOST_RIVALS])
    found = with_contest(assignment).select_related("pypy_by_default").order_by()
    return found.annotate(present_version=present_version_id(), rivals=rivals)


def is_repeat(participant: Participant, contest: Activity, key: str | None) -> bool:
    """Return True if this participant has sent something under this key before."""
    return key is not None and queue.known_key(contest.organization_id, _scope(participant), key)


def _as_sent_before(participant: Participant, assignment: Assignment, key: str | None) -> tuple[Assignment, UUID] | None:
    """Return what a repeat's slug and problem meant when they were sent first: another round may have opened, a version come out."""
    activity = assignment.round.activity
    sent = None if key is None else queue.sent_before(activity.organization_id, _scope(participant), key)
    if sent is None:
        return None
    lane, version = sent
    same = Assignment.objects.filter(lane=lane, slug=assignment.slug, round__activity=activity).select_related("round__activity")
    return next(((found, version) for found in same), None)


def participant_of(user_id: int, activity_slug: str) -> Participant:
    """The account's place in an activity. Raises NotEnrolled where it may join, NotFound for any other as for an unknown one."""
    if found := _participants(user_id, activity_slug):
        return found[0]
    raise NotEnrolled if Activity.objects.filter(slug=activity_slug, enrolment_open=True).exists() else NotFound


def assignment_of(activity: Activity, slug: str, *, at: datetime, team: UUID | None = None) -> Assignment:
    """Return what participants call by this slug at a moment: in an open round, else in one that is over; of several, the last."""
    found = _assignments(activity.id, slug)
    if not found:
        raise ProblemUnknown
    return found[0] if len(found) == 1 else max(found, key=lambda item: (phase_of(item, at, team=team), item.round.position))


@prepared
def _participants(user: Parameter, activity_slug: Parameter) -> QuerySet[Participant]:
    found = Participant.objects.filter(activity__slug=activity_slug, user_id=user)
    return found.select_related("disqualification", "activity__options")


@prepared
def _assignments(activity: Parameter, slug: Parameter) -> QuerySet[Assignment]:
    return Assignment.objects.filter(round__activity=activity, slug=slug).select_related("lane", "round__activity__options")


def phase_of(assignment: Assignment, at: datetime, *, team: UUID | None = None) -> Phase:
    """Return where an assignment is for a team at a moment. The end itself is too late."""
    times = assignment.round.activity.timetable(team)
    return times.phase(times.part(assignment.round_id), str(team), at=at)


def takes_submissions(activity: Activity) -> bool:
    """Return True while anything of an activity is open to any team, or will be, or an upload that began in time can still come in."""
    now, times = database_now() - LONGEST_UPLOAD, activity.timetable()
    return not (times.is_over(at=now) if times.parts else window_of(activity).has_ended(now))


def _thread_key(participant: Participant, assignment: Assignment) -> str | None:
    if assignment.round.activity.grain == Grain.CONTESTANT:
        return f"contestant:{participant.id}:assignment:{assignment.id}"
    return None


def _scope(participant: Participant) -> str:
    return f"participant:{participant.id}"
