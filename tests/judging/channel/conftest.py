"""Runners on real WebSockets against the site as it is served, on the test's own database."""

from contextlib import ExitStack, closing
from uuid import UUID

import pytest

from judging.channel import tokens
from judging.files.images import IMAGE_TYPE
from tests import factories
from tests.factories import StaffFactory
from tests.judging.channel.pushing import package
from tests.support.harness.patience import until
from tests.support.jobs.channel import ChannelSite, Wire, is_quiet, serving
from tests.support.runner.own_runner import OwnRunner


@pytest.fixture(scope="session")
def served(movable_clock):
    """One server for all tests that need no other: patient with silent runners."""
    with serving() as site:
        yield site


@pytest.fixture
def channel_site(served, clock):
    """A hall on the common server."""
    with ExitStack() as lines:
        yield ChannelSite(served, factories.work(), lines)
    until(is_quiet)


@pytest.fixture
def runner(channel_site) -> UUID:
    return channel_site.runner(name="box 1")


@pytest.fixture
def wire(channel_site, runner) -> Wire:
    return channel_site.connect(runner)


@pytest.fixture
def author(channel_site):
    return StaffFactory(username="author", permissions=["judging.add_problemversion"])


@pytest.fixture
def problem(channel_site):
    """A problem that an image judges, without one as yet, and with tests in its package."""
    channel_site.work = factories.work(problem_type=IMAGE_TYPE, package=factories.package(package()))
    return channel_site.work.problem


@pytest.fixture
def key(author, problem):
    return tokens.mint_push(f"user:{author.pk}", problem=problem.id)


@pytest.fixture
def own(channel_site, tmp_path):
    """Our runner for the common server, not yet started."""
    with closing(OwnRunner(channel_site.served.port, tmp_path)) as made:
        yield made
