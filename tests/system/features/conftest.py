import pytest

from tests.support.harness.template_database import template
from tests.system.features.copied import copied


@pytest.fixture
def project(tmp_path, transactional_db):
    """A copy of the project, on a migrated database."""
    with copied(tmp_path, database_like=template()) as copy:
        yield copy
