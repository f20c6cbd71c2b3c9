"""A contest, an exam and classes share one pool for five minutes. The queue is real, and a script keeps the clock."""

import heapq
import random
from collections import defaultdict
from dataclasses import dataclass
from statistics import median

import pytest

from judging import queue
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.events import Event, numbered_runner
from tests.support.jobs.queue import OPERATOR, claimed, report

SUBMISSION, RUN, ENDLESS_LOOP = 4, 2, 60
"""Seconds on a runner of the usual speed."""
CONTEST, EXAM, HOMEWORK = 1, 2, 3
CLASSES = range(4, 9)
SEED = 71
"""Without turns, these arrivals make the contest wait for 154 seconds, and homework for 162.

With turns, homework ends when all the other work is done too. That is 7 to 14 % later, depending
only on how much of that work arrives after the last homework.
"""


@dataclass(frozen=True, order=True)
class Work:
    at: float
    event: int
    kind: str
    seconds: float
    team: int = 0


def spread(chance, count, event, kind, seconds, *, teams, within=300):
    return [Work(chance.uniform(0, within), event, kind, seconds, n % teams) for n in range(count)]


def scene(*, homework=False, loops=0, classes=False):
    """The contest and the exam always send. `loops` of the exam's submissions never end."""
    chance = random.Random(SEED)
    works = spread(chance, 24, CONTEST, "submission", SUBMISSION, teams=20)
    works += spread(chance, 30 - loops, EXAM, "submission", SUBMISSION, teams=30)
    works += spread(chance, loops, EXAM, "submission", ENDLESS_LOOP, teams=30)
    works += spread(chance, 30, EXAM, "run", RUN, teams=30)
    if homework:
        works += spread(chance, 300, HOMEWORK, "submission", SUBMISSION, teams=300, within=180)
        works += [Work(0, HOMEWORK, "rejudge", SUBMISSION, team) for team in range(300, 340)]
    for event in CLASSES if classes else ():
        first = chance.uniform(0, 3)
        works += [Work(first + 3 * n, event, "run", RUN) for n in range(100)]
    return sorted(works)


class RealQueue:
    def __init__(self, clock, works):
        self.clock, self.now = clock, 0
        self.events = {number: Event.numbered(number) for number in {work.event for work in works}}
        self.runners = [numbered_runner(number) for number in range(1, 5)]
        self.works, self.held, self.judged_before = {}, {}, {}
        for work in works:
            if work.kind == "rejudge":
                self.judged_before[work] = self.events[work.event].submit(work.team).submission
                report(claimed(self.runners[0]))

    def move_to(self, now):
        self.clock.forward(seconds=now - self.now)
        self.now = now

    def send(self, work):
        event = self.events[work.event]
        if work.kind == "rejudge":
            job = queue.rejudge(self.judged_before[work], by=OPERATOR, reason="the tests changed")
        else:
            job = (event.run() if work.kind == "run" else event.submit(work.team)).job
        self.works[job] = work

    def claim(self, runner):
        self.held[runner] = claimed(self.runners[runner])
        return self.works[self.held[runner].row.id]

    def finish(self, runner):
        report(self.held.pop(runner))


class WithoutTurns:
    """One line for all events, in which runs go after all submissions."""

    def __init__(self):
        self.waiting = []

    def move_to(self, now):
        pass

    def send(self, work):
        heapq.heappush(self.waiting, (["submission", "run", "rejudge"].index(work.kind), work))

    def claim(self, runner):
        return heapq.heappop(self.waiting)[1]

    def finish(self, runner):
        pass


def play(works, line, *, runners=4):
    """Return when each work was claimed. Fewer runners are as fast together as four."""
    # What happens next is an arrival, or the end of a runner's job.
    coming = [(work.at, "arrival", work) for work in works]
    idle, waiting, claimed_at = list(range(runners)), 0, {}
    while coming:
        now, what, subject = heapq.heappop(coming)
        line.move_to(now)
        if what == "arrival":
            line.send(subject)
            waiting += 1
        else:
            line.finish(subject)
            idle.append(subject)
        while idle and waiting:
            runner = idle.pop(0)
            work = line.claim(runner)
            waiting -= 1
            claimed_at[work] = now
            heapq.heappush(coming, (now + work.seconds * runners / 4, "end", runner))
    return claimed_at


def waits_in(claimed_at):
    waits = defaultdict(list)
    for work, moment in claimed_at.items():
        waits[work.event, work.kind].append(moment - work.at)
    return waits


def last_homework(claimed_at):
    return max(at for work, at in claimed_at.items() if (work.event, work.kind) == (HOMEWORK, "submission"))


def assert_contest_and_exam_hardly_wait(waits):
    assert max(waits[CONTEST, "submission"]) <= 10
    assert max(waits[EXAM, "submission"]) <= 10
    assert max(waits[EXAM, "run"]) <= 30


@first_in_gate("runners", [4, 1])
def test_a_flood_of_homework_hardly_delays_a_contest_or_an_exam(still_clock, runners):
    works = scene(homework=True)
    without_turns = play(works, WithoutTurns(), runners=runners)
    assert max(waits_in(without_turns)[CONTEST, "submission"]) > 120

    claimed_at = play(works, RealQueue(still_clock, works), runners=runners)

    assert_contest_and_exam_hardly_wait(waits_in(claimed_at))
    assert last_homework(claimed_at) <= 1.1 * last_homework(without_turns)
    of_teams = sum(work.seconds for work in works if work.kind != "rejudge")
    assert last_homework(claimed_at) <= of_teams / 4 + SUBMISSION


@pytest.mark.parametrize("classes", [False, pytest.param(True, marks=pytest.mark.exhaustive)])
def test_an_exams_endless_loops_leave_a_contest_its_turns(still_clock, classes):
    works = scene(loops=15, classes=classes)

    waits = waits_in(play(works, RealQueue(still_clock, works)))

    assert median(waits[CONTEST, "submission"]) < 10


@pytest.mark.exhaustive
@pytest.mark.parametrize("homework", [False, True])
def test_the_runs_of_five_classes_stall_no_contest(still_clock, homework):
    works = scene(classes=True, homework=homework)

    waits = waits_in(play(works, RealQueue(still_clock, works)))

    assert max(waits[CONTEST, "submission"]) <= 10
    if not homework:
        assert_contest_and_exam_hardly_wait(waits)
