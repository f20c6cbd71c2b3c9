"""Make every picture of the README and the manual: `.venv/bin/python -m tests.system.tutorials.pictures [demo | tutorials]`."""

import argparse
import os
import re
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urljoin

from playwright.sync_api import sync_playwright

from config.launcher.launch import PROJECT
from tests.support.harness import needs
from tests.system.tutorials.screenshots import save_picture
from tests.system.tutorials.terminal import new_terminal

PICTURES = PROJECT / "docs/pictures"
WINDOW = {"width": 1280, "height": 800}
DEMO_MINUTES = 12
"""The demo's teams submit in real time. After so long, the scoreboard is worth a picture."""
GIVEN_UP = threading.Event()


def picture_tutorials():
    """Run the tutorials' tests, which take their pictures on the way."""
    tests = sorted(PROJECT.glob("tests/system/tutorials/test_*.py"))
    with_pictures = [test for test in tests if "picture(" in test.read_text()]
    command = [sys.executable, "manage.py", "test", "--all", "-n0", *with_pictures]
    subprocess.run(command, cwd=PROJECT, env=os.environ | {"ASSIZE_ARTEFACTS": str(PICTURES)}, check=True)


def picture_demo():
    with new_terminal() as terminal:
        demo = terminal.serve("assize demo --data ~/demo")
        demo.wait_for("Serving until Ctrl-C")
        sys.stdout.write(f"The demo's teams now play for {DEMO_MINUTES} minutes.\n")
        if GIVEN_UP.wait(DEMO_MINUTES * 60):
            return

        with sync_playwright() as playwright:
            browser = playwright.chromium.launch(executable_path=needs.browser(), args=["--no-sandbox", "--no-proxy-server"])
            for name, line in {"scoreboard": "Scoreboard", "team": "A team", "jury": "Admin"}.items():
                page = browser.new_page(viewport=WINDOW, timezone_id="UTC")
                open_as_printed(page, re.search(rf"(?m)^{line} +(http.*)$", demo.output)[1])
                save_picture(PICTURES / f"{name}.png", page.locator("body"))


def open_as_printed(page, line):
    """Open an address that the demo printed, with the "NAME / PASSWORD" behind it."""
    address, *login = line.split()
    if login:
        name, _, password = login
        page.goto(urljoin(address, "/admin/login/" if "/admin/" in address else "/login"))
        page.locator("#id_username").fill(name)
        page.locator("#id_password").fill(password)
        with page.expect_navigation():
            page.keyboard.press("Enter")
    page.goto(address)
    page.evaluate("document.fonts.ready")


def main():
    sources = {"tutorials": picture_tutorials, "demo": picture_demo}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("only", nargs="?", choices=sources, help="make only these pictures")
    only = parser.parse_args().only
    # Side by side, because the demo mostly waits.
    with ThreadPoolExecutor() as pool:
        chosen = [pool.submit(make) for name, make in sources.items() if only in {None, name}]
        try:
            for making in chosen:
                making.result()
        finally:
            GIVEN_UP.set()


if __name__ == "__main__":
    main()
