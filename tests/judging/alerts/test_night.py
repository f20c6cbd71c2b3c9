"""A contest at night: the hall loses its power, no operator clicks, and the fallback judges."""

from datetime import timedelta

import pytest

from judging import queue
from judging.models import Job, LeaseToken
from judging.queue.reap import end_expired_leases
from runners.agent.worker.loop import Habits
from runners.models import Runner, RunnerState
from runners.registration import note_pools
from tests import factories
from tests.support.jobs.ledger import equal
from tests.support.jobs.queue import BROKEN, report

STEP = timedelta(seconds=10)
JOB = timedelta(seconds=70)
"""With a submission in each step, that keeps seven runners busy."""
TWO_MINUTES = timedelta(minutes=2)


class Night:
    def __init__(self, clock):
        self.clock, self.work = clock, factories.work()
        self.source = factories.stored_file()
        self.hall = [self._runner(f"hall-{number}", "default") for number in range(9)]
        self.spares = [self._runner(f"spare-{number}", "spare") for number in range(9)]
        self.broken = self.spares[0]
        note_pools(["spare"])
        queue.name_fallback("default", "spare")
        self.held, self.asks_at, self.dead = {}, {}, set()

    def _runner(self, name, pool):
        return factories.RunnerFactory(name=name, tags=[pool], state=RunnerState.APPROVED).id

    def cut_power(self, runners):
        self.dead.update(runners)
        self.held = {runner: job for runner, job in self.held.items() if runner not in self.dead}

    def play(self, minutes, *, sending=True):
        for _ in range(timedelta(minutes=minutes) // STEP):
            self.clock.forward(seconds=STEP.seconds)
            if sending:
                factories.submission(self.work, source=self.source)
            now = self.clock.now()
            Runner.objects.exclude(id__in=self.dead).update(last_seen_at=now)
            for runner in (*self.hall, *self.spares):
                if runner not in self.dead:
                    self._step(runner, now)
            end_expired_leases()

    def _step(self, runner, now):
        if runner in self.held and now - self.held[runner].row.claimed_at >= JOB:
            report(self.held.pop(runner))
        if runner in self.held or self.asks_at.get(runner, now) > now:
            return
        job = queue.claim(runner, lease_seconds=120)
        if not isinstance(job, queue.ClaimedJob):
            # Only a pool's own runners are woken. A spare finds work when its claim has waited in vain.
            self.asks_at[runner] = now + timedelta(seconds=Habits().wait_s if runner in self.spares else 0)
        elif runner == self.broken:
            report(job, BROKEN)
        else:
            self.held[runner] = job


@pytest.mark.exhaustive
def test_no_submission_waits_long_or_is_lost_and_the_fallback_rests_afterwards(transactional_db, clock):
    night = Night(clock)
    night.play(2)
    assert not LeaseToken.objects.filter(is_fallback=True).exists()

    cut_at = clock.now()
    night.cut_power(night.hall[:6])
    night.play(5)
    night.cut_power(night.hall)
    night.play(5)
    night.dead.clear()
    night.play(3)
    calm_at = clock.now()
    night.play(2)
    night.play(2, sending=False)

    assert set(Job.objects.values_list("state", flat=True)) == {"completed"}
    sound_leases = LeaseToken.objects.exclude(runner=night.broken).filter(job__created_at__gte=cut_at + TWO_MINUTES)
    first_leases = sound_leases.order_by("job_id", "fence").distinct("job_id").values_list("claimed_at", "job__created_at")
    assert max(claimed_at - sent_at for claimed_at, sent_at in first_leases) <= TWO_MINUTES
    assert LeaseToken.objects.filter(runner=night.broken).exists()
    assert not LeaseToken.objects.filter(is_fallback=True, claimed_at__gte=calm_at).exists()
    equal()
