"""What the reader of a tutorial has: a terminal, and windows of a browser."""

import os
from pathlib import Path

import pytest

from tests.system.tutorials.reader import PATIENCE_MS
from tests.system.tutorials.terminal import new_terminal

LAPTOP = {"viewport": {"width": 1280, "height": 1000}}
PHONE = {"viewport": {"width": 390, "height": 844}, "is_mobile": True, "has_touch": True}


@pytest.fixture
def terminal():
    with new_terminal() as made:
        yield made


@pytest.fixture
def pictures(tmp_path):
    """The folder for the tutorial's pictures."""
    folder = Path(os.environ.get("ASSIZE_ARTEFACTS", tmp_path))
    folder.mkdir(parents=True, exist_ok=True)
    return folder


@pytest.fixture
def open_window(chromium, terminal):
    """Opens a private window. An error in one of its scripts fails the test."""
    pages, errors = [], []

    def opened(*, on_phone=False):
        device = PHONE if on_phone else LAPTOP
        page = chromium.new_page(**device, base_url=terminal.url, timezone_id="UTC", reduced_motion="reduce")
        page.set_default_timeout(PATIENCE_MS)
        page.on("pageerror", lambda error: errors.append(f"{page.url}: {error}"))
        pages.append(page)
        return page

    yield opened
    for page in pages:
        page.close()
    assert errors == []
