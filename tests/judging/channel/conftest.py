"""Runners on real WebSockets against the site as it is served, on the test's own database."""

from contextlib import ExitStack, closing
from uuid import UUID

import pytest

from judging.channel import tokens
from judging.files.images import IMAGE_TYPE
from tests import factories
from tests.factories import StaffFactory
from tests.judging.channel.pushing import package
from tests.support.channel import Hall, Wire, is_quiet, serving
from tests.support.own_runner import OwnRunner
from tests.support.patience import until


@pytest.fixture(scope="session")
def served(movable_clock):
    """One server for all tests that need no other: patient with silent runners."""
    with serving() as site:
        yield site


@pytest.fixture
def hall(served, clock):
    """A hall on the common server."""
    with ExitStack() as lines:
        yield Hall(served, factories.work(), lines)
    until(is_quiet)


@pytest.fixture
def runner(hall) -> UUID:
    return hall.runner(name="box 1")


@pytest.fixture
def wire(hall, runner) -> Wire:
    return hall.connect(runner)


@pytest.fixture
def author(hall):
    return StaffFactory(username="author", permissions=["judging.add_problemversion"])


@pytest.fixture
def problem(hall):
    """A problem that an image judges, without one as yet, and with tests in its package."""
    hall.work = factories.work(problem_type=IMAGE_TYPE, package=factories.package(package()))
    return hall.work.problem


@pytest.fixture
def key(author, problem):
    return tokens.mint_push(f"user:{author.pk}", problem=problem.id)


@pytest.fixture
def own(hall, tmp_path):
    """Our runner for the common server, not yet started."""
    with closing(OwnRunner(hall.served.port, tmp_path)) as made:
        yield made
