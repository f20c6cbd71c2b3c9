import pytest

from tests.support.jobs.channel import serving
from tests.support.jobs.fleets import Fleet


@pytest.fixture
def fleet(transactional_db) -> Fleet:
    return Fleet.add()


@pytest.fixture
def site(fleet):
    with serving() as served:
        yield served
