"""Choose the verdict on which an idle runner gives its opinion. Nothing waits: each is chosen when a runner asks."""

from collections.abc import Iterator
from datetime import timedelta
from typing import NamedTuple
from uuid import UUID

from django.conf import settings
from django.db.models import BooleanField, Count, Exists, F, OuterRef, Q, QuerySet
from django.db.models.expressions import RawSQL

from config.shared.database import Clock, database_now
from contests.access import ended_now
from contests.models.opinions import Finding, VerdictCheck
from contests.opinions.checking import Case
from judging.ledger.covered import CONFIGURATION
from judging.models import Job, LedgerRecord, Result
from judging.rules.states import JobState
from judging.transactions import one_read, one_transaction
from runners.models import Runner

RECENT = timedelta(days=1)
MOST_RECENT = 10_000
"""Of a busier day only the newest verdicts are looked at, so that asking stays cheap."""
MOST_CANDIDATES, FIRST_CANDIDATES = 1000, 20
MOST_DISAGREEMENTS = 5
RESERVED = timedelta(minutes=2)
"""Then another runner may be asked. An opinion that is given twice does no harm."""
PANEL = 2
"""So many runners besides the first repeat a disagreement. Many with one run each would prove nothing."""

_FITS = """
EXISTS (SELECT FROM judging_job j, judge_runners_for(j.lane_id, judge_needs(j.id)) u
    WHERE j.id = judging_result.job_id AND u.id = %s AND u.approved AND NOT u.paused AND u.fits = 'yes')
"""


class Request(NamedTuple):
    """A verdict, and the submission to judge for it: the team's, or a jury's solution."""

    result: Result
    submission: UUID
    is_repeat: bool = False


def choose_for(runner: Runner) -> Request | None:
    """Return what this runner should judge now, and note that it was asked."""
    if not _gives_opinions(runner):
        return None
    with one_read():
        request = next(_repeats(runner), None)
    if request:
        with one_transaction():
            VerdictCheck.objects.filter(result=request.result).update(asked_at=Clock())
        return request

    with one_read():
        candidates = _unchecked(runner)
    # The check of a runner's abilities is costly, and one of the first usually passes it.
    for some in (candidates[:FIRST_CANDIDATES], candidates[FIRST_CANDIDATES:]):
        with one_read():
            fitting = _judgeable_by(runner).in_bulk(some)
        for candidate in some:
            if candidate in fitting and _reserve(candidate):
                return Request(fitting[candidate], fitting[candidate].submission_id)
    return None


def asked_of(runner: Runner, result: UUID) -> Result | None:
    """Return a verdict that is being checked, if this runner may judge its program."""
    if not _gives_opinions(runner):
        return None
    being_checked = _judgeable_by(runner).filter(verdict_check__isnull=False)
    with one_read():
        return being_checked.filter(id=result).first()


def _gives_opinions(runner: Runner) -> bool:
    is_ours = runner.generation is not None and not runner.external
    return settings.SECOND_OPINIONS and is_ours and runner.paused_at is None


def _checkable_by(runner: Runner) -> QuerySet[Result]:
    """Return the teams' recent verdicts in this runner's pools that a sound runner would give again."""
    # After a new time limit, another verdict would be no disagreement.
    reconfigured = LedgerRecord.objects.filter(
        job=OuterRef("job__lane"),
        data__table=CONFIGURATION.name,
        at__gt=OuterRef("job__created_at"),
    )
    return Result.objects.filter(
        ~Exists(reconfigured),
        attempt=F("submission__attempts"),
        created_at__gt=Clock() - RECENT,
        runner__isnull=False,
        submission__author__isnull=False,
        submission__deleted_at=None,
        job__state=JobState.COMPLETED,
        job__voided_at=None,
        job__lane__assignment__isnull=False,
        job__lane__external=False,
        job__lane__paused_at=None,
        job__lane__pools__overlap=list(runner.pools),
        job__lane__problem_type__in=runner.problem_types,
    )


def _judgeable_by(runner: Runner) -> QuerySet[Result]:
    fits = RawSQL(_FITS, [runner.id], BooleanField())
    return _checkable_by(runner).filter(fits).select_related("job__lane", "job__version__package")


def _repeats(runner: Runner) -> Iterator[Request]:
    """Yield the work on disagreements, the oldest first: one that is settled says more than many that are open."""
    undecided = VerdictCheck.objects.filter(finding__in=[Finding.DOUBTED, Finding.TIED])
    checks = undecided.filter(found_at__gt=Clock() - RECENT)
    ids = list(checks.exclude(finished__contains=[runner.id]).values_list("result", flat=True))
    results = _judgeable_by(runner).filter(id__in=ids).order_by("verdict_check__found_at")
    for result in results[:MOST_DISAGREEMENTS]:
        case = Case(result)
        submission = case.work_for(runner.id)
        if submission and _has_room(case, runner.id):
            yield Request(result, submission, is_repeat=True)


def _has_room(case: Case, runner: UUID) -> bool:
    first = case.result.runner_id
    if runner == first or any(one.runner_id == runner for one in case.opinions):
        return True
    since = database_now() - RESERVED
    active = {one.runner_id for one in case.opinions if one.created_at > since}
    return len(active - {first}) < PANEL


def _unchecked(runner: Runner) -> list[UUID]:
    """Return the results of others that lack an opinion: of running contests, of the runners checked least, the newest."""
    finished = Job.objects.filter(finished_at__gt=Clock() - RECENT).order_by("-finished_at")
    recent = finished.values("id")[:MOST_RECENT]
    was_dropped = Q(
        ~Q(verdict_check__finished__contains=[runner.id]),
        verdict_check__finding=Finding.ASKED,
        verdict_check__asked_at__lt=Clock() - RESERVED,
    )
    unchecked = _checkable_by(runner).filter(Q(verdict_check=None) | was_dropped, job__in=recent)
    is_over = ended_now("job__lane__assignment__round__activity__")
    ordered = unchecked.exclude(runner=runner.id).annotate(is_over=is_over).order_by("is_over", "-created_at")
    candidates = list(ordered.values_list("id", "runner", "is_over", named=True)[:MOST_CANDIDATES])
    if not candidates:
        return []

    checks = VerdictCheck.objects.filter(result__job__in=recent)
    times_checked = dict(checks.values_list("result__runner").annotate(Count("result")))
    candidates.sort(key=lambda row: (row.is_over, times_checked.get(row.runner, 0)))
    return [row.id for row in candidates]


def _reserve(result: UUID) -> bool:
    """Return False if another runner has just been asked."""
    with one_transaction():
        times = {"asked_at": Clock(), "found_at": Clock()}
        _, is_new = VerdictCheck.objects.get_or_create(result_id=result, defaults=times)
        dropped = VerdictCheck.objects.filter(result=result, asked_at__lt=Clock() - RESERVED)
        return is_new or bool(dropped.update(asked_at=Clock()))
