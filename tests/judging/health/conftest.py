import pytest

from runners.models import Runner
from tests import factories
from tests.support.machines import reference_runner
from tests.support.operating import own_storage

__all__ = ["own_storage"]


@pytest.fixture
def hall_1(lesson):
    """The only runner of the running contest Programming 1."""
    Runner.objects.all().delete()
    return reference_runner("hall-1")


@pytest.fixture
def operator(lesson):
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))
