"""The steps that the tutorials of a contest and of a class have in common."""

import re

from tests.browser.asking import told
from tests.support.patience import until

PASSWORD = "chalk and blackboard"


def start_site(reader, terminal, page, *, username):
    """Start a new site, create its administrator, and return the running program."""
    site = terminal.serve(reader.code("sh"))
    site.wait_for("Running until Ctrl-C")
    page.goto(re.search(r"Create the administrator.*\n(\S+)", site.output)[1])
    reader.field(page, "Username").fill(username)
    choose_password(page)
    reader.press(page, "Create and log in")
    page.get_by_role("heading", name="New contest").wait_for()
    return site


def choose_password(page):
    for field in page.locator("input[type=password]").all():
        field.fill(PASSWORD)


def start_now(reader, page):
    dialog = reader.open_dialog(page, "Change")
    reader.press(dialog, "Start now")
    dialog.get_by_role("heading", name="Start now").wait_for()
    reader.press(dialog, "Start now")
    told(page, "has started")


def wait_for_last_uploads(page):
    """Wait until the results can be published. After the end, the site waits half a minute for programs on their way."""
    dialog = page.get_by_role("button", name="Publish final results").first.get_attribute("hx-get")
    until(lambda: "still takes submissions" not in page.request.get(dialog).text(), 120, pause=1)
