"""The third part: events take turns at the runners, and their runs share one turn.

A store chooses the order of its circle, and where a new runner starts. No case depends on that.
"""

from __future__ import annotations

from collections import Counter

from queue_contract.cases.base import claimed, report
from queue_contract.cases.job_needs import NeedsCase, judge_all
from queue_contract.interface import CONTEST, PRACTICE, Id
from queue_contract.needs import RUN_TYPE, NeedsClient


def send(queue: NeedsClient, lane: Id, count: int) -> list[Id]:
    return [queue.submit(lane).submission for _ in range(count)]


def judge(queue: NeedsClient, runner: Id, count: int) -> list[Id]:
    """Judge this many jobs, and return their submissions."""
    submissions = []
    for _ in range(count):
        delivery = claimed(queue, runner)
        report(queue, delivery)
        submissions.append(delivery.submission)
    return submissions


class Sharing(NeedsCase):
    """Within a priority, the events that have waiting jobs take turns."""

    def test_each_round_has_the_next_job_of_each_event(self, store, queue, box):
        sent = [send(queue, store.lane(event=event), 3) for event in (1, 2, 3)]

        for expected in zip(*sent, strict=True):
            assert set(judge(queue, box, 3)) == set(expected)

    def test_the_lanes_of_an_event_share_its_turn_and_keep_their_order(self, store, queue, box):
        lanes = [store.lane(event=1), store.lane(event=1)]
        homework = [queue.submit(lane).submission for lane in 2 * lanes]
        contest = send(queue, store.lane(event=2), 4)

        for expected in zip(homework, contest, strict=True):
            assert set(judge(queue, box, 2)) == set(expected)

    def test_lanes_without_an_event_count_as_one(self, store, queue, box):
        loose = [queue.submit(store.lane()).submission for _ in range(2)]
        contest = send(queue, store.lane(event=1), 2)

        assert set(judge(queue, box, 2)) == {loose[0], contest[0]}

    def test_an_idle_event_saves_up_no_turns(self, store, queue, box):
        homework = send(queue, store.lane(event=1), 5)
        assert judge(queue, box, 3) == homework[:3]
        contest = send(queue, store.lane(event=2), 2)

        assert judge_all(queue, box) == [contest[0], homework[3], contest[1], homework[4]]

    def test_a_priority_goes_before_the_turns(self, store, queue, box):
        practice = send(queue, store.lane(event=1, priority=PRACTICE), 1)
        contest = send(queue, store.lane(event=2), 2)

        assert judge_all(queue, box) == [*contest, *practice]

    def test_jobs_of_another_priority_cost_no_event_its_turn(self, store, queue, box):
        sent = [send(queue, store.lane(event=event, priority=PRACTICE), 2) for event in (1, 3)]
        contest = store.lane(event=2)
        judged = []
        for _ in range(2):
            queue.submit(contest)
            judged += judge(queue, box, 2)[1:]

        assert set(judged) == {sent[0][0], sent[1][0]}

    def test_a_runner_passes_the_events_that_have_nothing_for_it(self, store, queue):
        runner = store.runner(languages=("cpp",))
        mine = [send(queue, store.lane(event=event), 2) for event in (1, 4)]
        queue.submit(store.lane(event=2, pools=("finals",)))
        queue.submit(store.lane(event=3), language="java")

        for expected in zip(*mine, strict=True):
            assert set(judge(queue, runner, 2)) == set(expected)
        assert queue.claim(runner) is None

    def test_a_place_in_line_is_one_among_the_jobs_of_its_event(self, store, queue, box):
        send(queue, store.lane(event=1), 3)
        contest, practice = store.lane(event=2), store.lane(event=3, priority=PRACTICE)
        jobs = [queue.submit(lane).job for lane in (contest, contest, practice)]

        assert [queue.told_to_team(job).place for job in jobs] == [1, 2, 6]

    def test_a_run_waits_for_its_own_event_alone(self, store, queue, box, ada):
        homework = send(queue, store.lane(event=1), 6)
        exam = store.lane(event=2)
        run = queue.start_run(exam, author=ada)
        answers = send(queue, exam, 2)

        order = judge_all(queue, box)

        assert queue.job(run.job).priority == CONTEST
        assert order.index(answers[1]) < order.index(run.submission) < order.index(homework[3])

    def test_a_run_waits_for_no_submission_that_the_runner_cannot_take(self, store, queue, ada):
        runner = store.runner(types=("standard-io@1", RUN_TYPE), languages=("cpp",))
        send(queue, store.lane(event=1), 3)
        exam = store.lane(event=2)
        queue.submit(exam, language="java")
        run = queue.start_run(exam, author=ada, language="cpp")

        assert run.submission in judge(queue, runner, 2)

    def test_all_runs_share_one_turn_in_which_events_take_turns(self, store, queue, box):
        owners = {}
        for event in (1, 2):
            lane = store.lane(event=event)
            for _ in range(2):
                owners[queue.start_run(lane, author=store.unknown()).submission] = event
        owners |= dict.fromkeys(send(queue, store.lane(event=3), 4), 3)

        for _ in range(2):
            served = Counter(owners[submission] for submission in judge(queue, box, 4))
            assert served == {1: 1, 2: 1, 3: 2}
