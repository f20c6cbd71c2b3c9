"""Our runner fetches a toolchain from a real server, and judges with it in the sandbox."""

import os
from contextlib import closing

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError

from contests.features.toolchains import managing
from contests.features.toolchains.holders import holding
from judging.models import Lane, Toolchain
from tests import factories
from tests.contests.changes.scene import echo_package
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.channel import serving
from tests.support.pages.reading import words
from tests.support.runner.own_runner import OwnRunner
from tests.support.runner.toolchains import archive
from tests.support.servers.operating import run

pytestmark = [pytest.mark.sandbox, pytest.mark.django_db(transaction=True)]
USES_THE_LIBRARY = """
import os, shipped
assert shipped.__file__.startswith("/opt/toolchains/") and os.path.exists(shipped.__cached__)
assert not os.access(shipped.__file__, os.W_OK)
print(input())
"""


def upload(version):
    toolchain = managing.add("python3", version=version, archives={"x86_64": SimpleUploadedFile("python.tar.gz", archive())})
    toolchain.archives.update(architecture=os.uname().machine)
    run_tasks()
    return Toolchain.objects.get(key=toolchain.key)


@pytest.fixture
def runner(tmp_path):
    with serving() as site, closing(OwnRunner(site.port, tmp_path)) as made:
        yield made


def start(runner):
    runner.start(transport="rest", ASSIZE_COMPILERS="")


def verdict(runner, toolchain, source):
    work = factories.work(slug=f"echo-{Lane.objects.count()}", problem_type="icpc@1", package=factories.stored_file(echo_package()))
    Lane.objects.update(language_versions=toolchain.versions)
    sent = factories.submission(work, source=factories.stored_file(source.encode()), props='{"language":"python3"}')
    return runner.outcome(sent.job)


@pytest.mark.exhaustive
def test_a_runner_judges_with_a_toolchain_and_says_why_it_cannot_use_another(runner):
    right, misnamed = upload("3.99"), upload("3.98")
    start(runner)

    assert verdict(runner, right, USES_THE_LIBRARY) == "Accepted"

    administrator = factories.logged_in(factories.UserFactory(superuser=True))
    for page in (f"judging/toolchain/{misnamed.key}", f"runners/runner/{runner.row.id}"):
        assert "It is really Python 3.99." in words(administrator.get(f"/admin/{page}/change/"))
    assert holding(runner.row, right).has_it


@pytest.mark.exhaustive
def test_a_runner_keeps_repairs_and_removes_its_copy(runner):
    toolchain = upload("3.99")
    folder = runner.state / "toolchains" / toolchain.key
    start(runner)
    runner.wait_for(lambda: holding(runner.row, toolchain).has_it)

    runner.close()
    start(runner)
    assert holding(runner.row, toolchain).has_it
    assert verdict(runner, toolchain, USES_THE_LIBRARY) == "Accepted"
    assert "fetching" not in runner.log

    runner.close()
    next(folder.rglob("__init__.py")).write_text("raise SystemExit(1)")
    start(runner)
    assert verdict(runner, toolchain, USES_THE_LIBRARY) == "Accepted"

    Lane.objects.update(language_versions={})
    managing.delete(toolchain.key)
    runner.wait_for(lambda: not folder.exists() and not holding(runner.row, toolchain).has_it)


@pytest.mark.exhaustive
def test_python_with_numpy_comes_from_conda_forge_with_valid_bytecode(runner):
    source = """
import os, sys
compiled = []
sys.addaudithook(lambda event, details: event == "compile" and str(details[1]).startswith("/opt") and compiled.append(details[1]))
import collections, fractions, heapq, numpy, random, sysconfig, typing
assert sys.version_info[:2] == (3, 15) and numpy.arange(4).sum() == 6 and not compiled, compiled
print(input())
"""
    try:
        run("toolchain", "add", "python3")
    except CommandError as error:
        if "cannot reach conda-forge" not in str(error):
            raise
        pytest.skip("needs conda-forge")
    toolchain = Toolchain.objects.get()
    start(runner)

    assert toolchain.title == "Python 3.15 with NumPy"
    assert verdict(runner, toolchain, source) == "Accepted"
