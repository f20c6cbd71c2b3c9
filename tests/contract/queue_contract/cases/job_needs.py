"""The third part: what a job needs of a runner, what both sides read of a wait, turns between teams, and runs."""

# ruff: noqa: PLR0917 - fixtures and parameters are asked for by name, and may be many
from __future__ import annotations

from typing import Any

import pytest

from queue_contract.cases.base import Case, broken, claimed, refused, report, states
from queue_contract.interface import CONTEST, Id
from queue_contract.needs import GENERATING_TYPE, RUN_TYPE, RUN_WAIT, Cause, NeedsClient, NeedsStore, Wait

ALL_TYPES = ("standard-io@1", RUN_TYPE, GENERATING_TYPE)
FEATURE = "limit-factors"


class NeedsCase(Case):
    """`box` is a runner that answers, takes every type of work, and asks for a time limit."""

    @pytest.fixture
    def box(self, store: NeedsStore, queue: NeedsClient) -> Id:
        return connected(store, queue, types=ALL_TYPES, languages=("cpp",), features=(FEATURE,))

    @pytest.fixture
    def ada(self, store: NeedsStore) -> Id:
        return store.unknown()

    @pytest.fixture
    def bob(self, store: NeedsStore) -> Id:
        return store.unknown()


def connected(store: NeedsStore, queue: NeedsClient, **declared: Any) -> Id:
    """Return a new runner that has just been seen."""
    runner = store.runner(**declared)
    queue.heartbeat(runner)
    return runner


def judge_all(queue: NeedsClient, runner: Id) -> list[Id]:
    """Let a runner judge all that it gets, and return the submissions in that order."""
    judged = []
    while delivery := queue.claim(runner):
        report(queue, delivery)
        judged.append(delivery.submission)
    return judged


def assert_both_read(queue: NeedsClient, job: Id, cause: Cause) -> None:
    assert queue.told_to_team(job) == Wait(cause=cause)
    assert queue.told_to_operator(job) == cause


class Fitting(NeedsCase):
    """A runner gets a job exactly if team and operator read no cause."""

    @pytest.mark.parametrize(
        ("version", "language", "runner", "cause"),
        [
            ({}, "java", {}, None),
            ({}, "", {"languages": ("cpp",)}, None),
            ({}, "java", {"languages": ("cpp", "java")}, None),
            ({}, "java", {"languages": ("cpp",)}, "no language"),
            ({}, "unheard-of", {"languages": ("cpp",)}, None),
            ({"tests": False}, "", {}, "no tests"),
            ({"tests": False}, "", {"features": (FEATURE,)}, "no tests"),
            ({"time_limit": False}, "", {"features": (FEATURE,)}, "no time limit"),
            ({"time_limit": False}, "", {}, None),
            ({"features": (FEATURE,)}, "", {"features": (FEATURE, "other")}, None),
            ({"features": (FEATURE, "other")}, "", {"features": (FEATURE,)}, "no feature"),
            ({"features": (FEATURE,)}, "", {}, None),
        ],
        ids=str,
    )
    def test_a_runner_must_have_what_the_job_needs(self, store, queue, lane, version, language, runner, cause):
        box = connected(store, queue, **runner)
        queue.publish(lane, **version)
        job = queue.submit(lane, language=language).job

        assert queue.told_to_team(job) == Wait(cause, place=None if cause else 1)
        assert queue.told_to_operator(job) == cause
        assert (queue.claim(box) is None) is (cause is not None)

    def test_a_language_is_known_once_an_approved_runner_declares_it(self, store, queue, lane, box):
        special = store.runner(languages=("unheard-of",), approved=False)
        first, second = (queue.submit(lane, language="unheard-of") for _ in range(2))
        assert claimed(queue, box).job == first.job
        queue.approve(special)

        assert queue.claim(box) is None
        assert claimed(queue, special).job == second.job

    def test_a_time_limit_of_the_lane_serves_every_version(self, queue, lane, box):
        queue.publish(lane, time_limit=False)
        job = queue.submit(lane).job
        queue.set_time_limit(lane)

        assert claimed(queue, box).job == job

    def test_a_job_that_a_runner_cannot_take_keeps_its_place_and_holds_up_no_other(self, store, queue, lane, box):
        java, cpp, later = (queue.submit(lane, language=language) for language in ("java", "cpp", "java"))

        assert judge_all(queue, box) == [cpp.submission]
        assert judge_all(queue, store.runner()) == [java.submission, later.submission]

    def test_a_runner_that_failed_does_not_wait_for_one_without_the_language(self, store, queue, lane, box):
        connected(store, queue, languages=("java",))
        job = queue.submit(lane, language="cpp").job
        broken(queue, claimed(queue, box))

        assert claimed(queue, box).job == job


class Explaining(NeedsCase):
    """The cause of a wait, and the place in line."""

    def test_a_place_counts_only_jobs_that_can_be_claimed(self, store, queue, lane, box):
        unready = store.lane()
        queue.publish(unready, tests=False)
        queue.submit(unready)
        queue.submit(lane, language="java")
        first, second = queue.submit(lane), queue.submit(lane)

        assert [queue.told_to_team(receipt.job) for receipt in (first, second)] == [Wait(place=1), Wait(place=2)]
        assert claimed(queue, box).job == first.job

    def test_a_try_behind_one_that_nobody_can_take_has_its_cause(self, queue, lane, box):
        queue.submit(lane, thread="ada", language="java")
        second = queue.submit(lane, thread="ada", language="cpp")

        assert_both_read(queue, second.job, "no language")

    def test_the_cause_follows_the_runners_and_the_switches(self, store, queue, lane):
        job = queue.submit(lane).job
        assert_both_read(queue, job, "no runner")
        box = store.runner()
        assert_both_read(queue, job, "runners away")
        queue.heartbeat(box)
        assert queue.told_to_team(job) == Wait(place=1)
        queue.pause_runner(box)
        assert_both_read(queue, job, "runners away")
        queue.pause(lane)
        assert_both_read(queue, job, "paused")
        queue.maintenance("draining")
        assert_both_read(queue, job, "maintenance")


class TakingTurns(NeedsCase):
    """A team that sends many submissions does not keep the others waiting."""

    def test_others_pass_between_the_submissions_of_one_team(self, queue, lane, box, ada, bob):
        many = [queue.submit(lane, author=ada, rivals=2).submission for _ in range(3)]
        one = queue.submit(lane, author=bob, rivals=2).submission

        assert judge_all(queue, box) == [many[0], one, *many[1:]]

    def test_no_more_pass_than_there_are_rivals(self, store, queue, lane, box, ada):
        second = [queue.submit(lane, author=ada, rivals=2).submission for _ in range(2)][1]
        for _ in range(4):
            queue.submit(lane, author=store.unknown(), rivals=2)

        assert 1 < judge_all(queue, box).index(second) <= 1 + 2

    def test_a_submission_that_was_carried_over_still_has_used_its_teams_turn(self, queue, lane, box, ada, bob):
        queue.publish(lane, time_limit=False)
        first = queue.submit(lane, author=ada, rivals=3)
        queue.publish(lane)
        queue.sweep()
        second = queue.submit(lane, author=ada, rivals=3)
        other = queue.submit(lane, author=bob, rivals=3)

        assert judge_all(queue, box) == [first.submission, other.submission, second.submission]


class Running(NeedsCase):
    """A team's runs."""

    def test_a_run_goes_after_submissions_and_before_rejudges(self, queue, lane, box, ada):
        old = queue.submit(lane).submission
        judge_all(queue, box)
        queue.rejudge(old)
        run = queue.start_run(lane, author=ada)
        new = queue.submit(lane)

        assert [queue.job(new.job).priority, queue.job(run.job).priority] == [CONTEST, CONTEST]
        assert judge_all(queue, box) == [new.submission, run.submission, old]

    def test_a_team_has_one_run_at_a_time(self, queue, lane, box, ada):
        queue.start_run(lane, author=ada)
        with refused("run.unfinished"):
            queue.start_run(lane, author=ada)
        judge_all(queue, box)

        assert not queue.start_run(lane, author=ada).existing

    def test_a_run_needs_its_type_and_its_language(self, store, queue, lane, box, ada):
        run = queue.start_run(lane, author=ada, language="java")

        assert_both_read(queue, run.job, "no language")
        assert queue.claim(box) is None
        assert queue.claim(store.runner(languages=("java",))) is None
        assert claimed(queue, store.runner(types=(RUN_TYPE,))).job == run.job

    def test_a_run_that_waits_too_long_is_cancelled(self, store, queue, lane, ada):
        run = queue.start_run(lane, author=ada).job
        store.forward(RUN_WAIT / 2)
        queue.sweep()
        assert states(queue, run) == ["queued"]
        store.forward(RUN_WAIT / 2 + 1)
        queue.sweep()

        assert states(queue, run) == ["cancelled"]
