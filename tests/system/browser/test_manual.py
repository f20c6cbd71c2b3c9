"""The real manual, from an operator's first click on. `visit` fails on any outside request and on any refusal by the policy."""

import pytest
from bs4 import BeautifulSoup
from django.urls import reverse
from playwright.sync_api import expect

from config.manual import on_demand, topics
from tests.support.pages.browser import PHONE

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]


@pytest.fixture
def rendering(tmp_path, monkeypatch, caplog):
    ours = on_demand.Rendering(tmp_path / "rendered-manual" / "today")
    monkeypatch.setattr(on_demand, "rendering", lambda: ours)
    monkeypatch.setattr(on_demand.logger, "handlers", [caplog.handler])
    return ours


def test_an_operator_opens_a_topic_and_searches_on_a_phone(visit, log_in, shoot, rendering, caplog):
    page = visit(PHONE)
    log_in(page, reverse("admin:runners_runner_new"))

    page.goto(page.get_by_role("link", name="This page in the manual").get_attribute("href"))

    topic = page.get_by_role("heading", name="Add a runner")
    topic.wait_for(timeout=200_000)
    expect(topic).to_be_in_viewport(timeout=60_000)
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    shoot(page, "manual-phone")
    # Sphinx warns of each broken link.
    assert [record.getMessage() for record in caplog.records if record.name == on_demand.logger.name] == []
    for address in set(topics.known().values()):
        file, _, section = address.partition("#")
        html = BeautifulSoup((rendering.folder / file).read_text(), "html.parser")
        assert not section or html.find(id=section), address

    page.locator("label.nav-overlay-icon").click()
    page.get_by_placeholder("Search").fill("reaper cron")
    page.keyboard.press("Enter")
    page.locator("#search-results").get_by_role("link", name="Run the reaper").first.click()

    expect(page.get_by_role("heading", level=1)).to_contain_text("Run the reaper", timeout=60_000)
