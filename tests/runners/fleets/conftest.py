import pytest

from tests.support.channel import serving
from tests.support.fleets import Fleet


@pytest.fixture
def fleet(transactional_db) -> Fleet:
    return Fleet.add()


@pytest.fixture
def site(fleet):
    with serving() as served:
        yield served
