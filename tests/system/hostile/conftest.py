import pytest

from tests.factories import UserFactory, logged_in


@pytest.fixture
def client(db):
    return logged_in(UserFactory(superuser=True))
