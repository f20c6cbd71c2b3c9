"""Pause a runner that gives wrong verdicts, and have others judge its work again."""

from datetime import datetime, timedelta
from itertools import batched
from uuid import UUID

import structlog
from django.db.models import Q, QuerySet

from config.shared.database import Clock, database_now
from contests.features.opinions.faults import REMEMBERED, accusations, lone_results, take_back_opinions
from contests.models import ContestSubmission, Opinion
from contests.models.opinions import Finding
from judging import queue, rejudging
from judging.models import Job, LeaseToken
from judging.queue.runners.locks import runners_lock
from judging.queue.runners.pause_failing import can_be_spared
from judging.rules.blame import SEVERAL
from judging.rules.states import JobState
from runners.models import Runner, RunnerState

# It loads the readers of packages, which `reap` rarely needs.
lazy from contests.features.opinions.checking import Case

log = structlog.get_logger()
REASON = "A runner may have given wrong verdicts"
MISJUDGED = "Second opinions show that it misjudged"
"""Begins the reason of a pause by the reaper."""


def work_of(runners: list[UUID], within: timedelta) -> QuerySet[ContestSubmission, UUID]:
    """Return the submissions whose verdict is of these runners, and those that they are judging."""
    leases = LeaseToken.objects.filter(runner__in=runners, claimed_at__gt=Clock() - within)
    held = Job.objects.filter(runner__in=runners, state=JobState.RUNNING).values("submission")
    sent = ContestSubmission.objects.among(leases.values("job__submission")).existing()
    their_own = sent.filter(Q(result__runner__in=runners) | Q(id__in=held), team__isnull=False)
    return their_own.order_by("created_at").values_list("id", flat=True)


def rejudge_work(runners: list[UUID], within: timedelta, *, name: str, reason: str, by: str) -> list[UUID]:
    """Begin to rejudge their work on hold, and distrust their opinions. Return the rejudgings."""
    wanted = rejudging.Wanted(reason, chosen=f"the work of {name}", aside=True)
    parts = batched(work_of(runners, within), rejudging.MOST, strict=False)
    begun = [rejudging.begin(part, by=by, wanted=wanted) for part in parts]
    opinions = Opinion.objects.filter(runner_id__in=runners)
    for runner in opinions.values_list("runner_id", flat=True).distinct():
        take_back_opinions(runner, within=within)
    return begun


def pause_wrong_runners() -> int:
    """Pause those that are proved wrong, if others can do their work. Return how many."""
    accused = accusations(Clock()).exclude(finding=Finding.TIED).values_list("suspects", flat=True).distinct()
    suspects = {runner for runners in accused for runner in runners}
    at_work = Runner.objects.filter(state=RunnerState.APPROVED, paused_at=None)
    paused = 0
    for runner in at_work.filter(id__in=suspects):
        proof = _proof_against(runner, database_now())
        # Nearly every sweep ends here, and so never waits for an operator.
        if not proof or not can_be_spared(runner.id):
            continue
        with runners_lock():
            # An operator or another reaper may have acted meanwhile.
            if not at_work.filter(id=runner.id, resumed_at=runner.resumed_at).exists() or not can_be_spared(runner.id):
                continue
            # First, so that it can claim nothing that the rejudging would miss.
            queue.pause_runner(runner.id, reason=proof)
            rejudge_work([runner.id], REMEMBERED, name=runner.name, reason=REASON, by="system")
        log.warning("runner_paused", runner=str(runner.id), name=runner.name, reason=proof)
        paused += 1
    return paused


def _proof_against(runner: Runner, now: datetime) -> str:
    """Return what shows that it is wrong since its last resuming, or nothing.

    One team's program is not enough, because a program can tell machines apart and misbehave on one of them.
    """
    against = accusations(now).filter(suspects__contains=[runner.id])
    if runner.resumed_at:
        against = against.filter(found_at__gt=runner.resumed_at)
    decided = against.filter(finding=Finding.DECIDED)
    misjudged = decided | against.filter(result__in=lone_results(runner.id, now))
    teams = misjudged.values("result__submission__author").distinct().count()
    if teams >= SEVERAL:
        return f"{MISJUDGED} programs of {teams} teams."
    for check in decided.select_related("result"):
        if runner.id in Case(check.result).evidence.promise_breakers():
            return f"{MISJUDGED} a solution of the jury."
    return ""
