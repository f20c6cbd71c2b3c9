"""Operators' actions on many submissions, jobs or teams: their processor time and their statements."""

import time
from collections.abc import Callable, Iterator

from django.db import connection
from django.test.utils import CaptureQueriesContext

from contests.accounts import admission
from contests.features.contest_api.admin import package
from contests.models import Activity
from contests.pools.priority import prioritise_contest
from contests.pools.routing import assign
from contests.submissions.erase import reset_rehearsal
from judging import queue, rejudging
from judging.models import Submission
from judging.rules.states import Priority
from judging.transactions import one_transaction
from tests import factories
from tests.benchmarks.idle_sites import seconds_of_tree
from tests.benchmarks.measure import Figure, Spread
from tests.benchmarks.size import FULL, SMALL, Size
from tests.benchmarks.typing_class import postmaster

OPERATOR = "user:1"
TEAMS, TRIES = 60, 5


class TrialRun:
    """A running trial run whose teams have judged submissions, each with a source of its own."""

    def __init__(self, name: str, *, teams: int, tries: int) -> None:
        self.contest: Activity = factories.ActivityFactory(slug=name, demo=True)
        problem = factories.ProblemFactory(organization=self.contest.organization_id)
        version = factories.ProblemVersionFactory(problem=problem, package=factories.package())
        lane = assign(factories.RoundFactory(activity=self.contest), problem, slug="A").lane
        self._work = factories.Work(problem, version, lane)
        self._teams = factories.ParticipantFactory.create_batch(teams, activity=self.contest)
        runner = factories.box()
        for number in range(teams * tries):
            self._submit(number)
            job = factories.claimed(runner).row
            queue.report(job.id, queue.Report(verdict="Accepted"), token=job.token, runner=runner.id)

    def _submit(self, number: int) -> None:
        source = factories.stored_file(f"print({number})  # {self.contest.slug}".encode())
        factories.submission(self._work, source=source, author=self._teams[number % len(self._teams)].id)

    def actions(self) -> Iterator[tuple[str, Callable[[], object]]]:
        """Yield each action by its name, after preparing it. Each must run before the next."""
        contest, count = self.contest, len(self._teams)
        yield "Export a contest package", self._export

        judged = Submission.objects.filter(lane=self._work.lane).values_list("id", flat=True)
        rejudging.begin(list(judged), by=OPERATOR, wanted=rejudging.Wanted("New tests"))
        yield "Open the attempts of a rejudging of everything", lambda: queue.work_off(most=len(judged))

        # This closes the rejudging.
        queue.work_off()
        for number in range(count):
            self._submit(-1 - number)
        yield (
            "Change the priority of one waiting job for each team",
            lambda: prioritise_contest(contest, Priority.URGENT, by=OPERATOR, reason="A final"),
        )

        for account in factories.UserFactory.create_batch(count):
            contest.join_requests.create(user=account, name=account.username)
        yield "Let in as many teams again", self._admit

        yield "Delete all submissions", lambda: reset_rehearsal(contest.id, by=OPERATOR, reason="Over")

    def _export(self) -> int:
        members = package.members(str(self.contest.id))
        return sum(len(chunk) for _, chunks in members for chunk in chunks)

    def _admit(self) -> None:
        with one_transaction():
            applicants = admission.applicants_of(self.contest)
            admission.decide(self.contest, admitted={one.id for one in applicants})


def statements_of(act: Callable[[], object]) -> int:
    with CaptureQueriesContext(connection) as statements:
        act()
    return len(statements)


def actions(address: str, size: Size) -> Iterator[Figure]:
    """PostgreSQL must run on this machine, and have no other work."""
    database = postmaster(address)
    sizes = {SMALL.name: [TEAMS // 10], FULL.name: [TEAMS, TEAMS * 10]}.get(size.name, [TEAMS])
    for teams in sizes:
        for name, act in TrialRun(f"of-{teams}", teams=teams, tries=TRIES).actions():
            before = time.process_time() + seconds_of_tree(database)
            count = statements_of(act)
            seconds = time.process_time() + seconds_of_tree(database) - before
            case, note = f"{teams} teams: {name}", f"{count} statements"
            yield Figure("actions", case, "s", Spread.of([seconds]), None, seconds, note=note)
