"""A real Chromium, as a fixture."""

import os

import pytest
from django.db import connections

from tests.support.harness import needs

FLAGS = [
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--no-proxy-server",
    "--host-resolver-rules=MAP hall.test 127.0.0.2",
]


@pytest.fixture(scope="module")
def chromium():
    """The browser. Its event loop runs in this thread, where Django would otherwise refuse to reach the database."""
    from playwright.sync_api import expect, sync_playwright

    # `expect` ignores a page's timeout, and a busy server shares some answers for 20 seconds.
    expect.set_options(timeout=60_000)
    before = os.environ.get("DJANGO_ALLOW_ASYNC_UNSAFE")
    os.environ["DJANGO_ALLOW_ASYNC_UNSAFE"] = "1"
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=needs.browser(), args=FLAGS)
        yield browser
        # Inside this event loop Django has a second connection. A later test may end it, and the next browser would find it dead.
        connections.close_all()
        browser.close()
    if before is None:
        del os.environ["DJANGO_ALLOW_ASYNC_UNSAFE"]
