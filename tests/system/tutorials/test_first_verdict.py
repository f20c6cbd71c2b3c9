"""From an empty site to its first verdict, in four clicks."""

import pytest
from playwright.sync_api import expect

from tests.support import needs
from tests.system.tutorials.reader import PATIENCE_MS
from tests.system.tutorials.test_django_ways import (
    PASSWORD,
    checkout,  # noqa: F401 - a fixture
    make_administrator,
    readme_lines,
)

pytestmark = [pytest.mark.browser, pytest.mark.box, pytest.mark.exhaustive]


def test_the_guide_leads_from_the_readmes_lines_to_a_verdict(checkout, open_window):  # noqa: F811
    needs.languages("python3")
    *_, migrate, create_superuser, runserver = readme_lines("createdb")
    checkout.run(migrate)
    make_administrator(checkout, create_superuser)
    checkout.serve(f"{runserver} {checkout.port}")
    page = open_window()
    page.goto(f"http://127.0.0.1:{checkout.port}/admin/")
    page.locator("#id_username").fill("ada")
    page.locator("#id_password").fill(PASSWORD)
    page.keyboard.press("Enter")
    page.get_by_text("Nothing can be judged").wait_for()

    checkout.start(*readme_lines(".venv/bin/python -m runners.agent"))
    page.locator("#first-verdict").get_by_role("button", name="Approve").click()
    page.get_by_label("I have compared the fingerprint").check()
    page.get_by_role("button", name="Approve this runner").click()
    page.get_by_role("button", name="Judge the example").click()

    found = page.locator("#verification td strong")
    expect(found).to_contain_text(["Accepted", "Wrong answer"], timeout=PATIENCE_MS)
