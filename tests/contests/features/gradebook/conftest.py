"""A class and its teacher."""

import pytest

from contests.models.colleagues import Colleague
from tests.factories import UserFactory, logged_in
from tests.support.pages.site import files_apart
from tests.support.scenes.classes import as_class

__all__ = ["files_apart"]


@pytest.fixture
def course(cup):
    return as_class(cup)


@pytest.fixture
def teacher(course):
    """Return the browser of a colleague: of all who may grade, she has the fewest rights."""
    account = UserFactory(is_staff=True)
    Colleague.objects.create(activity=course.activity, user=account, name="Colleague")
    return logged_in(account)
