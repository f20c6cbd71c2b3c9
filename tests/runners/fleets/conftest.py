import pytest

from tests.support.fleets import Fleet


@pytest.fixture
def fleet(transactional_db) -> Fleet:
    return Fleet.add()
