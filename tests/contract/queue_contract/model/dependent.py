"""The verbs of the third part, and what a sweep does for jobs that wait for another job or version."""

from __future__ import annotations

from dataclasses import replace

from queue_contract.interface import CONTEST, JURY, REJUDGE, Delivery, Id, Receipt, Swept
from queue_contract.model.causes import cause_of, place_of
from queue_contract.model.channel import Channel
from queue_contract.model.holders import DEFAULT_LEASE
from queue_contract.model.needs import Generating, Rejudging, StoreWithNeeds, is_generating
from queue_contract.model.operators import Operators
from queue_contract.model.things import Entry, Lane, Version, refuse
from queue_contract.needs import GENERATED, GENERATING_TYPE, LONGEST_PAUSE, RUN_TYPE, RUN_WAIT, Cause, Wait


class ClientWithNeeds(Channel, Operators):
    """Every verb of all three parts."""

    store: StoreWithNeeds

    def start_run(self, lane, *, author, language="") -> Receipt:
        store = self.store
        with store.lock:
            if author in store.last_runs and any(job.open for job in store.last_runs[author].jobs):
                refuse("run.unfinished")
            judged_in = store.lanes[lane]
            if lane not in store.run_lanes:
                store.run_lanes[lane] = store.lane_beside(judged_in, RUN_TYPE)
            runs = store.lanes[store.run_lanes[lane]]
            runs.pools = judged_in.pools
            runs.has_time_limit = judged_in.has_time_limit
            runs.priority = judged_in.priority
            runs.event = judged_in.event
            receipt = self.submit(store.run_lanes[lane], thread=f"runs of {author} in {lane}", language=language)
            store.last_runs[author] = store.submissions[receipt.submission]
            return receipt

    def give_way(self, job, token, runner, *, paused_seconds=0) -> Delivery | None:
        store = self.store
        with store.lock:
            held = store.jobs.get(job)
            if held is None or held.lease is None or (held.lease.token, held.lease.runner) != (token, runner):
                return None
            if held.priority != JURY and not is_generating(held):
                return None
            is_half_over = store.clock - held.lease.since >= held.thread.lane.timeout / 2
            if held.lease.channel and (held.deliveries > 1 or is_half_over):
                return None
            takes_turns = held.priority != JURY and paused_seconds < LONGEST_PAUSE
            last_class = max(held.priority, CONTEST) if takes_turns else held.priority - 1
            long_jobs = [other for other in self._queued() if is_generating(other)]
            return self._claim(runner, DEFAULT_LEASE, last_class=last_class, passed_over=long_jobs)

    def publish(self, lane, *, tests=True, time_limit=True, features=()) -> int:
        versions = self.store.lanes[lane].versions
        versions.append(Version(len(versions) + 1, tests, time_limit, features))
        return len(versions)

    def set_time_limit(self, lane) -> None:
        self.store.lanes[lane].has_time_limit = True

    def prioritise(self, job, priority) -> None:
        with self.store.lock:
            before = self._open_job(job).priority
            super().prioritise(job, priority)
            for generating in self.store.generatings.values():
                if generating.job.id == job and priority != before:
                    generating.own_priority = priority

    def rejudge_many(self, submissions, *, priority=None) -> None:
        self.store.rejudgings.append(Rejudging(REJUDGE if priority is None else priority, list(submissions)))

    def generating(self, lane) -> Id | None:
        generating = self._generating(lane)
        return generating.job.id if generating else None

    def generate_again(self, lane) -> None:
        with self.store.lock:
            generating = self._generating(lane)
            if generating is None or generating.state != "failed":
                refuse("generating.notFailed")
            self._send_generating(self.store.lanes[lane].newest, generating.lane)

    def store_tests(self, lane) -> bool:
        with self.store.lock:
            generating = self._generating(lane)
            if generating is None or generating.state != "generated":
                return False
            problem = self.store.lanes[lane]
            problem.versions.append(replace(problem.newest, number=problem.newest.number + 1, has_tests=True))
            self._carry_over()
            return True

    def version(self, job) -> int:
        return (self.store.jobs.get(job) or refuse("not_found")).version.number

    def told_to_team(self, job) -> Wait:
        with self.store.lock:
            if cause := self.told_to_operator(job):
                return Wait(cause=cause)
            return Wait(place=place_of(self.store, self.store.jobs[job]))

    def told_to_operator(self, job) -> Cause | None:
        with self.store.lock:
            return cause_of(self.store, self.store.jobs[job])

    def sweep(self) -> Swept:
        with self.store.lock:
            swept = super().sweep()
            self._open_rejudgings()
            self._cancel_runs()
            self._follow_generating()
            self._carry_over()
            self._lend_to_generating()
            return swept

    def _generating(self, lane: Id) -> Generating | None:
        return self.store.generatings.get(self.store.lanes[lane].newest)

    def _queued(self) -> list[Entry]:
        return sorted((job for job in self.store.jobs.values() if job.state == "queued"), key=lambda job: job.place)

    def _open_rejudgings(self) -> None:
        """A submission that is withdrawn, or waits anyway, is skipped. What waits gets the newest version."""
        for rejudging in self.store.rejudgings:
            for submission in list(rejudging.left):
                sent = self.store.submissions[submission]
                if not sent.thread.lane.newest.has_tests:
                    continue
                rejudging.left.remove(submission)
                if sent.deleted:
                    continue
                waiting = [job for job in self._queued() if job.submission == submission and not job.admitted]
                if not waiting:
                    self.store.open(submission, urgent=False, priority=rejudging.priority)
                elif waiting[-1].version is not sent.thread.lane.newest or waiting[-1] is not sent.jobs[-1]:
                    first = waiting[0]
                    self.store.open(submission, urgent=first.urgent, priority=first.priority, instead_of=first)

    def _follow_generating(self) -> None:
        store = self.store
        for version, generating in store.generatings.items():
            if generating.state == "running" and version is not store.lanes[generating.lane].newest:
                generating.state = "cancelled"
                if generating.job.open and generating.job.outcome is None:
                    generating.job.end("cancelled", "no contest waits for these tests")
        for lane in list(store.lanes.values()):
            if lane.problem_type not in {RUN_TYPE, GENERATING_TYPE} and not lane.newest.has_tests:
                self._follow(lane)

    def _follow(self, lane: Lane) -> None:
        generating = self.store.generatings.get(lane.newest)
        if generating is None:
            self._send_generating(lane.newest, self.store.lane_beside(lane, GENERATING_TYPE))
            return
        self.store.lanes[generating.lane].pools = lane.pools
        if generating.state == "running" and not generating.job.open:
            generating.state = "generated" if self.job(generating.job.id).verdict == GENERATED else "failed"

    def _send_generating(self, version: Version, lane: Id) -> None:
        self.store.generatings[version] = Generating(lane, self.store.jobs[self.submit(lane).job])

    def _carry_over(self) -> None:
        waiting = [job for job in self._queued() if not job.admitted and not is_generating(job)]
        for job in [*filter(_has_tests_now, waiting), *filter(_has_limit_now, waiting)]:
            attempts = [other for other in waiting if other.submission == job.submission and other.state == "queued"]
            earlier = [other for other in attempts if other.place < job.place]
            if job in attempts and not any(other.turn_in_thread < job.turn_in_thread for other in earlier):
                first = attempts[0]
                self.store.open(job.submission, urgent=first.urgent, priority=first.priority, instead_of=first)

    def _lend_to_generating(self) -> None:
        for version, generating in self.store.generatings.items():
            if generating.job.open:
                generating.job.priority = min([generating.own_priority, *self._classes_waiting_for(version)])

    def _classes_waiting_for(self, version: Version) -> list[int]:
        without_tests = [job for job in self._queued() if not job.version.has_tests and not is_generating(job)]
        classes = [job.priority for job in without_tests if job.thread.lane.newest is version]
        for rejudging in self.store.rejudgings:
            unopened = [self.store.submissions[name] for name in rejudging.left]
            classes += [rejudging.priority for sent in unopened if sent.thread.lane.newest is version]
        return classes

    def _cancel_runs(self) -> None:
        store = self.store
        for lane, runs in store.run_lanes.items():
            for job in self._queued():
                is_over = store.lanes[lane].paused or store.clock - job.opened_at >= RUN_WAIT
                if job.thread.lane is store.lanes[runs] and is_over:
                    job.end("cancelled", "no runner took the run in time")


def _has_tests_now(job: Entry) -> bool:
    return not job.version.has_tests and job.thread.lane.newest.has_tests


def _has_limit_now(job: Entry) -> bool:
    lane = job.thread.lane
    return not job.version.has_time_limit and not lane.has_time_limit and lane.newest.has_time_limit
