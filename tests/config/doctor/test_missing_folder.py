"""A site with a database of its own, and a mistyped or unmounted data folder."""

import pytest
from django.core.management import CommandError

from config.operations.doctor.storage import check_storage
from judging.management.commands import serve
from tests import factories
from tests.support.servers.operating import run, store_in

pytestmark = pytest.mark.quick


@pytest.fixture
def missing(transactional_db, settings, tmp_path):
    factories.submission()
    settings.DATA_DIR = tmp_path / "mistyped"
    store_in(settings, settings.DATA_DIR / "files")
    return settings.DATA_DIR


def test_doctor_names_it_and_does_not_make_it(missing):
    assert [finding.msg for finding in check_storage()] == [f"There is no folder {missing}."]
    assert not missing.exists()


def test_the_site_does_not_start_without_its_files(missing, monkeypatch):
    monkeypatch.setattr(serve.Site, "run", lambda _: None)

    with pytest.raises(CommandError, match="but this site has files"):
        run("serve")
