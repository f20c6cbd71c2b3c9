"""Contests that share runners, with short forms for sending their jobs."""

from dataclasses import dataclass
from uuid import UUID

from contests.features.runs.start import _lane_for
from contests.models import Assignment
from contests.pools.routing import assign
from judging import queue
from judging.models import Lane
from judging.queue import NewSubmission, Receipt
from judging.transactions import one_transaction
from runners.agent.running import RUN_TYPE
from tests import factories
from tests.support.jobs.queue import OPERATOR

MOST_RIVALS = 50


@dataclass(frozen=True)
class Event:
    """A contest with the default settings and one problem."""

    id: UUID
    problem: Assignment
    version: UUID

    @classmethod
    def numbered(cls, number: int, **fields) -> Event:
        """The numbers fix the order of the circle."""
        contest = factories.ActivityFactory(id=UUID(int=number), **fields)
        version = factories.ProblemVersionFactory()
        problem = assign(factories.RoundFactory(activity=contest), version.problem, slug="A")
        Lane.objects.filter(id=problem.lane_id).update(hold="")
        return cls(contest.id, problem, version.id)

    def submit(self, team: int) -> Receipt:
        author = UUID(int=self.id.int << 32 | team)
        lane = self.problem.lane_id
        new = NewSubmission(lane, self.version, files=(), author=author, rivals=MOST_RIVALS)
        return queue.submit(new, actor=OPERATOR)

    def run(self) -> Receipt:
        """Queue a run as `start_run` does, but without a team and its limits."""
        with one_transaction():
            lane = _lane_for(self.problem)
        return queue.submit(NewSubmission(lane, self.version, files=()), actor=OPERATOR)


def numbered_runner(number: int, **fields) -> UUID:
    """Return a runner for submissions and runs. Its number fixes where it starts in a circle."""
    types = [factories.STANDARD_IO, RUN_TYPE]
    runner = factories.RunnerFactory(id=UUID(int=number), problem_types=types, turns={}, **fields)
    queue.approve(runner.id)
    return runner.id
