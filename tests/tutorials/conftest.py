"""What the reader of a tutorial has: a terminal, and windows of a browser."""

import os
from pathlib import Path

import pytest

from tests.support.chromium import chromium
from tests.tutorials.terminal import new_terminal

__all__ = ["chromium"]
WINDOW = {"width": 1280, "height": 1000}
PATIENCE_MS = 90_000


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

    def opened():
        page = chromium.new_page(viewport=WINDOW, base_url=terminal.url, timezone_id="UTC", reduced_motion="reduce")
        page.set_default_timeout(PATIENCE_MS)
        page.on("pageerror", lambda error: errors.append(f"{page.url}: {error}"))
        pages.append(page)
        return page

    yield opened
    for page in pages:
        page.close()
    assert errors == []
