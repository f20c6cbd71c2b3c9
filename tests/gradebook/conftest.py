"""A class and its teacher."""

import pytest

from tests.factories import StaffFactory, logged_in
from tests.support.classes import as_class
from tests.support.site import cup, files_apart

__all__ = ["cup", "files_apart"]


@pytest.fixture
def course(cup):
    return as_class(cup)


@pytest.fixture
def teacher(course):
    return logged_in(StaffFactory(role="contest operator"))
