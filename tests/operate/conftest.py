import pytest

from tests.support.operating import store_in


@pytest.fixture(autouse=True)
def own_storage(settings, tmp_path):
    settings.DATA_DIR = tmp_path
    settings.PUBLIC_URL = ""
    store_in(settings, tmp_path / "files")
