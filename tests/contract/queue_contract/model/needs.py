"""The store of the third part: what a job needs of a runner, its place in the queue, and the class that it lends."""

from __future__ import annotations

from dataclasses import dataclass

from queue_contract.interface import JURY, Id
from queue_contract.model.store import Store
from queue_contract.model.things import Entry, Lane, Runner, Sent, Thread, Version
from queue_contract.needs import GENERATING_TYPE, LANGUAGES, Cause


@dataclass(eq=False)
class Generating:
    """The generating of one version's tests. `job` is the latest try, and `own_priority` its class while no job waits for it."""

    lane: Id
    job: Entry
    state: str = "running"
    own_priority: int = JURY


@dataclass(eq=False)
class Rejudging:
    """The submissions whose attempts are still to be opened."""

    priority: int
    left: list[str]


class StoreWithNeeds(Store):
    """Everything that is stored, with versions, runs and generating."""

    def __init__(self) -> None:
        super().__init__()
        self.last_place = 0
        self.generatings: dict[Version, Generating] = {}
        self.rejudgings: list[Rejudging] = []
        self.run_lanes: dict[Id, Id] = {}
        self.last_runs: dict[Id, Sent] = {}

    def runner(self, *, languages=None, features=None, **how) -> Id:
        runner = super().runner(**how)
        self.runners[runner].languages = languages
        self.runners[runner].features = features
        return runner

    def lane_beside(self, lane: Lane, problem_type: str) -> Id:
        """Return a new lane for other work on the same problem."""
        name = self.lane(problem_type=problem_type, pools=lane.pools, priority=JURY, cap=lane.cap, timeout=lane.timeout)
        self.lanes[name].versions = lane.versions
        return name

    def can_judge(self, runner: Runner, job: Entry) -> bool:
        return super().can_judge(runner, job) and self.lacks(runner, job) is None

    def lacks(self, runner: Runner, job: Entry) -> Cause | None:
        """Return what keeps a runner of the job's type and pool from judging it."""
        if is_generating(job):
            return None
        language = self.submissions[job.submission].language
        if runner.languages is not None and language not in runner.languages and self.is_known(language):
            return "no language"
        return _lacks_for_version(runner, job)

    def is_known(self, language: str) -> bool:
        approved = [runner for runner in self.runners.values() if runner.standing == "approved"]
        return language in LANGUAGES or any(language in (runner.languages or ()) for runner in approved)

    def open(self, submission: str, *, urgent: bool, priority: int | None = None, instead_of: Entry | None = None) -> str:
        """Open a job. One that is carried over takes the place of the job that it stands `instead_of`."""
        job = self.jobs[super().open(submission, urgent=urgent, priority=priority)]
        if instead_of:
            job.place = instead_of.place
            job.was_carried_over = True
        else:
            job.place = self._next_place(job)
        self._lend_in_thread(job)
        return job.id

    def stop_at_limit(self, job: Entry) -> None:
        """Return long work to the queue if its runner has taken another job during its first lease."""
        lease = job.lease
        assert lease is not None
        is_long = job.priority == JURY or is_generating(job)
        last_claim = max(other.last_claims.get(lease.runner, 0) for other in self.jobs.values())
        if is_long and job.deliveries == 1 and last_claim > lease.claimed:
            job.come_back("it gave way, and so ran out of time")
            self.give_way(job)
        else:
            super().stop_at_limit(job)

    def _next_place(self, job: Entry) -> int:
        """The next number, unless an earlier submission of the author waits. Never before an open job of the thread."""
        sent = self.submissions[job.submission]
        earlier = [other.place for other in self.jobs.values() if other is not job and self._waits_first_of(other, sent.author)]
        if job.attempt == 1 and sent.rivals and earlier:
            place = max(max(earlier) + sent.rivals, self.last_place)
        else:
            place = self.last_place = self.last_place + 1
        if job.attempt == 1 and sent.rivals and sent.author is not None:
            place = self._behind_passed(job, place)
        return max([place, *(other.place + 1 for other in _other_open_jobs(job.thread, job))])

    def _behind_passed(self, job: Entry, place: int) -> int:
        """Move a place behind the next round of the older jobs that the author's last submission has passed."""
        sent = self.submissions[job.submission]
        firsts = [other for other in self.jobs.values() if other.attempt == 1 and other is not job]
        own = [other for other in firsts if self.submissions[other.submission].author == sent.author]
        if not own:
            return place
        last, order = own[-1], list(self.submissions)
        older = order[: order.index(last.submission)]
        heads = [self.head(thread) for thread in self.threads.values() if thread.lane.pools & last.thread.lane.pools]
        places = [head.place for head in heads if head and head.priority == last.priority and head.submission in older]
        passed = [other for other in places if other > max(last.place, place - sent.rivals)]
        return max([place, *(other + 1 for other in passed if other < min(passed) + sent.rivals)])

    def _waits_first_of(self, job: Entry, author: Id | None) -> bool:
        """Return True if the job waits in the place that a submission of this author got when it was sent."""
        sent = self.submissions[job.submission]
        if author is None or sent.author != author or job.state != "queued":
            return False
        first = sent.jobs[0]
        return first.attempt == 1 and first.state in {"queued", "superseded"} and first.place == job.place

    def _lend_in_thread(self, job: Entry) -> None:
        for other in _other_open_jobs(job.thread, job):
            if other.turn_in_thread < job.turn_in_thread:
                other.priority = min(other.priority, job.priority)


def is_generating(job: Entry) -> bool:
    return job.thread.lane.problem_type == GENERATING_TYPE


def _other_open_jobs(thread: Thread, job: Entry) -> list[Entry]:
    return [other for other in thread.jobs if other.open and other is not job]


def _lacks_for_version(runner: Runner, job: Entry) -> Cause | None:
    if not job.version.has_tests:
        return "no tests"
    if runner.features is None:
        return None
    if not job.version.has_time_limit and not job.thread.lane.has_time_limit:
        return "no time limit"
    if not set(job.version.features) <= set(runner.features):
        return "no feature"
    return None
