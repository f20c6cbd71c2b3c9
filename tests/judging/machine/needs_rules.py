"""The machine's rules for the contract's third part: languages, versions, runs, generating, rejudgings and turns between teams."""

from __future__ import annotations

from typing import Any

from hypothesis import strategies as st
from hypothesis.stateful import rule

from queue_contract.interface import CONTEST, JURY, Delivery, Id
from queue_contract.model.needs import is_generating
from queue_contract.needs import LONGEST_PAUSE, RUN_TYPE
from tests.judging.machine.progress import ALL_TYPES, FEATURES, ask_both_sides, judge, queued_jobs
from tests.judging.machine.rules import STEPS, QueueMachine, pick

MOST_OPEN_THREADS = 10
"""With runs and generating, still fewer than a claim of ours looks."""
LANGUAGES = ["", "cpp", "cpp", "java", "python3", "cobol"]
VERSIONS: list[dict[str, Any]] = [
    *3 * [{}],
    *3 * [{"tests": False}],
    *3 * [{"time_limit": False}],
    {"tests": False, "time_limit": False},
    {"features": FEATURES[:1]},
    {"features": FEATURES},
]
WEIGHTS = {
    "send": 14,
    "publish": 9,
    "sweep": 9,
    "judge one": 9,
    "claim": 4,
    "hold": 3,
    "ask": 5,
    "start run": 3,
    "rejudge many": 4,
    "cancel waiting": 3,
    "follow generating": 4,
    "give way": 4,
    "set time limit": 1,
}
"""The steps of the first two parts come on top, with a third of the whole weight."""
ALL_STEPS = [step for step, weight in WEIGHTS.items() for _ in range(weight)] + STEPS


class NeedsMachine(QueueMachine):
    """The first two lanes get versions here, and no runner of the fleet can take everything."""

    fleet = (
        {"types": ALL_TYPES, "tags": ("finals", "default"), "languages": ("cpp", "python3"), "features": FEATURES[:1]},
        {"tags": ("finals",)},
        {"external": True},
        {"types": ("standard-io@1", RUN_TYPE), "languages": ("java", "cpp", "cobol"), "features": ()},
    )

    def __init__(self) -> None:
        super().__init__()
        self.rejudged: set[Id] = set()

    @rule(step=st.sampled_from(ALL_STEPS), which=st.integers(0, 999), other=st.integers(0, 999))
    def go_on(self, step: str, which: int, other: int) -> None:
        super().go_on(step, which, other)

    def problem(self, which: int) -> Id:
        return self.lanes[which % 3 // 2]

    def send(self, which: int, other: int) -> None:
        """A team submits to a contest that judges its tries side by side, or in order."""
        lane = self.problem(which)
        open_threads = {job.thread for job in self.twins.model.jobs.values() if job.open}
        in_order = other % 3 == 0 or len(open_threads) >= MOST_OPEN_THREADS
        thread = "ab"[self.lanes.index(lane)] if in_order else None
        sent = {"author": pick(self.authors, other // 3), "language": pick(LANGUAGES, which // 3), "rivals": pick([0, 2, 3], other // 6)}
        self.opened(self.twins.do("submit", lane, thread=thread, **sent))

    def publish(self, which: int, other: int) -> None:
        lane, version = self.problem(which), pick(VERSIONS, other)
        model = self.twins.model
        now = model.lanes[lane].newest
        if not (now.has_tests and now.has_time_limit) and which % 5 < 2:
            version = {}
        newest = [model.lanes[name].newest for name in self.lanes if name != lane]
        if any(not one.has_tests and one not in model.generatings for one in newest):
            # No rule says which of two generating jobs a sweep sends first.
            self.sweep(0, 0)
        self.twins.do("publish", lane, **version)
        if which % 4 == 0:
            self.send(which, other // len(VERSIONS))

    def set_time_limit(self, which: int, other: int) -> None:
        self.twins.do("set_time_limit", self.problem(which))

    def start_run(self, which: int, other: int) -> None:
        lane = self.problem(which)
        if self.twins.model.lanes[lane].newest.has_tests:  # otherwise the team has no button
            self.twins.do("start_run", lane, author=pick(self.authors, other), language=pick(LANGUAGES, other // 2))

    def rejudge_many(self, which: int, other: int) -> None:
        """Each submission is in one rejudging at most: the model does not know when another may have it again."""
        free = [receipt.submission for receipt in self.receipts if receipt.submission not in self.rejudged]
        if chosen := tuple(free[which % 2 :: 2]):
            self.rejudged.update(chosen)
            self.twins.do("rejudge_many", chosen, priority=pick([None, None, CONTEST, JURY], other))

    def cancel_waiting(self, which: int, other: int) -> None:
        waiting = queued_jobs(self.twins)
        carried = [job for job in waiting if self.twins.model.jobs[job].was_carried_over]
        if waiting:
            self.twins.do("cancel", pick(carried or waiting, which))

    def judge_one(self, which: int, other: int) -> None:
        delivery = self.twins.do("claim", pick([*self.runners, *2 * self.runners[:1]], which))
        if isinstance(delivery, Delivery):
            self.deliveries.append(delivery)
            judge(self.twins, delivery)

    def follow_generating(self, which: int, other: int) -> None:
        for lane in self.lanes[:2]:
            self.twins.do("generating", lane)
            if not self.twins.model.lanes[lane].newest.has_tests:
                self.twins.do("store_tests" if other % 3 else "generate_again", lane)

    def give_way(self, which: int, other: int) -> None:
        """Few held jobs are long work by chance, so an operator often gives one the lowest class first."""
        if not self.live():
            self.claim(-1, 0)
        if not self.deliveries:
            return
        delivery = pick(self.live() or self.deliveries, which)
        held = self.twins.model.jobs.get(delivery.job)
        if held and not is_generating(held) and other % 3:
            self.prioritise(delivery.job, JURY)
        paused = pick([0, LONGEST_PAUSE], other)
        answer = self.twins.do("give_way", delivery.job, delivery.token, delivery.runner, paused_seconds=paused)
        if isinstance(answer, Delivery):
            self.deliveries.append(answer)

    def ask(self, which: int, other: int) -> None:
        if other % 3:
            self.all_answer()
        if waiting := queued_jobs(self.twins):
            ask_both_sides(self.twins, pick(waiting, which))
