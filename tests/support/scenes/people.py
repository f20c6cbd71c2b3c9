"""Who takes part in the contest of tests/support/scenes/contests.py, and who runs it."""

import pytest
from django.test import Client

from tests.factories import logged_in
from tests.support.scenes.contests import account, participant


@pytest.fixture
def student(contest) -> Client:
    return participant(contest, "student")


@pytest.fixture
def rival(contest) -> Client:
    return participant(contest, "rival")


@pytest.fixture
def admin(transactional_db) -> Client:
    return logged_in(account("admin", superuser=True))
