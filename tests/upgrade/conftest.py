"""The files of a release, and the schema that every upgrade must lead to."""

import json
import shutil
from types import SimpleNamespace

import pytest
from django.core.management import call_command

from tests.support.releases import FOLDER, RELEASES, new_database, schema, using
from tests.support.template_database import template


@pytest.fixture(scope="module", params=RELEASES)
def release(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp(request.param)
    shutil.unpack_archive(FOLDER / f"{request.param}.zip", folder)
    return SimpleNamespace(name=request.param, folder=folder, **json.loads((folder / "facts.json").read_text()))


@pytest.fixture(scope="session")
def fresh_schema(django_db_setup, django_db_blocker):
    with django_db_blocker.unblock(), new_database(template()) as name, using(name):
        call_command("migrate", verbosity=0)
        return schema()
