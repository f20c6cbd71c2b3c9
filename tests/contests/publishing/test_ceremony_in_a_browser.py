"""A presenter resolves the frozen scoreboard, and then reveals it."""

import pytest

from contests.visibility.access import Role
from tests.support.pages.reading import texts

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]


def press(page, *keys):
    """Return the rank, name and total of the team whose turn it is after these keys."""
    for key in keys:
        page.keyboard.press(key)
    return page.locator(".current :is(.rank, .name, .total)").all_text_contents()


def solved_in_public(cup):
    return len(texts(cup.browser(Role.PUBLIC).get("/contests/cup/scoreboard"), "tbody .cell.solved"))


@pytest.mark.exhaustive
def test_the_public_sees_the_winner_only_after_the_last_button(cup, winning, visit, log_in, shoot):
    page = visit({"width": 1024, "height": 768})
    log_in(page, "/admin/contest/cup/scoreboard/")
    page.get_by_role("link", name="Award ceremony").click()
    page.wait_for_url("**/ceremony/")

    assert press(page, "Space", "PageDown") == ["1", "Ravens", "0"]
    assert press(page, "ArrowRight") == ["1", "Ravens", "1"]
    page.locator("main").click()
    page.reload()
    assert press(page) == ["2", "Otters", "0"]
    assert press(page, "PageUp", "ArrowLeft") == ["1", "Ravens", "0"]
    assert press(page, "g", "1", "Enter") == ["1", "Ravens", "1"]
    assert press(page, "Home", "a") == ["1", "Ravens", "1"]
    assert not page.get_by_role("button", name="Reveal the scoreboard").is_visible()
    press(page, "Space")
    slide = page.locator("#award:visible").inner_text()
    assert all(words in slide for words in ("Winner", "Gold medal", "First to solve: A", "Ravens", "Lakes <b>University</b>"))
    shoot(page, "ceremony")

    press(page, "Space", "Enter", "Enter", "PageDown")
    assert solved_in_public(cup) == 0
    page.get_by_role("button", name="Reveal the scoreboard").click()
    page.get_by_role("button", name="Reveal it").click()
    page.get_by_text("the scoreboard now. 1 submission has no verdict yet").wait_for()
    assert solved_in_public(cup) == 1
