"""Read the evidence on one verdict, and add a runner's opinion to it."""

from collections import defaultdict
from collections.abc import Mapping
from functools import cached_property
from typing import Any
from uuid import UUID

from config.shared.database import database_now
from config.shared.signing import signed
from contests.features.opinions.faults import is_distrusted, take_back_opinions
from contests.features.opinions.rules import Evidence, agree
from contests.models.opinions import Finding, Opinion, VerdictCheck
from contests.problems.reported import tests_of
from judging.errors import RunnerNotApproved, StorageUnavailable
from judging.json_documents import read_object
from judging.models import PromiseState, Result, VerificationItem
from judging.queue.libraries import differ_in_library
from judging.queue.runners.locks import is_approved
from judging.transactions import one_transaction
from judging.verification.expected import has_demands, not_kept
from runners.agent.rules.near_limit import OVER_A_LIMIT, is_near_limit
from runners.models import Runner

MOST_SOLUTIONS = 10
MEGABYTE = 2**20


class Case:
    """One verdict with its opinions, as they are stored now."""

    def __init__(self, result: Result) -> None:
        self.result = result
        trusted = result.opinions.exclude(runner_id__in=result.verdict_check.distrusted)
        self.opinions = list(trusted.order_by("created_at"))

    @cached_property
    def evidence(self) -> Evidence:
        evidence = Evidence(as_opinion(self.result), self.opinions)
        finding, _ = evidence.conclusion
        if finding is not Finding.TIED:
            return evidence
        return Evidence(evidence.first, self.opinions, self._promises_kept())

    @cached_property
    def solutions(self) -> dict[UUID, VerificationItem]:
        """Return the jury's solutions that have a promise and were tried, by their submissions' ids."""
        tried = VerificationItem.objects.filter(
            verification__version=self.result.job.version_id,
            state__in=[PromiseState.KEPT, PromiseState.BROKEN],
        )
        found = {}
        for item in tried.order_by("name", "-id").distinct("name"):
            if item.submission_id and has_demands(item.promise):
                found[item.submission_id] = item
        return dict(list(found.items())[:MOST_SOLUTIONS])

    def work_for(self, runner: UUID) -> UUID | None:
        """Return the submission that this runner should judge next: the team's, or a jury's solution."""
        if self.evidence.needs_run_of(runner):
            return self.result.submission_id
        finding, suspects = self.evidence.conclusion
        if finding is not Finding.TIED or runner not in suspects:
            return None
        judged = {one.solution_id for one in self.opinions if one.runner_id == runner}
        return next((solution for solution in self.solutions if solution not in judged), None)

    def _promises_kept(self) -> dict[UUID, dict[UUID, bool]]:
        kept: dict[UUID, dict[UUID, bool]] = defaultdict(dict)
        # Another maker's runner gives no opinion, but it may have tried the solution at first.
        trials = Result.objects.filter(job__in=[item.job for item in self.solutions.values()])
        for solution, runner in trials.exclude(verdict="").values_list("submission", "runner"):
            kept[solution][runner] = self.solutions[solution].state == PromiseState.KEPT
        for one in self.opinions:
            item = self.solutions.get(one.solution_id) if one.solution_id else None
            if item is None or item.submission_id is None or not one.verdict:
                continue
            # The trial may have had other limits, and one run does not show that it is steady.
            may_be_timing = one.verdict != item.found and {one.verdict, item.found} & {*OVER_A_LIMIT}
            if not may_be_timing:
                kept[item.submission_id][one.runner_id] = _keeps_promise(item, one.verdict)
        return kept


def _keeps_promise(item: VerificationItem, verdict: str) -> bool:
    # The first trial was compared test by test, which says more than the verdict alone.
    if verdict == item.found:
        return item.state == PromiseState.KEPT
    return not not_kept(item.promise, verdict, None, None)


def as_opinion(result: Result) -> Opinion:
    """Return a verdict in the form in which the rules compare it. It is not stored."""
    assert result.runner_id is not None
    return Opinion(
        runner_id=result.runner_id,
        verdict=result.verdict,
        score=result.score,
        max_score=result.max_score,
    )


def add_opinion(opinion: Opinion, *, limits: Mapping[str, Any]) -> None:
    """Store an opinion, and what follows for its check. `limits` are those of its run. Raises RunnerNotApproved."""
    result = opinion.result
    is_on_program = bool(opinion.verdict) and opinion.solution_id is None
    if is_on_program and not agree(opinion, as_opinion(result)):
        opinion.is_near_limit |= _was_near_limit(result, limits)
        runners = (opinion.runner_id, as_opinion(result).runner_id)
        if differ_in_library(runners, compiler=result.compiler, submission=result.submission_id):
            # Both runners can be sound, so this run counts as one without a verdict.
            opinion.verdict, opinion.score, opinion.max_score = "", None, None

    with signed(f"runner:{opinion.runner_id}"), one_transaction():
        if not is_approved(opinion.runner_id):
            raise RunnerNotApproved
        check = result.verdict_check = VerdictCheck.objects.select_for_update().get(result=result)
        opinion.created_at = database_now()
        opinion.save(force_insert=True)

        case = Case(result)
        finding, suspects = case.evidence.conclusion
        is_news = (finding, sorted(suspects)) != (check.finding, check.suspects)
        if is_news:
            check.finding, check.found_at = finding, opinion.created_at
        check.suspects = sorted(suspects)
        asked = {one.runner_id for one in case.opinions}
        check.finished = sorted(runner for runner in asked if case.work_for(runner) is None)
        check.is_open = case.evidence.is_open
        check.save()

        for suspect in suspects if is_news and finding is not Finding.TIED else ():
            # A member of a fleet may have left.
            if is_distrusted(Runner.objects.filter(id=suspect).first() or Runner(id=suspect)):
                take_back_opinions(suspect)


def _was_near_limit(result: Result, limits: Mapping[str, Any]) -> bool:
    """Ask of the first run, which its runner may not be able to repeat."""
    try:
        reported = tests_of(result.job)
    except StorageUnavailable:
        # A lost file must not hide the disagreement.
        reported = []
    tests = [
        {
            "status": test.status,
            "timeMs": test.time_ms,
            "memoryBytes": (test.megabytes or 0) * MEGABYTE,
        }
        for test in reported
    ]
    whole = {**read_object(result.props), "status": result.verdict}
    return is_near_limit(tests or [whole], limits)
