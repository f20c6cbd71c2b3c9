"""Check that work ends, from whatever state an example has reached.

That model and database agree does not show this: both could let a job wait for ever. So the operator removes the causes, one
fitting runner comes, and new work keeps arriving. Every job of that work's class or a higher one must end in so many claims.
"""

from __future__ import annotations

from collections.abc import Collection

from queue_contract.interface import CONTEST, Delivery, Id
from queue_contract.model.needs import is_generating
from queue_contract.model.things import Thread
from queue_contract.needs import GENERATED, GENERATING_TYPE, LANGUAGES, RUN_TYPE
from tests.judging.machine.twins import Twins

ALL_TYPES = ("standard-io@1", RUN_TYPE, GENERATING_TYPE)
FEATURES = ("limit-factors", "java-starter")
ABLE = {"types": ALL_TYPES, "tags": ("default", "finals"), "languages": (*LANGUAGES, "cobol"), "features": FEATURES}
PAST_EVERY_LEASE = 61 * 60


def queued_jobs(twins: Twins) -> list[Id]:
    return [job.id for job in twins.model.jobs.values() if job.state == "queued"]


def ask_both_sides(twins: Twins, job: Id) -> None:
    """Team and operator read the same cause, and the team reads a place only without one."""
    team = twins.do("told_to_team", job)
    assert team.cause == twins.do("told_to_operator", job)
    assert (team.cause is None) is (team.place is not None)


def judge(twins: Twins, delivery: Delivery) -> None:
    verdict = GENERATED if is_generating(twins.model.jobs[delivery.job]) else "Accepted"
    twins.do("report", delivery.job, delivery.token, delivery.runner, verdict=verdict)


class Progress:
    """One check. `reordered` are the threads in which an operator has changed a class, which may hold back the jobs behind it."""

    def __init__(self, twins: Twins, lanes: list[Id], *, reordered: Collection[Thread]) -> None:
        self.twins = twins
        self.model = twins.model
        self.lanes = lanes
        self.reordered = reordered

    def check(self, *, level: int, by_runs: bool, by_new_version: bool) -> None:
        """Flood the queue with submissions of the class `level`, or with runs."""
        self.remove_causes(by_new_version=by_new_version)
        watched = self.waiting_submissions(level)
        if not watched:
            return
        runner = self.twins.make("runner", **ABLE)
        forwarder = self.twins.make("runner", external=True, **ABLE)
        flooded = self.twins.make("lane", priority=level, event=3)
        rival: Id = None
        bound = self.most_claims()
        for _ in range(bound):
            if rival is None or not self.model.jobs[rival].open:
                rival = self.arrive(flooded, by_runs=by_runs and level == CONTEST)
            self.work(runner)
            if any(job.open and job.thread.lane.external for job in self.model.jobs.values()):
                self.work(forwarder)
            watched &= self.waiting_submissions()
            if not watched:
                self.twins.compare()
                return
        raise AssertionError(f"{sorted(map(str, watched))} still wait after {bound} claims of a runner that fits")

    def remove_causes(self, *, by_new_version: bool) -> None:
        """Do what the operator's pages advise. A problem that has a time limit needs nothing."""
        self.twins.forward(PAST_EVERY_LEASE)
        self.twins.do("external_judging", on=True)
        for name in self.lanes:
            lane = self.model.lanes[name]
            if lane.paused:
                self.twins.do("resume", name)
            # A job that an outside judge has is never carried over, so only the lane's own limit can help it.
            handed_over = [job for job in self.model.jobs.values() if job.thread.lane is lane and job.open and job.admitted]
            if handed_over or not (lane.newest.has_time_limit or (by_new_version and lane.newest.has_tests)):
                self.twins.do("set_time_limit", name)
            elif not lane.newest.has_time_limit:
                self.twins.do("publish", name)
        self.upkeep()

    def upkeep(self) -> None:
        """Sweep, and follow up generating that has ended."""
        self.twins.do("sweep")
        verbs = {"generated": "store_tests", "failed": "generate_again"}
        states = {name: self.model.generatings.get(self.model.lanes[name].newest) for name in self.lanes}
        due = {name: verbs[generating.state] for name, generating in states.items() if generating and generating.state in verbs}
        for name, verb in due.items():
            self.twins.do(verb, name)
        if due:
            self.twins.do("sweep")

    def waiting_submissions(self, level: int | None = None) -> set[Id]:
        """Return those that wait for a verdict, or to be opened by a rejudging; with a `level`, only of that class or a higher."""
        classes = [(job.submission, job.priority) for job in self.model.jobs.values() if job.open and not is_generating(job)]
        for rejudging in self.model.rejudgings:
            classes += [(submission, rejudging.priority) for submission in rejudging.left]
        if level is None:
            return {submission for submission, _ in classes}
        lower = {submission for submission, priority in classes if priority > level}
        higher = {submission for submission, _ in classes} - lower
        return {submission for submission in higher if self.model.submissions[submission].thread not in self.reordered}

    def most_claims(self) -> int:
        """Count each job that is or will be opened, one arrival before it, and the arrivals that turns between teams let pass."""
        jobs = [job for job in self.model.jobs.values() if job.open]
        unopened = sum(len(rejudging.left) for rejudging in self.model.rejudgings)
        let_pass = max([0, *(job.place - self.model.last_place for job in jobs)])
        return 2 * (len(jobs) + unopened) + let_pass

    def arrive(self, lane: Id, *, by_runs: bool) -> Id:
        team = self.twins.make("unknown")
        receipt = self.twins.do("start_run", lane, author=team) if by_runs else self.twins.do("submit", lane, author=team, rivals=3)
        return receipt.job

    def work(self, runner: Id) -> None:
        if delivery := self.twins.do("claim", runner):
            judge(self.twins, delivery)
            # A server sweeps every few seconds. That matters after generating, and for a later attempt that is to be carried over.
            attempts = self.model.submissions[delivery.submission].jobs
            if is_generating(self.model.jobs[delivery.job]) or any(job.open for job in attempts):
                self.upkeep()
