"""People and a contest: an open activity with one problem, who takes part, who runs it, and what they send."""

import pytest
from django.test import Client

from tests.factories import (
    logged_in,
)
from tests.support.contests import account, contest, participant

__all__ = ["contest"]


@pytest.fixture(autouse=True)
def _files_apart(settings, tmp_path):
    settings.STORAGES = settings.STORAGES | {
        "default": {"BACKEND": "django.core.files.storage.FileSystemStorage", "OPTIONS": {"location": tmp_path}}
    }


@pytest.fixture
def student(contest) -> Client:
    return participant(contest, "student")


@pytest.fixture
def rival(contest) -> Client:
    return participant(contest, "rival")


@pytest.fixture
def admin(transactional_db) -> Client:
    return logged_in(account("admin", superuser=True))
