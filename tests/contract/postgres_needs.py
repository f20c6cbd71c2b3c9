"""The third part of the contract over the store that Assize ships: versions, runs, generating, and what pages say of a wait."""

from __future__ import annotations

import json
from functools import cached_property
from uuid import UUID

from contests.features.runs.runnable import Runnable
from contests.features.runs.start import start_run
from contests.importing.generating import building, jobs
from contests.models import Assignment, Participant, Round
from contests.models.problems import GeneratorRun, GeneratorState
from judging import queue
from judging.capacity import waits
from judging.capacity.place_in_queue import waiting
from judging.capacity.why_waiting import Obstacle
from judging.files.problem_versions import add_version
from judging.models import Job as JobRow
from judging.models import Lane, ProblemVersion, StoredFile
from judging.rejudging.start import Wanted, begin
from judging.transactions import one_transaction
from queue_contract.interface import Delivery, Receipt
from queue_contract.needs import STANDSTILL, Cause, Wait
from runners import abilities
from runners.agent import PRODUCT, VERSION
from runners.agent.packages.fact_records import Limits, PackageFacts
from runners.agent.packages.features import TESTS_TO_GENERATE
from runners.models import Runner
from tests.contract.postgres import OPERATOR, WHY, handed, refusals
from tests.contract.postgres_channel import PostgresChannelClient, PostgresChannelStore
from tests.factories import ParticipantFactory, RoundFactory, stored_file

_CAUSES: dict[Obstacle | None, Cause] = {
    Obstacle.CLOSED: "maintenance",
    Obstacle.DRAINING: "maintenance",
    Obstacle.PAUSED: "paused",
    Obstacle.EXTERNAL_OFF: "external off",
    Obstacle.NO_TESTS: "no tests",
    Obstacle.NO_TYPE: "no runner",
    Obstacle.NO_FLAG: "no runner",
    Obstacle.NO_POOL: "no runner",
    Obstacle.NO_LIMIT: "no time limit",
    Obstacle.TOO_OLD: "no feature",
    Obstacle.NO_LANGUAGE: "no language",
    Obstacle.ALL_PAUSED: "runners away",
    Obstacle.POOL_PAUSED: "runners away",
    Obstacle.NONE_CONNECTED: "runners away",
}


class PostgresNeedsStore(PostgresChannelStore):
    """Lanes become problems of one contest, and authors its teams, when a verb first needs that."""

    def __init__(self, clock) -> None:
        super().__init__(clock)
        self._assignments: dict[UUID, Assignment] = {}
        self._teams: dict[UUID, Participant] = {}
        self.facts: dict[UUID, PackageFacts] = {}

    def new_client(self) -> PostgresNeedsClient:
        return PostgresNeedsClient(self)

    def runner(self, *, languages=None, features=None, **how) -> UUID:
        runner = super().runner(**how)
        if languages is None and features is None:
            return runner
        product = "other" if features is None else PRODUCT
        machine = json.dumps({"languages": languages, "features": features})
        declared = abilities.abilities(product, VERSION, machine)
        declared["features"] = abilities.features(product, machine)
        Runner.objects.filter(id=runner).update(product=product, version=VERSION, **declared)
        return runner

    @cached_property
    def package(self) -> StoredFile:
        """Return the package of every version. Nothing opens it, since each version comes with its facts."""
        return stored_file(b"?", name="package.zip")

    @cached_property
    def _round(self) -> Round:
        return RoundFactory()

    def assignment(self, lane: UUID) -> Assignment:
        if lane not in self._assignments:
            row = Lane.objects.get(id=lane)
            number = len(self._assignments) + 1
            own = {"slug": f"P{number}", "position": number}
            self._assignments[lane] = Assignment.objects.create(round=self._round, problem_id=row.problem_id, lane=row, **own)
        return self._assignments[lane]

    def team(self, author: UUID) -> Participant:
        if author not in self._teams:
            self._teams[author] = ParticipantFactory(id=author, activity=self._round.activity)
        return self._teams[author]


class PostgresNeedsClient(PostgresChannelClient):
    """The verbs of all three parts."""

    store: PostgresNeedsStore

    def start_run(self, lane, *, author, language="") -> Receipt:
        problem = Runnable(self.store.assignment(lane), ProblemVersion(id=self.store.versions[lane]), samples={})
        with refusals():
            run = start_run(self.store.team(author), problem, files=(), language=language, own_input=True)
        return Receipt(run, JobRow.objects.values_list("id", flat=True).get(submission=run))

    def give_way(self, job, token, runner, *, paused_seconds=0) -> Delivery | None:
        with refusals():
            return handed(queue.give_way(job, token=token, runner=runner, paused_seconds=paused_seconds))

    def publish(self, lane, *, tests=True, time_limit=True, features=()) -> int:
        problem = self.store.assignment(lane).problem_id
        limits = Limits(time_ms=1000) if time_limit else Limits(needs_time_limit=True)
        complete = PackageFacts(limits, max_score=1, subtasks=(), features=frozenset(features))
        facts = complete if tests else PackageFacts(limits, 1, (), complete.features | {TESTS_TO_GENERATE})
        with one_transaction():
            version = add_version(problem, package=self.store.package, facts=facts)
        self.store.versions[lane] = version.id
        self.store.facts[version.id] = complete
        return version.number

    def set_time_limit(self, lane) -> None:
        Lane.objects.filter(id=lane).update(config='{"limits":{"timeMs":1000}}')

    def rejudge_many(self, submissions, *, priority=None) -> None:
        with refusals():
            begin(submissions, by=OPERATOR, wanted=Wanted(WHY, priority=priority))

    def generating(self, lane) -> UUID | None:
        return GeneratorRun.objects.filter(version=self.store.versions[lane]).values_list("job", flat=True).first()

    def generate_again(self, lane) -> None:
        with refusals():
            jobs.generate_again(self.store.assignment(lane), by=OPERATOR)

    def store_tests(self, lane) -> bool:
        """Do what the task `build_version` does once it has put the runner's files into the package."""
        run = GeneratorRun.objects.filter(version=self.store.versions[lane], state=GeneratorState.BUILDING).first()
        if run is None:
            return False
        package = building.CompletePackage(self.store.package, self.store.facts[run.version_id], notes=[])
        with one_transaction():
            building._add_version(run, package)
        queue.carry_over()
        self.store.versions[lane] = ProblemVersion.objects.filter(problem=run.version.problem_id).latest("number").id
        return True

    def version(self, job) -> int:
        return JobRow.objects.values_list("version__number", flat=True).get(id=job)

    def told_to_team(self, job) -> Wait:
        told = waiting(JobRow.objects.get(id=job))
        cause = _CAUSES[told.obstacle] if told.obstacle else None
        return Wait(cause, None if cause in STANDSTILL else told.place)

    def told_to_operator(self, job) -> Cause | None:
        first, *_ = waits.why(JobRow.objects.select_related("thread").filter(id=job))[job]
        return _CAUSES.get(first.obstacle)
