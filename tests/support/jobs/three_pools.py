"""A hall with 12 runners for Seniors, 2 in a lab for Juniors, and 6 spare ones. A job takes 55 seconds."""

from datetime import timedelta
from itertools import cycle

from config.shared.database import database_now
from contests.pools.routing import assign
from judging import queue
from judging.queue.runners.fallbacks import fallback_names
from runners.models import Runner, RunnerState
from tests import factories
from tests.support.jobs.queue import report

SIZES = {"hall": 12, "lab": 2, "spare": 6}
JOB = timedelta(seconds=55)


class ThreePools:
    def __init__(self, clock):
        self.clock = clock
        self.held, self.works, self.teams = {}, {}, {}
        self.dead = set()
        now = database_now()
        for pool, size in SIZES.items():
            factories.PoolFactory(name=pool)
            for number in range(1, size + 1):
                factories.RunnerFactory(name=f"{pool}-{number}", tags=[pool], state=RunnerState.APPROVED, last_seen_at=now)
        self.seniors = self._contest("seniors", "hall", now)
        self.juniors = self._contest("juniors", "lab", now)
        self.source = factories.stored_file()

    def _contest(self, slug, pool, now):
        contest = factories.ActivityFactory(slug=slug, pools=[pool], opens_at=now, closes_at=now + timedelta(hours=5))
        version = factories.ProblemVersionFactory()
        problem = assign(factories.RoundFactory(activity=contest), version.problem, slug="A")
        self.works[pool] = factories.Work(version.problem, version, problem.lane)
        self.teams[pool] = cycle(factories.ParticipantFactory.create_batch(10, activity=contest))
        return contest

    def send(self, pool, team=None):
        team = team or next(self.teams[pool])
        return factories.submission(self.works[pool], source=self.source, author=team.id, rivals=10)

    def cut_power(self, pool):
        self.dead.update(Runner.objects.filter(tags__contains=[pool]).values_list("id", flat=True))

    def work(self):
        """Every runner calls, reports what is done, and claims if it is free."""
        now = database_now()
        Runner.objects.exclude(id__in=self.dead).update(last_seen_at=now)
        for runner, job in list(self.held.items()):
            if now - job.row.claimed_at >= JOB and runner not in self.dead:
                report(self.held.pop(runner))
        free = Runner.objects.filter(state=RunnerState.APPROVED, max_members=None).exclude(id__in=[*self.held, *self.dead])
        if not fallback_names():
            # They would only ask in vain.
            free = free.exclude(tags=["spare"])
        for runner in free.values_list("id", flat=True):
            if isinstance(job := queue.claim(runner), queue.ClaimedJob):
                self.held[runner] = job

    def play(self, steps, *, sending=("hall", "lab")):
        """In each step of 11 seconds, these pools get a submission."""
        for _ in range(steps):
            self.clock.forward(seconds=11)
            for pool in sending:
                self.send(pool)
            self.work()
