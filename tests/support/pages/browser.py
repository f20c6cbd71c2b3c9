"""What browser tests do on many pages."""

import pytest

LAPTOP = {"width": 1280, "height": 800}
PHONE = {"width": 390, "height": 844}


PASSWORD = "seven otters swim"


def log_in(page, name="ravens"):
    page.goto("/login")
    page.get_by_label("Login name").fill(name)
    page.get_by_label("Password").fill(PASSWORD)
    page.get_by_role("main").get_by_role("button", name="Log in").click()


@pytest.fixture
def contest(cup):
    """A contest that begins in an hour, and a password for the Ravens."""
    cup.at("before")
    cup.ravens.user.set_password(PASSWORD)
    cup.ravens.user.save()
    return cup


def come_back_to(page):
    """Show a tab again. The tests' WSGI server sends no stream, and this saves the wait for the page's next poll."""
    page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
