"""Axe finds no fault on any page, on a light desktop and a dark phone: too little contrast, buttons without a name, and their like."""

import pytest

from config.shared.admin.html import page_of
from tests.factories import PoolFactory
from tests.support.pages.browser import (
    LAPTOP,
    PHONE,
    contest,  # noqa: F401 - a fixture
)
from tests.support.pages.browser import log_in as log_in_team

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.timeout(600), pytest.mark.exhaustive]
RULES = {
    "runOnly": ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "best-practice"],
    # A column of buttons needs no name.
    "rules": {"empty-table-header": {"enabled": False}},
}
LOOKS = pytest.mark.parametrize("look", [{"size": LAPTOP}, {"size": PHONE, "dark": True}], ids=["light desktop", "dark phone"])
OF_TEAMS = ("", "/problems/A", "/clarifications", "/submissions", "/scoreboard", "/languages", "/hall")
OF_A_CONTEST = ("", "submissions/", "clarifications/", "scoreboard/", "balloons/", "rejudgings/", "problems/", "teams/", "settings/")
OF_A_CLASS = ("progress/", "similar/", "teams/addresses/", "problems/write")
OF_JUDGING = ("runners/runner/", "runners/runner/new/", "runners/pool/", "judging/job/", "judging/delivery/", "reaper/", "health/")
OF_ALL = ("contests/activity/", "judging/problem/", "auth/user/", *OF_JUDGING)


def faults(page):
    """Return the faults of a page: the rule, and where."""
    from axe_playwright_python.sync_playwright import Axe

    found = Axe().run(page, options=RULES).response["violations"]
    return sorted({f"{fault['id']}: {fault['nodes'][0]['html'][:300]}" for fault in found})


@LOOKS
def test_the_teams_and_the_public_site(visit, contest, subtests, look):  # noqa: F811
    page = visit(**look)
    addresses = ["/", "/login", *(f"/contests/{contest.activity.slug}{path}" for path in OF_TEAMS)]
    contest.at("running")
    log_in_team(page)
    for address in addresses:
        with subtests.test(address):
            page.goto(address)
            assert faults(page) == []


@LOOKS
def test_the_operators_site(visit, scene, log_in, subtests, look):
    page = visit(**look)
    log_in(page)
    addresses = [f"/admin/contest/{scene.activity.slug}/{path}" for path in (*OF_A_CONTEST, *OF_A_CLASS)]
    addresses += [f"/admin/{path}" for path in OF_ALL]
    addresses += [page_of(row) for row in (scene.boxes[0].runner, PoolFactory(name="hall-a"), scene.held, scene.judged.submission)]
    for address in addresses:
        with subtests.test(address):
            page.goto(address)
            assert faults(page) == []
    with subtests.test("the dialog that approves"):
        page.goto("/admin/runners/runner/")
        page.get_by_role("button", name="Approve judge-4").click()
        page.get_by_role("button", name="Approve this runner").click(trial=True)  # waits until the dialog stands still
        assert faults(page) == []
