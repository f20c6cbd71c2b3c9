import io

import pytest

from contests.models import Assignment
from contests.problems import packages, removal
from contests.visibility.access import Role
from tests.contests.changes.scene import echo_package
from tests.support.scenes.classes import as_class


@pytest.fixture
def lesson(cup):
    """A class that has begun, with the pupils Otters and Ravens. Its problem A gives 100 points, and has two secret tests."""
    removal.remove(Assignment.objects.get())
    packages.add(cup.activity, io.BytesIO(echo_package()), name="echo.zip")
    return as_class(cup)


@pytest.fixture
def teacher(cup):
    return cup.browser(Role.JURY)
