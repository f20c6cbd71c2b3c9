"""Rejudge the verdicts that a change has made outdated, on hold."""

from contextlib import suppress
from datetime import timedelta
from uuid import UUID

from django.db import connection
from django.db.models import Exists, OuterRef, Q, QuerySet

from config.shared.database import Clock, database_now
from contests.models import Assignment, ChangedLane
from contests.problems import trials
from contests.problems.basis import comparable_versions, with_same_files
from contests.problems.earlier_code import unequal_code_warnings, what_changed
from contests.problems.outdated import awaiting_rejudge, unanswered_of
from contests.submissions.outdated_rejudgings import left_outdated_by
from contests.visibility.access import ended_now, is_over
from judging import rejudging
from judging.capacity import declared_judges
from judging.errors import StorageUnavailable
from judging.models import Job, Lane, ProblemVersion, Rejudging, RejudgingItem, Submission, Verification, present_version
from judging.models.carried import IS_REJUDGED
from judging.models.facts import lacks_tests
from judging.queue.background.batches import each_safely
from judging.queue.background.carry_over import at_replaced_version, carry_over_lane
from judging.rejudging.start import LIVE, ONE_AT_A_TIME
from judging.rules.states import JobState
from judging.transactions import joint_transaction, one_read
from judging.verification import NothingPromised, PackageUnfit, VerificationBusy

MOST_LANES = 20
WHILE_JUDGING = timedelta(seconds=2)
WHILE_UNANSWERED = timedelta(minutes=1)
"""After so long, the sweep looks again at a lane that can still get a submission to rejudge."""


def rejudge_outdated() -> None:
    """Look at the lanes that have changed. One stays noted until no verdict of it is outdated, or may become so."""
    with one_read():
        due = list(ChangedLane.objects.filter(due_at__lte=Clock()).order_by("due_at")[:MOST_LANES])
    each_safely(due, _follow, of="changed problems")


def note_other_code() -> None:
    """Note the lanes of own judges. Their code changes on the runners, where no trigger sees it."""
    own_types = list(declared_judges())
    if own_types:
        in_use = Assignment.objects.filter(~ended_now("round__activity__"), lane__problem_type__in=own_types)
        now = database_now()
        notes = [ChangedLane(lane, now) for lane in in_use.values_list("lane", flat=True)]
        ChangedLane.objects.bulk_create(notes, ignore_conflicts=True)


def _follow(changed: ChangedLane) -> bool:
    # A further change meanwhile gives the row another time, and so keeps it.
    as_read = ChangedLane.objects.filter(lane=changed.lane, due_at=changed.due_at)
    # If this fails, the lane must not keep the others from their turn.
    pause: timedelta | None = WHILE_UNANSWERED
    try:
        pause = _rejudge(changed.lane)
    finally:
        if pause is None:
            as_read.delete()
        else:
            as_read.update(due_at=Clock() + pause)
    return True


def _rejudge(lane: UUID) -> timedelta | None:
    """Do what is due now. Return when to look again, or None if never."""
    of_teams = Submission.objects.filter(lane=lane, author__isnull=False)
    assignment = Assignment.objects.filter(lane=lane).select_related("lane", "round__activity").first()
    version = present_version(assignment) if assignment else None
    if assignment is None or version is None:
        return None
    # Giving runners back after the end must not try the problem on others, whose speed no team has met.
    is_in_use = not is_over(assignment.round.activity, at=database_now()) or bool(unanswered_of(of_teams))
    is_tried = _try_again(assignment, version) if is_in_use else True
    if not of_teams.exists():
        return None if is_tried else WHILE_UNANSWERED
    # While the runners' code differs, a new verdict could be outdated at once.
    if any(unequal_code_warnings(Lane.objects.filter(id=lane))):
        return WHILE_UNANSWERED

    waiting = set(at_replaced_version().filter(lane=lane).order_by().values_list("version", flat=True).distinct())
    if not lacks_tests(version) and waiting - with_same_files(version, among=waiting):
        carry_over_lane(lane, reason=IS_REJUDGED)
    # Read before the verdicts, so that a job that ends in between is not missed.
    has_running_job = Job.objects.filter(lane=lane, state=JobState.RUNNING).exists()
    # Generated tests may turn out to be the same as before.
    if not lacks_tests(version):
        _begin_or_join(assignment)
    if has_running_job:
        return WHILE_JUDGING
    is_open = lacks_tests(version) or not is_tried or _on_hold(lane).exists() or unanswered_of(of_teams)
    return WHILE_UNANSWERED if is_open else None


def _try_again(assignment: Assignment, version: ProblemVersion) -> bool:
    """Repeat the trial that the change has outdated. Return False if that must wait."""
    # An edit gives a contest its own copy of a shared problem, and that copy has had no trial yet.
    copies = Q(version__in=comparable_versions([version]))
    if not Verification.objects.filter(copies | Q(begun_for=assignment.lane_id)).exists():
        return True
    try:
        with suppress(PackageUnfit, NothingPromised):
            trials.begin_missing(assignment, by="system")
    except VerificationBusy, StorageUnavailable:
        return False
    return True


def _on_hold(lane: UUID) -> QuerySet[Rejudging]:
    items = RejudgingItem.objects.filter(rejudging=OuterRef("id"), submission__lane=lane)
    return Rejudging.objects.filter(Exists(items), aside=True, state__in=LIVE)


def _begin_or_join(assignment: Assignment) -> None:
    with joint_transaction():
        # Under this lock no operator begins, applies or discards a rejudging, and no other sweep does this.
        with connection.cursor() as cursor:
            cursor.execute(ONE_AT_A_TIME)
        on_hold = list(_on_hold(assignment.lane_id))
        for batch in on_hold:
            if outdated := left_outdated_by(batch):
                rejudging.join(batch.id, outdated)

        others = [sent.id for sent in awaiting_rejudge([assignment.lane_id])][: rejudging.MOST]
        if not others:
            return
        if own := next((batch for batch in on_hold if batch.gives_way), None):
            rejudging.join(own.id, others)
            return
        wanted = rejudging.Wanted(
            what_changed(assignment.slug, assignment.lane.problem_type),
            assignment.slug,
            aside=True,
            organization=assignment.round.activity.organization_id,
            gives_way=True,
        )
        rejudging.begin(others, by="system", wanted=wanted)
