"""The tiny site, started as an installation starts: gunicorn, the front, a PostgreSQL."""

import pytest

from tests.support.harness.patience import until
from tests.support.servers.front import PATIENCE, serving

EMPTY = "DELETE FROM fake_job; DELETE FROM fake_submission; DELETE FROM fake_count"


@pytest.fixture(scope="session")
def one_process():
    """One server for many tests."""
    with serving() as site:
        yield site


@pytest.fixture(scope="session")
def two_processes():
    """One server of two processes for many tests."""
    with serving(workers=2) as site:
        yield site


@pytest.fixture
def site(one_process):
    """A server with nothing in its queue."""
    return emptied(one_process)


@pytest.fixture
def patience(site):
    """Set for how many seconds a client of this test may stand still."""

    def set_to(seconds):
        site.get("/patience", seconds=seconds).raise_for_status()

    yield set_to
    set_to(PATIENCE)


@pytest.fixture
def pair(two_processes):
    """A server of two processes, with nothing in its queue."""
    return emptied(two_processes)


def emptied(site):
    """The site without what earlier tests left in it."""
    until(lambda: site.waiting() == 0)
    site.sql(EMPTY)
    return site
