"""Faults begin, worsen, age, end and return, while receivers fail and the sender is killed. What do the receivers believe?"""

import random
import re
from contextlib import ExitStack, suppress
from uuid import UUID

import pytest

from config.operations.doctor.judging import check_judging
from judging import queue
from judging.alerts import receivers
from judging.alerts.current import SOURCES, UNCHECKED, declared_kinds
from judging.alerts.kinds import ALERTS, Alert, Scope
from judging.alerts.watch import watch
from judging.capacity.machines import LATELY
from judging.models import Job
from judging.queue import Report
from runners.models import Runner
from tests import factories
from tests.support.jobs.machines import FULL, describe, reference_runner, send
from tests.support.jobs.queue import report
from tests.support.pages.reading import texts
from tests.support.services.alert_receiver import receiving

FAULT = re.compile(r"lab-\d+ is unwell|given up|Judge error|cannot be judged|judged again")
GIVEN_UP, STOPPED = "given up", "cannot be judged"


class Killed(BaseException):
    pass


def faults_in(lines):
    found = {fault for line in lines for fault in FAULT.findall(line)}
    other_words = {"Judge error": GIVEN_UP, "judged again": STOPPED}
    return {other_words.get(fault, fault) for fault in found}


class Listener:
    """Knows only what the messages say."""

    def __init__(self, receiver):
        self.receiver = receiver
        self.believed = set()

    def read(self, standing):
        while self.receiver.messages:
            for line in self.receiver.messages.pop(0).splitlines():
                self._read_line(line, standing)

    def _read_line(self, line, standing):
        # The rest of a line gives the cause.
        faults = faults_in(line.split(". ")[:1])
        if line.startswith("Resolved:"):
            assert not faults & standing, line
        if line.startswith(("Resolved:", "No longer")):
            self.believed -= faults
        else:
            self.believed |= faults


class FaultyRunners:
    """Runners, and what is really wrong with them."""

    def __init__(self, lesson, clock, chance, size):
        Runner.objects.all().delete()
        self.lesson, self.clock, self.chance = lesson, clock, chance
        self.runners = {f"lab-{number:02}": reference_runner(f"lab-{number:02}") for number in range(size)}
        self.unwell, self.dead = set(), set()
        self.failed = []

    @property
    def sound(self):
        return sorted(self.runners.keys() - self.unwell - self.dead)

    @property
    def standing(self):
        faults = {f"{name} is unwell" for name in self.unwell}
        return faults | ({GIVEN_UP} if self.failed else set()) | (set() if self.sound else {STOPPED})

    def some(self, names):
        return self.chance.sample(sorted(names), self.chance.randint(min(len(names), 1), len(names)))

    def fill_disks(self):
        for name in self.some(self.runners.keys() - self.dead):
            describe(self.runners[name], fault=FULL)
            self.unwell.add(name)

    def mend_disks(self):
        for name in self.some(self.unwell - self.dead):
            describe(self.runners[name])
            self.unwell.remove(name)

    def switch_off(self):
        self.dead.update(self.some(self.unwell or self.runners))
        self.wait(minutes=3)

    def switch_on(self):
        self.dead.difference_update(self.some(self.dead))
        self.wait(seconds=1)

    def give_a_job_up(self):
        if self.sound:
            self.failed.append(send(self.lesson.problem).submission)
            box = self.runners[self.sound[0]].box
            report(factories.claimed(box), Report(infrastructure_failure=True, unjudgeable=True, failure_reason="No checker."))

    def judge_again(self):
        while self.sound and self.failed:
            queue.rejudge(self.failed.pop(), by="user:1", reason="mended")
            report(factories.claimed(self.runners[self.sound[0]].box))

    def let_it_age(self):
        self.wait(minutes=self.chance.choice([70, 70, 26 * 60]))

    def wait(self, **time):
        self.clock.forward(**time)
        Runner.objects.exclude(name__in=self.dead).update(last_seen_at=self.clock.now())


@pytest.fixture
def listeners(settings):
    with ExitStack() as stack:
        made = [Listener(stack.enter_context(receiving())) for _ in range(2)]
        settings.ALERT_URLS = [listener.receiver.url for listener in made]
        yield made


def cron(hall, listeners, *, is_killed=False):
    deliver = receivers.deliver

    def deliver_and_die(messages):
        deliver(messages)
        raise Killed

    hall.wait(minutes=1)
    queue.sweep()
    with pytest.MonkeyPatch.context() as patch, suppress(Killed):
        if is_killed:
            patch.setattr(receivers, "deliver", deliver_and_die)
        watch()
    for listener in listeners:
        listener.read(hall.standing)


def check_when_quiet(hall, listeners, operator):
    for listener in listeners:
        listener.receiver.status = 200
    if 0 < len(hall.sound) < len(hall.runners) / 2:
        # A pool that has only improved sends no recovery until its missing runners count as switched off.
        hall.wait(seconds=LATELY.total_seconds())
    for _ in range(3):
        cron(hall, listeners)

    listed = operator.get("/api/v1/alerts").json()["alerts"]
    red = faults_in(alert["message"] for alert in listed if alert["urgent"])
    assert [listener.believed for listener in listeners] == [red, red]
    assert red - {GIVEN_UP} == hall.standing - {GIVEN_UP} - {f"{name} is unwell" for name in hall.dead}
    assert faults_in(finding.msg for finding in check_judging() if finding.level >= 30) == red

    health, overview = operator.get("/admin/live/"), operator.get("/admin/contest/school/")
    assert_shown(red, texts(health, ".az-red"))
    lines = texts(overview, ".az-task:has(> .az-bad)")
    assert_shown(red, lines)


def assert_shown(red, lines):
    shown = faults_in(lines)
    more = [int(number) for line in lines for number in re.findall(r"And (\d+) more", line)]
    assert shown <= red
    assert shown == red or len(red - shown) in more


@pytest.mark.exhaustive
@pytest.mark.parametrize(("seed", "size"), [(5, 30), (1, 2), (2, 1), (3, 3), (4, 12), (6, 2)])
def test_each_receiver_ends_up_knowing_exactly_the_red_faults(lesson, clock, listeners, operator, *, seed, size):
    chance = random.Random(seed)
    hall = FaultyRunners(lesson, clock, chance, size)
    steps = [hall.fill_disks, hall.mend_disks, hall.switch_off, hall.switch_on, hall.give_a_job_up, hall.judge_again, hall.let_it_age]

    for _ in range(6):
        for step in chance.choices(steps, k=4):
            step()
            for listener in listeners:
                listener.receiver.status = chance.choice([200, 200, 500])
            for _ in range(chance.randint(0, 2)):
                cron(hall, listeners, is_killed=chance.random() < 0.3)
        check_when_quiet(hall, listeners, operator)


@pytest.mark.exhaustive
def test_a_fault_that_comes_back_is_told_again(lesson, clock, listeners, operator):
    hall = FaultyRunners(lesson, clock, random.Random(1), 1)

    for step, believed in [(hall.give_a_job_up, {GIVEN_UP}), (hall.let_it_age, set()), (hall.give_a_job_up, {GIVEN_UP})]:
        step()
        for _ in range(2):
            cron(hall, listeners)
        assert listeners[0].believed == believed
    check_when_quiet(hall, listeners, operator)
    assert Job.objects.filter(state="failed").count() == 2


@pytest.mark.exhaustive
def test_an_unwell_runner_that_dies_is_not_called_mended(lesson, clock, listeners):
    hall = FaultyRunners(lesson, clock, random.Random(1), 2)
    describe(hall.runners["lab-01"], fault=FULL)
    for _ in range(2):
        cron(hall, [])

    hall.dead.add("lab-01")
    for _ in range(4):
        cron(hall, [])

    assert listeners[0].receiver.messages[1:] == ["No longer an alert: lab-01 is unwell, and claims nothing. The runner no longer answers."]


MEASURED = {"server", "disk", "storage", "audit", "maintenance", "missing-files", "given-up", "late", "behind", "clock", "too-old"}
"""On a sound site, these faults are over whatever they were about. Any other ends unmended if its subject has vanished."""


def about_something_vanished(kind, *, red):
    if kind.name in ("behind", "too_few"):
        pools = frozenset([f"vanished-{kind.name}"])
        return Alert(kind, f"[{kind.name}].", "", red=red, scope=Scope(pools=pools), pools=pools)
    vanished = UUID(int=1)
    return Alert(kind, f"[{kind.name}].", "", vanished, red=red, scope=Scope(vanished))


@pytest.mark.exhaustive
def test_every_declared_kind_is_told_and_only_its_proof_resolves_it(clock, receiver, monkeypatch):
    chance = random.Random(1)
    sources = [*SOURCES, *ALERTS]
    kinds = sorted(declared_kinds().keys() - {UNCHECKED.name})
    assert sorted(kind.name for source in sources for kind in source.kinds) == kinds
    # That alert is not stored, because the database may not take it. Other tests follow its messages.
    kinds.remove("database")
    is_red, failing, believed, resolved = {}, set(), set(), set()

    def find(source):
        assert source.name not in failing
        return [about_something_vanished(kind, red=is_red[kind.name]) for kind in source.kinds if kind.name in is_red]

    def listen(times, status=200):
        receiver.status = status
        for _ in range(times):
            clock.forward(minutes=1)
            watch()
        heard = "\n".join(receiver.messages).replace("keeps up again", "[behind]")
        for line in heard.splitlines():
            named = set(re.findall(r"(?:\[|cannot check )([^\],]+)", line.partition(".")[0]))
            believed.update(named)
            if line.startswith(("Resolved", "No longer")):
                believed.difference_update(named)
            if line.startswith("Resolved"):
                assert not named & {*is_red, *failing}, line
                resolved.update(named)
        receiver.messages.clear()

    for source in sources:
        monkeypatch.setattr(source, "find", lambda _, source=source: find(source))
    for _ in range(6):
        is_red = {kind: chance.random() < 0.7 for kind in chance.sample(kinds, len(kinds) // 2)}
        listen(2, status=chance.choice([200, 500]))
        failing = {source.name for source in chance.sample(sources, 4)}
        listen(2)
        # While the waiting work cannot be checked, a note about a silent runner is red.
        reddened = {"silent"} & set(is_red) if "waiting work" in failing else set()
        due = {kind for kind, red in is_red.items() if red} | failing | reddened
        # Maintenance hides some faults, so their end is told only after it.
        hidden = {name for name, kind in declared_kinds().items() if kind.hidden_by_maintenance and "maintenance" in is_red}
        assert due <= believed <= due | hidden
        failing = set()

    is_red = dict.fromkeys(kinds, True)
    listen(2)
    assert believed == set(kinds)
    is_red = {}
    listen(1)
    assert (believed, resolved & set(kinds)) == (set(), MEASURED)
