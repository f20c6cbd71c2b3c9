"""Versions that lack their tests or a time limit, the jobs that wait for them, and runners that answer."""

import json
from uuid import UUID

from config.shared.database import database_now
from judging.models import Job, Lane, ProblemVersion, VersionFacts
from judging.rules.states import Priority
from runners.agent import PRODUCT, VERSION
from runners.agent.packages.features import FEATURES, TESTS_TO_GENERATE
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE
from tests.factories import STANDARD_IO, ProblemVersionFactory
from tests.support.jobs.queue import OneProblem


def next_version(one_problem: OneProblem, *, tests: bool = True, limit: bool = True, features=()) -> UUID:
    """Replace the hall's package. What is submitted from now on gets this version."""
    last = ProblemVersion.objects.get(id=one_problem.version)
    version = ProblemVersionFactory(problem=last.problem, number=last.number + 1)
    needed = list(features) if tests else [TESTS_TO_GENERATE]
    VersionFacts.objects.create(version=version, tests=1, needs_time_limit=not limit, features=needed)
    one_problem.version = version.id
    return version.id


def generating(one_problem: OneProblem) -> UUID:
    """Open the job that generates the tests of the hall's version."""
    lane = one_problem.other_lane(problem_type=GENERATING_TYPE, version_id=one_problem.version, priority=Priority.JURY)
    return one_problem.submit(lane=lane).job


def our_runner(one_problem: OneProblem, name: str = "ours", **fields) -> UUID:
    """An approved reference runner that has Python but no Java, and was seen just now."""
    declared = {"product": PRODUCT, "version": VERSION, "features": sorted(FEATURES), "problem_types": [STANDARD_IO, GENERATING_TYPE]}
    declared |= {"languages": ["python3"], "missing_languages": ["java"], "last_seen_at": database_now()}
    return one_problem.runner(name, **declared | fields)


def written_in(language: str) -> dict[str, str]:
    return {"props": json.dumps({"language": language})}


def waiting_attempt(submission: UUID) -> Job:
    return Job.objects.get(submission=submission, state="queued")


def other_problem(one_problem: OneProblem, **lane) -> OneProblem:
    """A problem that is ready, in the same pool."""
    version = ProblemVersionFactory()
    made = Lane.objects.create(problem=version.problem, problem_type=STANDARD_IO, pools=["default"], **lane)
    return OneProblem(version.id, made.id)
