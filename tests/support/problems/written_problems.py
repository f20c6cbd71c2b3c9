"""Read the package of a problem that was written in the contest `cup`, and do a runner's part for it."""

import io
from contextlib import contextmanager
from unittest import mock

from contests.features.writing.functions import package_files
from contests.models import Assignment
from contests.problems.functions import signing
from judging import queue
from judging.files import open_file
from judging.models import present_version
from judging.queue import Report
from runners.agent import PRODUCT, VERSION
from runners.agent.errors import Unjudgeable
from runners.agent.jobs.generate.result import zipped_in_parts
from runners.agent.jobs.generate.tests import generate_tests
from runners.agent.packages.features import FEATURES
from runners.agent.packages.formats import unpacked
from runners.agent.packages.icpc.generating_plan import GENERATED, GENERATING_TYPE
from runners.agent.packages.icpc.package import read_package
from runners.models import Runner
from tests import factories
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.queue import holder, report, token_of
from tests.support.problems.writing import unzipped


def version(letter="A"):
    return present_version(Assignment.objects.get(round__activity__slug="cup", slug=letter))


def stored(of=None):
    with open_file((of or version()).package) as content:
        return content.read()


def files():
    return unzipped(stored())


def package_in(folder, letter="A"):
    root = folder / str(version(letter).id)
    root.mkdir(parents=True)
    unpacked(io.BytesIO(stored(version(letter))), root)
    return read_package(root)


def compute(sandbox, folder):
    """Do a runner's part for the waiting job."""
    queue.sweep()
    job, parts = factories.claimed(our_runner(GENERATING_TYPE)), []
    try:
        with zipped_in_parts(lambda _role, part: parts.append(part)) as store:
            generate_tests(package_in(folder).root, sandbox.executor, store)
    except Unjudgeable as failure:
        report(job, Report(infrastructure_failure=True, unjudgeable=True, failure_reason=str(failure)))
    else:
        upload = factories.stored_file(parts[0], uploaded_by=holder(job))
        queue.attach(job.row.id, token=token_of(job), runner=holder(job), file=upload.id, name="tests-1")
        report(job, Report(verdict=GENERATED))
    finally:
        sandbox.box.discard_prepared()
    queue.sweep()
    run_tasks()


def our_runner(problem_type="icpc@1"):
    box = factories.box(problem_types=(problem_type,))
    Runner.objects.filter(id=box.id).update(product=PRODUCT, version=VERSION, features=sorted(FEATURES))
    return box


@contextmanager
def released_driver():
    """Let the form write a driver as release 0.4.0 did: a call gets a copy of the program's names."""

    def as_released(program):
        copies_the_names = program.replace(b"    return vars(module)\n", b"    return dict(vars(module))\n")
        return signing.signed(copies_the_names, signing.FIRST_HEADING)

    with mock.patch.object(package_files, "signed", as_released):
        yield
