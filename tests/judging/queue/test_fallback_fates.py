"""Naming a fallback never makes a job's fate worse, whatever its runners do. Each seed plays another mix of them."""

import random
from collections import Counter
from uuid import uuid4

import pytest

from config.shared.database import Clock
from judging import queue
from judging.models import Job, LeaseToken
from judging.queue import ClaimedJob, Report
from judging.queue.reap import end_expired_leases
from judging.queue.runners.blame import blamed_problems, recent_leases
from runners.models import Runner
from runners.registration import note_pools
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.ledger import equal
from tests.support.jobs.queue import BROKEN, release, report

UNJUDGEABLE = Report(infrastructure_failure=True, unjudgeable=True, failure_reason="no compiler")
TEAMS = 4
MOST_ROUNDS = 200


def vanish(job):
    queue.progress(job.row.id, token=job.row.token, runner=job.row.runner)


HABITS = {
    "sound": report,
    "broken": lambda job: report(job, BROKEN),
    "refusing": lambda job: report(job, UNJUDGEABLE),
    "restarting": release,
    "vanishing": vanish,
    "deaf": lambda job: None,
}


class Site:
    """The runners by their habits. A fleet replaces the member that its deadly job has killed."""

    def __init__(self, one_problem, clock, seed, *, own, spares, has_fleet=False):
        self.clock, self.dice = clock, random.Random(seed)
        note_pools(["spare"])
        queue.name_fallback("default", "spare")
        self.habits = {one_problem.runner(f"hall-{n}"): habit for n, habit in enumerate(own)}
        self.habits |= {one_problem.runner(f"spare-{n}", tags=["spare"]): habit for n, habit in enumerate(spares)}
        self.jobs = [one_problem.submit(author=uuid4()).job for _ in range(TEAMS)]
        self.deadly = self.dice.choice(self.jobs)
        self.fleet = Fleet.add(tags=["spare"]) if has_fleet else None
        self.members = {}
        self.member = self.join() if has_fleet else None

    def join(self):
        member = self.fleet.join().box.id
        self.habits[member] = "sound"
        self.members[member] = self.fleet.id
        return member

    def act(self, runner):
        job = queue.claim(runner, lease_seconds=60)
        if not isinstance(job, ClaimedJob):
            return False
        if runner == self.member and job.row.id == self.deadly:
            vanish(job)
            del self.habits[runner]
            self.member = self.join()
        else:
            HABITS[self.habits[runner]](job)
        return True

    def play(self):
        """Go on until nobody gets work, also after the ten minutes for which a job is left to others."""
        quiet = 0
        for _ in range(MOST_ROUNDS):
            self.clock.forward(minutes=11 if quiet else 1)
            end_expired_leases()
            Runner.objects.filter(id__in=self.habits).update(last_seen_at=Clock())
            # Former members are forgotten, and their tries must still count.
            Runner.objects.filter(id__in=self.members.keys() - self.habits.keys(), running_jobs=None).delete()
            asking = self.dice.sample(list(self.habits), len(self.habits))
            quiet = 0 if sum(map(self.act, asking)) else quiet + 1
            if quiet == 2:
                return
        pytest.fail("The work does not come to rest.")

    def check(self):
        for job in Job.objects.all():
            leases = list(LeaseToken.objects.filter(job=job))
            own = [lease for lease in leases if not lease.is_fallback]
            tries = Counter(lease.runner_id for lease in leases if lease.is_fallback)
            of_fleet = sum(count for runner, count in tries.items() if runner in self.members)
            is_judged_by_fallback = job.state == "completed" and leases[-1].is_fallback

            assert (job.deliveries - is_judged_by_fallback, job.releases, job.refunds) == (len(own), 0, 0)
            assert job.state in {"queued", "completed"} or (len(own), leases[-1].is_fallback) == (job.max_deliveries, False)
            assert max(tries.values(), default=0) <= 2
            assert of_fleet <= 5
            if job.state == "queued":
                assert not own
                assert of_fleet == (5 if self.fleet else 0)
        equal()

    def states(self):
        return Counter(Job.objects.values_list("state", flat=True))


@pytest.mark.parametrize("seed", [*range(6), *(pytest.param(seed, marks=pytest.mark.exhaustive) for seed in range(6, 60))])
def test_no_mix_of_spares_costs_a_job_anything(one_problem, clock, seed):
    dice = random.Random(seed)
    own = [[], ["broken"], ["broken", "broken"]][seed % 3]
    spares = dice.choices(list(HABITS), k=dice.randint(1, 5))
    site = Site(one_problem, clock, seed, own=own, spares=spares, has_fleet=seed % 2)

    site.play()

    site.check()
    if "sound" in spares:
        assert site.states() == {"completed": TEAMS}
    elif site.fleet:
        assert site.states()["completed"] == TEAMS - 1


def test_eight_broken_spares_blame_no_problem_and_leave_all_to_a_sound_one(one_problem, clock):
    site = Site(one_problem, clock, 0, own=[], spares=["broken"] * 8)
    site.play()
    assert blamed_problems(recent_leases()) == {}

    site.habits[one_problem.runner("sound", tags=["spare"])] = "sound"
    site.play()

    site.check()
    assert site.states() == {"completed": TEAMS}


def test_a_job_that_kills_every_member_waits_for_its_own_pool_after_five(one_problem, clock):
    site = Site(one_problem, clock, 0, own=[], spares=[], has_fleet=True)
    site.play()
    site.check()
    assert (site.states(), LeaseToken.objects.filter(job=site.deadly).count()) == ({"completed": TEAMS - 1, "queued": 1}, 5)

    site.habits[one_problem.runner("hall-1")] = "sound"
    site.play()

    assert site.states() == {"completed": TEAMS}
