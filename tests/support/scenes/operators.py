"""People who work the operators' site, and things for them to see."""

import pytest
from django.contrib.auth.models import User
from django.test import Client

from judging import queue
from tests import factories
from tests.factories import StaffFactory, UserFactory, logged_in
from tests.support.scenes.houses import houses as both


@pytest.fixture
def admin(db) -> User:
    """An operator with all rights."""
    return UserFactory(username="root", password="secret", superuser=True)


@pytest.fixture
def houses(db):
    """Ours and theirs."""
    return both()


@pytest.fixture
def client(admin) -> Client:
    """The administrator's browser."""
    return logged_in(admin)


@pytest.fixture
def staff(db):
    """A browser of an operator with exactly these permissions: `staff("judging.view_job", …)`."""

    def hired(*names: str, name: str = "ann") -> Client:
        return logged_in(StaffFactory(username=name, password="secret", permissions=names))

    return hired


@pytest.fixture
def held(db):
    """A job that a box holds: (box, claimed job)."""
    box = factories.box()
    factories.submission()
    return box, factories.claimed(box)


@pytest.fixture
def judged(held):
    """A job with a result."""
    box, claimed = held
    queue.report(claimed.row.id, queue.Report(verdict="Accepted", score=1.0), token=claimed.row.token, runner=box.id)
    return box, claimed
