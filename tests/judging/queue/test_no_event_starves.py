"""While an event has a job for a runner, that runner takes no other turn of the same circle twice."""

import importlib
import random
from collections import Counter, defaultdict
from dataclasses import dataclass
from uuid import UUID

from django.db import connection

from contests.pools.routing import retag_activity
from judging import queue
from judging.models import Lane, Thread
from judging.models.submissions import NO_EVENT, RUNS_TURN
from judging.queue import ClaimedJob
from judging.queue.lanes.idle import rest_lanes
from judging.rules.states import Priority
from runners.models import Runner
from runners.registration import note_pools
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.events import Event, numbered_runner
from tests.support.jobs.ledger import equal
from tests.support.jobs.queue import OPERATOR, report

migration = importlib.import_module("contests.migrations.0071_events_take_turns")

STEPS = 450
WEIGHTS = {"claim": 30, "submit": 24, "run": 8, "rejudge": 5, "wait": 2, "retag_event": 2, "retag_runner": 1}
PRIORITIES = [Priority.CONTEST] * 2 + [Priority.PRACTICE] * 2
"""Those of the events of each pool. `hall` has the runners, which are also the fallback of `lab`."""


@dataclass(frozen=True)
class Waiting:
    event: UUID
    priority: int
    is_run: bool
    since: float


class Site:
    """It knows what waits, and which turns each runner has taken while an event was waiting."""

    def __init__(self, clock, seed):
        self.clock, self.now, self.chance = clock, 0, random.Random(seed)
        note_pools(["hall", "lab", "attic"])
        queue.name_fallback("lab", "hall")
        self.events, self.pools, self.priorities = [], {}, {}
        for number, priority in enumerate(2 * PRIORITIES, start=1):
            pool = "hall" if number <= len(PRIORITIES) else "lab"
            event = Event.numbered(number, priority=priority, pools=[pool])
            self.events.append(event)
            self.pools[event.id], self.priorities[event.id] = pool, priority
        self.tags = {numbered_runner(number, tags=["hall"]): ["hall"] for number in (1, 2)}
        self.waiting, self.judged = {}, []
        self.passed_for = defaultdict(dict)
        self.contested = Counter()
        self.owes_help = set()

    def submit(self):
        event = self.chance.choice(self.events)
        job = event.submit(self.chance.randrange(5)).job
        self.waiting[job] = Waiting(event.id, self.priorities[event.id], False, self.now)

    def run(self):
        event = self.chance.choice(self.events)
        self.waiting[event.run().job] = Waiting(event.id, self.priorities[event.id], True, self.now)

    def rejudge(self):
        if not self.judged:
            return
        submission, event = self.judged.pop(self.chance.randrange(len(self.judged)))
        priority = self.chance.choice([Priority.CONTEST, Priority.PRACTICE, Priority.REJUDGE])
        job = queue.rejudge(submission, by=OPERATOR, reason="the tests changed", priority=priority)
        self.waiting[job] = Waiting(event, priority, False, self.now)

    def wait(self):
        self.clock.forward(seconds=70)
        self.now += 70
        rest_lanes()

    def retag_event(self):
        event = self.chance.choice(self.events).id
        self.pools[event] = self.chance.choice(["hall", "hall", "lab", "lab", "attic"])
        retag_activity(event, pools=[self.pools[event]])

    def retag_runner(self):
        runner = self.chance.choice(list(self.tags))
        self.tags[runner] = self.chance.choice([["hall"], ["hall", "attic"], ["lab"]])
        queue.retag(runner, tags=self.tags[runner])

    def upgrade(self):
        """Put back the columns as their migrations add them, and let the upgrade fill them."""
        Lane.objects.update(event=NO_EVENT)
        Thread.objects.update(head_turn=NO_EVENT)
        Runner.objects.update(turns={})
        self.passed_for.clear()
        self.owes_help.clear()
        with connection.cursor() as cursor:
            for statement in migration.Migration.operations[0].sql:
                cursor.execute(statement)

    def next_for(self, runner):
        """Return the jobs among which the turns choose, and whether they are a fallback's."""
        tags = self.tags[runner]
        own = [job for job in self.waiting.values() if self.pools[job.event] in tags]
        helped = [job for job in self.waiting.values() if self.is_for_fallback(job, tags)]
        priority = min((job.priority for job in own + helped), default=None)
        first = [job for job in own if job.priority == priority]
        if not first:
            return [job for job in helped if job.priority == priority], True
        submitting = {job.event for job in first if not job.is_run}
        return [job for job in first if not (job.is_run and job.event in submitting)], False

    def help_before_run(self, runner, due):
        """Return the helped jobs that go first if it is the turn of runs again."""
        owed = {job.priority for job in due if job.is_run and (runner, job.priority) in self.owes_help}
        helped = [job for job in self.waiting.values() if self.is_for_fallback(job, self.tags[runner])]
        return [job for job in helped if job.priority in owed]

    def is_for_fallback(self, job, tags):
        is_helped = self.pools[job.event] == "lab" and tags != ["lab"]
        return is_helped and not job.is_run and job.priority <= Priority.PRACTICE and job.since < self.now

    def claim(self):
        runner = self.chance.choice(list(self.tags))
        due, is_fallback = self.next_for(runner)
        before_run = self.help_before_run(runner, due)
        answer = queue.claim(runner)
        assert isinstance(answer, ClaimedJob) is bool(due)
        if not due:
            return
        taken = self.waiting.pop(answer.row.id)
        if taken in before_run:
            due, is_fallback = before_run, True
        assert taken in due
        assert not (taken.is_run and before_run)
        if is_fallback:
            self.owes_help.discard((runner, taken.priority))
        if taken.is_run:
            self.owes_help.add((runner, taken.priority))
        report(answer)

        circle = "fallback" if is_fallback else "events"
        self.take_turn(runner, taken.priority, circle, turn_of(taken), set(map(turn_of, due)))
        if taken.is_run:
            running = {job.event for job in due if job.is_run}
            self.take_turn(runner, taken.priority, "runs", taken.event, running)
        else:
            self.judged.append((answer.row.submission, taken.event))

    def take_turn(self, runner, priority, circle, taken, waiting):
        before = self.passed_for[runner, priority, circle]
        passed = {turn: [*before.get(turn, []), taken] for turn in waiting - {taken}}
        for turn, others in passed.items():
            assert len(set(others)) == len(others), f"{turn} was passed for {others}"
        self.passed_for[runner, priority, circle] = passed
        self.contested[circle] += bool(passed)


def turn_of(job):
    return RUNS_TURN if job.is_run else job.event


@first_in_gate("seed", range(1, 6))
def test_no_event_is_passed_twice_for_the_same_other(still_clock, seed):
    site = Site(still_clock, seed)
    steps = site.chance.choices(list(WEIGHTS), list(WEIGHTS.values()), k=STEPS)
    steps.insert(STEPS // 2, "upgrade")

    for step in steps:
        getattr(site, step)()

    assert set(+site.contested) >= {"events", "runs"}
    equal()
