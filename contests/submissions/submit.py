"""submit: check the contest's rules, then call the queue's own submit. An accepted submission is judged even if the contest closes.

A submission counts from the moment its request arrived. One that arrived after the end is kept, marked as late and excluded:
it is judged after everybody else's, and the jury can let it count. Practice after the end consists of such submissions.
"""

import time
from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID

from django.db.models import QuerySet, Value

from config.shared.database import database_now
from config.shared.prepared import Parameter, prepared
from contests.access import Phase, Role, access_to, window_of
from contests.errors import ActivityClosed, Disqualified, LanguageRefused, NotEnrolled, ProblemUnknown
from contests.models import Activity, Assignment, Grain, Participant, disqualification_of, options_of
from contests.problems.default_python import with_default_python
from contests.problems.languages import refused_language
from contests.problems.offered import require_allowed
from contests.situations.terms import Terms, most_submissions, terms_of
from contests.submissions.locks import hold_place, hold_problem
from judging import queue
from judging.alerts import forget_failures, noting_failure
from judging.errors import NotFound, RateLimited, SubmissionLimit
from judging.models import present_version
from judging.queue import NewSubmission, Receipt, SourceFile
from judging.queue.submit import submit_described

MOST_RIVALS = 50
"""How many others pass between two waiting submissions of one participant at most. In a larger contest each of the others
waits for a few more of somebody who sends hundreds; with a larger number, who sends two would wait long for the second."""

LONGEST_UPLOAD = timedelta(seconds=30)
"""How long before its last byte a submission can have arrived. Without a limit, a team could begin an upload before the end
and decide after it what to send."""


def arrival(environ: Mapping[str, Any]) -> datetime:
    """Return when a request arrived, by the database's clock. Its own server only says how long ago that was.

    The clock is read first: the database's own delay makes the moment earlier, so it cannot make a submission late.
    """
    now = database_now()
    began: float | None = environ.get("asgi.scope", {}).get("assize.arrived")
    ago = timedelta(seconds=0 if began is None else time.monotonic() - began)
    return now - min(ago, LONGEST_UPLOAD)


def admit(participant: Participant, assignment: Assignment, *, key: str | None, at: datetime, terms: Terms | None = None) -> None:
    """Refuse what the contest does not take now. Pages and the API ask before they store a file, and `submit` asks again.

    A retry of an accepted submission passes even if the contest has closed since. `terms` are the team's, if they were read already.
    Raises ActivityClosed, Disqualified, SubmissionLimit, RateLimited.
    """
    if is_repeat(participant, assignment, key):
        return
    if disqualification_of(participant):
        raise Disqualified
    terms = terms or _terms(participant, assignment, at)
    try:
        if terms.phase is Phase.COMING or _is_closed_copy(assignment, at):
            raise ActivityClosed
        per_minute = assignment.round.activity.submissions_per_minute
        at_most = most_submissions(terms, assignment.lane_id, participant.id)
        queue.require_allowance(participant.id, assignment.lane_id, at_most=at_most, per_minute=per_minute)
    except (ActivityClosed, RateLimited, SubmissionLimit):
        # Asked again: what fills the limit may be its own twin, accepted a moment ago.
        if not is_repeat(participant, assignment, key):
            raise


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
    if options_of(assignment.round.activity).languages and not is_repeat(participant, assignment, key):
        require_allowed(assignment, props)
    lane = assignment.lane
    refused = refused_language(lane.problem_type, lane.config, props)
    if refused is not None and not is_repeat(participant, assignment, key):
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
    arrived = at or database_now()

    def describe() -> NewSubmission:
        hold_place(participant)
        present = hold_problem(assignment)
        return _described(participant, present, files=files, props=props, key=key, at=arrived)

    receipt = submit_described(describe, actor=by or f"user:{participant.user_id}")
    forget_failures()
    return receipt


def _described(
    participant: Participant,
    assignment: Assignment,
    *,
    files: tuple[SourceFile, ...],
    props: str,
    key: str | None,
    at: datetime,
) -> NewSubmission:
    """Return a submission as the queue takes it. Raises what `admit` raises, also while the contest shadows another system."""
    shadow = getattr(assignment.round.activity, "shadow", None)
    if shadow and shadow.is_active:
        raise ActivityClosed
    terms = _terms(participant, assignment, at)
    admit(participant, assignment, key=key, at=at, terms=terms)
    assignment, version = _as_sent_before(participant, assignment, key) or (assignment, _version(assignment))
    return NewSubmission(
        lane=assignment.lane_id,
        version=version,
        files=files,
        organization=assignment.round.activity.organization_id,
        author=participant.id,
        props=with_default_python(assignment, props),
        props_as_sent=props,
        thread_key=_thread_key(participant, assignment),
        at_most=most_submissions(terms, assignment.lane_id, participant.id),
        per_minute=assignment.round.activity.submissions_per_minute,
        rivals=len(_rivals(assignment.round.activity_id)),
        key=key,
        scope=_scope(participant),
        arrived_at=at,
        late=terms.phase is Phase.OVER,
    )


def is_repeat(participant: Participant, assignment: Assignment, key: str | None) -> bool:
    """Return True if this participant has sent something under this key before."""
    return key is not None and queue.known_key(assignment.round.activity.organization_id, _scope(participant), key)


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


def _version(assignment: Assignment) -> UUID:
    """Raises ProblemUnknown when the problem has no version."""
    version = present_version(assignment)
    if version is None:
        raise ProblemUnknown
    return version.id


def _thread_key(participant: Participant, assignment: Assignment) -> str | None:
    if assignment.round.activity.grain == Grain.CONTESTANT:
        return f"contestant:{participant.id}:assignment:{assignment.id}"
    return None


@prepared
def _rivals(activity: Parameter) -> QuerySet[Participant, tuple[int]]:
    """Return a row for each who takes part, as far as it matters to the queue."""
    return Participant.objects.filter(activity=activity).order_by().values_list(Value(1))[:MOST_RIVALS]


def _scope(participant: Participant) -> str:
    return f"participant:{participant.id}"
