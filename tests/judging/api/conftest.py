"""The runner surface as a runner meets it: JSON over Django's test client, on a transactional database."""

import pytest
from django.conf import settings as django_settings

from tests import factories
from tests.factories import Box
from tests.support.jobs.protocol import Api


@pytest.fixture(autouse=True)
def storage(settings, tmp_path):
    """A file storage of the test's own."""
    kept = {**django_settings.STORAGES["default"], "OPTIONS": {"location": tmp_path / "files"}}
    settings.STORAGES = {**django_settings.STORAGES, "default": kept}
    return tmp_path / "files"


@pytest.fixture
def box(transactional_db) -> Box:
    return factories.box(name="box 1")


@pytest.fixture
def box_2(transactional_db) -> Box:
    return factories.box(name="box 2")


@pytest.fixture
def api(box) -> Api:
    """Calls by the first box."""
    return Api(box)


@pytest.fixture
def api_2(box_2) -> Api:
    """Calls by the second box."""
    return Api(box_2)


@pytest.fixture
def nobody(transactional_db) -> Api:
    """Calls without a token."""
    return Api()
