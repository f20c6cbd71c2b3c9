"""Run the commands of an installation's operator in this process."""

from io import StringIO

import pytest
from django.core.management import call_command


def store_in(settings, folder, backend="FileSystemStorage"):
    storage = {"BACKEND": f"django.core.files.storage.{backend}", "OPTIONS": {"location": folder}}
    settings.STORAGES = settings.STORAGES | {"default": storage}


def run(*arguments):
    output = StringIO()
    call_command(*arguments, stdout=output)
    return output.getvalue()


@pytest.fixture(autouse=True)
def own_storage(settings, tmp_path):
    settings.DATA_DIR = tmp_path
    settings.PUBLIC_URL = ""
    store_in(settings, tmp_path / "files")
