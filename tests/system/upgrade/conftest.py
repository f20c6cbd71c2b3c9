"""The files of a release, its upgraded database, and the schema that every upgrade must lead to."""

import json
import shutil
from types import SimpleNamespace

import pytest
from django.conf import settings
from django.core.management import call_command
from django.test import override_settings

from tests.support.harness import own_site
from tests.support.harness.template_database import made_once, template
from tests.support.servers.releases import FOLDER, copy_database, every_release_and_backup, new_database, restored, schema, using


@pytest.fixture(scope="module", params=every_release_and_backup())
def release(request, tmp_path_factory):
    name, _, from_backup = request.param.partition("-")
    folder = tmp_path_factory.mktemp(name)
    shutil.unpack_archive(FOLDER / f"{name}.zip", folder)
    if from_backup:
        shutil.rmtree(folder / "files")
    facts = json.loads((folder / "facts.json").read_text())
    return SimpleNamespace(name=name, folder=folder, from_backup=bool(from_backup), **facts)


def as_site_of(release, files=None):
    storage = settings.STORAGES["default"] | {"OPTIONS": {"location": files or release.folder / "files"}}
    return override_settings(SECRET_KEY=release.secret_key, STORAGES=settings.STORAGES | {"default": storage})


@pytest.fixture(scope="module")
def upgraded(release, django_db_setup, django_db_blocker):
    """The name of the release's database after `migrate`, or of an empty one after `restore` of the release's backup."""
    purpose = f"{release.name}_backup" if release.from_backup else release.name
    files, upgraded_files = release.folder / "files", own_site.enter().folder / f"files-{purpose}"

    def upgrade(result):
        if release.from_backup:
            database, command = new_database(), ["restore", release.folder / "backup.zip"]
        else:
            database, command = restored(release.name), ["migrate"]
        with database as name:
            with using(name), as_site_of(release):
                call_command(*command, verbosity=0)
            copy_database(name, to=result)
        shutil.copytree(files, upgraded_files)

    with django_db_blocker.unblock():
        name = made_once(purpose, upgrade)
    shutil.rmtree(files, ignore_errors=True)
    shutil.copytree(upgraded_files, files)
    return name


@pytest.fixture
def upgraded_site(upgraded, release, transactional_db, tmp_path_factory):
    """Lets Django work on copies of the upgraded database and of the release's files."""
    files = shutil.copytree(release.folder / "files", tmp_path_factory.mktemp("site") / "files")
    with as_site_of(release, files), new_database(upgraded) as name, using(name):
        yield


@pytest.fixture(scope="session")
def fresh_schema(django_db_setup, django_db_blocker):
    with django_db_blocker.unblock(), new_database(template()) as name, using(name):
        call_command("migrate", verbosity=0)
        return schema()
