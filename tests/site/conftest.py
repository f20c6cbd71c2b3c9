"""A public contest with one problem and two teams, seen through the pages."""

import pytest

from tests.support.site import cup

__all__ = ["cup"]


@pytest.fixture(autouse=True)
def _files_apart(settings, tmp_path):
    settings.STORAGES = settings.STORAGES | {
        "default": {"BACKEND": "django.core.files.storage.FileSystemStorage", "OPTIONS": {"location": tmp_path}}
    }
