"""Choose the verdict on which an idle runner gives its opinion. Nothing waits: each is chosen when a runner asks."""

from collections import Counter
from collections.abc import Iterator, Sequence
from datetime import timedelta
from typing import Any, NamedTuple
from uuid import UUID

from django.conf import settings
from django.core.cache import cache
from django.db import connection
from django.db.models import BooleanField, Exists, OuterRef, Q, QuerySet
from django.db.models.expressions import RawSQL

from config.shared.database import Clock, database_now
from contests.features.opinions.checking import Case
from contests.features.opinions.faults import comparable, is_distrusted
from contests.features.opinions.rules import PANEL
from contests.models.opinions import Finding, VerdictCheck
from contests.visibility.access import ended_now
from judging.models import Job, Result
from judging.rules.states import JobState
from judging.transactions import one_read, one_transaction
from runners.agent.problem_types import PACKAGE_TYPES
from runners.agent.rules.language_versions import language_and_version
from runners.compilers import versions_in
from runners.models import Runner

RECENT = timedelta(days=1)
MOST_RECENT = 10_000
"""Of a busier day only the newest verdicts are looked at, so that asking stays cheap."""
MOST_CANDIDATES, FEW_CANDIDATES, FIRST_CANDIDATES = 1000, 100, 20
MOST_DISAGREEMENTS = 5
RESERVED = timedelta(minutes=2)
"""Then another runner may be asked. An opinion that is given twice does no harm."""
LATE_COMMIT = timedelta(minutes=1)
"""A verdict can become visible some time after its job's `finished_at`."""

# A runner may repeat its own verdict also if it gave that as a fallback, or has left the pool since.
# That exception ends while one of its pools, or one of the lane's, is paused.
# The version of a verdict's own compiler goes before the one that its contest has now.
_FITS = """
EXISTS (SELECT FROM judging_job j JOIN judging_lane l ON l.id = j.lane_id,
    LATERAL (SELECT l.pools || %s::varchar[] AS pools) involved,
    judge_runners_for(j.lane_id, judge_needs(j.id) || CASE WHEN judging_result.compiler = ANY (%s)
        THEN '{"in_any_version": true}' ELSE '{}' END::jsonb, %s, p_any_pool => judging_result.runner_id = %s
        AND judge_open_pools(involved.pools) @> involved.pools) u
    WHERE j.id = judging_result.job_id AND u.id = %s AND u.approved AND NOT u.paused AND u.fits = 'yes'
        AND j.id = (SELECT job_id FROM contests_contestsubmission WHERE id = j.submission_id) OFFSET 0)
"""
# Walks the newest jobs by their index, and stops when it has enough. OFFSET 0 keeps the planner from joining whole tables.
_UNCHECKED = """
SELECT r.id
FROM (SELECT id, lane_id FROM judging_job WHERE finished_at > %(since)s ORDER BY finished_at DESC LIMIT %(recent)s) j,
    LATERAL (SELECT id FROM judging_result WHERE job_id = j.id AND runner_id <> %(runner)s AND verdict <> '' OFFSET 0) r
WHERE NOT EXISTS (SELECT FROM contests_verdictcheck WHERE result_id = r.id OFFSET 0)
    AND j.lane_id IN (SELECT l.id FROM judging_lane l JOIN contests_assignment a ON a.lane_id = l.id
        WHERE l.id = j.lane_id AND l.pools::text[] && %(pools)s::text[] AND l.problem_type = ANY (%(types)s) OFFSET 0)
LIMIT %(most)s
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
        only_own = is_distrusted(runner)
        request = next(_repeats(runner, only_own=only_own), None)
    if request:
        with one_transaction():
            VerdictCheck.objects.filter(result=request.result).update(asked_at=Clock())
        return request
    if only_own:
        return None

    # The check of a runner's abilities is costly, and one of the first usually passes it.
    for listed, tried in ((FEW_CANDIDATES, FIRST_CANDIDATES), (MOST_CANDIDATES, None)):
        with one_read():
            candidates = _by_urgency(_unchecked(runner, listed))
            fitting = _judgeable_by(runner, candidates[:tried], only_own=False).exclude(runner=runner.id).in_bulk()
        for candidate in candidates:
            if candidate in fitting and _reserve(candidate):
                return Request(fitting[candidate], fitting[candidate].submission_id)
        if len(candidates) <= FIRST_CANDIDATES:
            break
    return None


def asked_of(runner: Runner, result: UUID) -> Result | None:
    """Return a verdict that is being checked, if this runner may judge its program."""
    if not _gives_opinions(runner):
        return None
    with one_read():
        judgeable = _judgeable_by(runner, [result], only_own=is_distrusted(runner))
        return judgeable.filter(verdict_check__asked_at__gt=Clock() - RECENT).first()


def _gives_opinions(runner: Runner) -> bool:
    is_ours = runner.is_ours and not runner.external
    return settings.SECOND_OPINIONS and is_ours and runner.paused_at is None


def _types_of(runner: Runner) -> list[str]:
    return [name for name in runner.problem_types if name in PACKAGE_TYPES]


def _judgeable_by(runner: Runner, among: Sequence[UUID], *, only_own: bool) -> QuerySet[Result]:
    """Return the teams' verdicts that count, that a sound runner would give again, and that this one may check."""
    rejudged = Job.objects.filter(submission=OuterRef("submission"), finished_at=None)
    listed = Result.objects.filter(id__in=among)
    same, other = _compilers_by_likeness(runner, listed) if among else ([], [])
    results = comparable(listed.exclude(compiler__in=other)).filter(
        RawSQL(_FITS, [list(runner.pools), same, settings.LIMITS.connected_within, runner.id, runner.id], BooleanField()),
        ~Q(verdict_check__distrusted__contains=[runner.id]),
        ~Exists(rejudged),
        runner__isnull=False,
        submission__author__isnull=False,
        submission__deleted_at=None,
        job__state=JobState.COMPLETED,
        job__voided_at=None,
        job__lane__assignment__isnull=False,
        job__lane__external=False,
        job__lane__paused_at=None,
        job__lane__problem_type__in=_types_of(runner),
    )
    if only_own:
        # Only its own repeats can show which of its other verdicts are wrong.
        results = results.filter(runner=runner.id)
    return results.select_related("job__lane", "job__version__package", "verdict_check")


def _compilers_by_likeness(runner: Runner, results: QuerySet[Result]) -> tuple[list[str], list[str]]:
    """Return the results' compilers whose version this runner has, and those whose version it lacks."""
    own = versions_in(runner.compilers)
    same, other = [], []
    for compiler in results.order_by().values_list("compiler", flat=True).distinct():
        language, version = language_and_version(compiler)
        if version in own.get(language, ()):
            same.append(compiler)
        elif version:
            other.append(compiler)
    return same, other


def _repeats(runner: Runner, *, only_own: bool) -> Iterator[Request]:
    """Yield the work on disagreements, the oldest first: one that is settled says more than many that are open."""
    may_change = Q(is_open=True) | Q(suspects=[runner.id])
    is_open = Q(finding=Finding.DOUBTED) | Q(may_change, finding=Finding.UNSTEADY)
    checks = VerdictCheck.objects.filter(Q(finding=Finding.TIED) | Q(is_open, found_at__gt=database_now() - RECENT))
    newest = checks.exclude(finished__contains=[runner.id]).order_by("-found_at")
    ids = list(newest.values_list("result", flat=True)[:MOST_CANDIDATES])
    judgeable = _judgeable_by(runner, ids, only_own=only_own)
    results = judgeable.order_by("verdict_check__is_open", "verdict_check__found_at")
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


def _unchecked(runner: Runner, most: int) -> list[UUID]:
    """Return the newest results of others that lack an opinion. A fixed time, unlike Clock(), lets an index bound the day."""
    now = database_now()
    asked = VerdictCheck.objects.filter(finding=Finding.ASKED, found_at__gt=now - RECENT, asked_at__lt=now - RESERVED)
    dropped = asked.exclude(finished__contains=[runner.id]).order_by("-found_at").values_list("result", flat=True)
    abilities: dict[str, Any] = {"runner": runner.id, "pools": list(runner.pools), "types": _types_of(runner)}
    # Idle runners ask again and again, and need not walk the jobs among which they have found nothing.
    key = f"opinions-walked-{hash(repr(abilities))}"
    oldest = now - RECENT
    since = max(cache.get(key, oldest), oldest)
    with connection.cursor() as cursor:
        cursor.execute(_UNCHECKED, {"since": since, "recent": MOST_RECENT, "most": most, **abilities})
        unchecked = [result for (result,) in cursor.fetchall()]
    if not unchecked:
        cache.set(key, now - LATE_COMMIT)
    return [*dropped[:most], *unchecked]


def _by_urgency(results: Sequence[UUID]) -> list[UUID]:
    """Order them: of running contests, of the runners checked least, the newest."""
    if not results:
        return []
    times_checked: Counter[UUID] = Counter()
    for finding in (Finding.ASKED, Finding.CONFIRMED):
        newest = VerdictCheck.objects.filter(finding=finding).order_by("-found_at")
        times_checked.update(newest.values_list("result__runner", flat=True)[:FEW_CANDIDATES])
    is_over = ended_now("job__lane__assignment__round__activity__")
    rows = Result.objects.filter(id__in=results).annotate(is_over=is_over).order_by("-created_at")
    candidates = rows.values_list("id", "runner", "is_over", named=True)
    return [row.id for row in sorted(candidates, key=lambda row: (row.is_over, times_checked[row.runner]))]


def _reserve(result: UUID) -> bool:
    """Return False if another runner has just been asked."""
    with one_transaction():
        times = {"asked_at": Clock(), "found_at": Clock()}
        _, is_new = VerdictCheck.objects.get_or_create(result_id=result, defaults=times)
        dropped = VerdictCheck.objects.filter(result=result, asked_at__lt=Clock() - RESERVED)
        return is_new or bool(dropped.update(asked_at=Clock()))
