"""From Health's warning to a downloaded backup, on a phone."""

import pytest
from django.core.files.storage import default_storage

from config.operations.backup import history
from tests.support.pages.browser import PHONE

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


def test_the_page_tells_of_a_download_without_a_reload(scene, visit, log_in, settings, tmp_path):
    settings.DATA_DIR = tmp_path
    default_storage.delete(history.LAST_BACKUP)
    page = visit(PHONE)
    log_in(page, "/admin/health/")
    page.get_by_text("No backup has been made").wait_for()
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]

    page.get_by_role("link", name="Open Backups").click()
    page.get_by_label("Your password").fill("correct horse")
    with page.expect_download():
        page.get_by_role("button", name="Download").click()

    page.get_by_text("The last backup is of").wait_for()
