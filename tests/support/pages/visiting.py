"""A real Chromium against a live server. Whatever it asks of another host, or says of an error, fails the test."""

import os
import re
from pathlib import Path

import pytest

from config.launcher import launch
from tests.factories import UserFactory
from tests.support.pages.browser import LAPTOP
from tests.support.scenes import scene as scenes


@pytest.fixture
def visit(chromium, live_server):
    """Opens pages: `visit(PHONE, dark=True)`. What they load and complain of is checked when the test ends.

    `refused` is a pattern of what the browser complains of rightly, such as the status of a refusal that the test is about.
    """
    contexts, complaints = [], []

    def opened(size=LAPTOP, *, dark=False, refused="", zone="Europe/Madrid", **device):
        def complain(page, said):
            # A form that comes back with an error has this status, and the browser logs it.
            if "status of 422" in said.text:
                return
            if said.type in {"error", "warning"} and not (refused and re.search(refused, said.text)):
                complaints.append(f"{page.url}: {said.text}")

        scheme = "dark" if dark else "light"
        context = chromium.new_context(viewport=size, color_scheme=scheme, base_url=live_server.url, timezone_id=zone, **device)
        context.set_default_timeout(60_000)
        page = context.new_page()
        page.on("request", lambda request: complaints.append(request.url) if not _ours(request.url, live_server.url) else None)
        page.on("console", lambda said: complain(page, said))
        page.on("pageerror", lambda error: complaints.append(f"{page.url}: {error}"))
        contexts.append(context)
        return page

    yield opened
    for context in contexts:
        context.close()
    assert complaints == [], complaints


def _ours(url, server):
    return url.startswith((server, "data:"))


@pytest.fixture
def scene(transactional_db):
    """A contest in full swing."""
    return scenes.play()


@pytest.fixture
def operator(transactional_db):
    """An operator with all rights."""
    return UserFactory(username="operator", password="correct horse", superuser=True)


@pytest.fixture
def log_in(operator):
    """Through the login page, as people do."""

    def logged_in(page, address="/admin/health/"):
        page.goto(f"/admin/login/?next={address}")
        page.get_by_label("Username").fill("operator")
        page.get_by_label("Password").fill("correct horse")
        page.get_by_role("button", name="Log in").click()
        page.wait_for_url(f"**{address}")

    return logged_in


@pytest.fixture
def shoot():
    """Keeps a picture of a page as an artefact."""
    folder = Path(os.environ.get("ASSIZE_ARTEFACTS", launch.data_folder() / "artefacts"))
    folder.mkdir(parents=True, exist_ok=True)

    def shot(page, name):
        page.screenshot(path=folder / f"{name}.png", full_page=True)

    return shot
