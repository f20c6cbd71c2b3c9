"""The steps that the tutorials of a contest and of a class have in common."""

import re

from tests.support.harness.patience import until
from tests.system.browser.asking import told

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


def open_page(reader, teacher, title):
    """Open a page of the side bar, and wait for it even if the same page was open before."""
    with teacher.expect_navigation():
        reader.press(teacher.locator("#nav-sidebar"), title)


def text_of(element):
    return " ".join(element.inner_text().split())


def panel(teacher, heading):
    return teacher.locator("section.az-panel").filter(has=teacher.get_by_role("heading", name=heading))


def assert_fits(phone):
    assert phone.evaluate("document.documentElement.scrollWidth") <= phone.viewport_size["width"]


def watch_consoles(*pages):
    """Return a list that collects the errors in these pages' consoles."""
    errors = []

    def collect(message):
        # A form that comes back has the status 422, and the browser logs it.
        if message.type == "error" and "status of 422" not in message.text:
            errors.append(f"{message.location['url']}: {message.text}")

    for page in pages:
        page.on("console", collect)
    return errors


def create_class(reader, teacher):
    reader.field(teacher, "Name").fill("Python 9B")
    teacher.get_by_role("radio", name=reader.label("Class")).check()
    reader.press(teacher, "Continue with problems")


def publish_and_check(reader, teacher, terminal):
    open_page(reader, teacher, "Overview")
    dialog = reader.open_dialog(teacher, "Change times")
    reader.press(dialog, "End now")
    dialog.get_by_role("heading", name="End now").wait_for()
    reader.press(dialog, "End now")
    told(teacher, "has ended")

    wait_for_last_uploads(teacher)
    dialog = reader.open_dialog(teacher, "Publish final results")
    reader.press(dialog, "Publish them")
    told(teacher, "are published as number 1")

    with teacher.expect_navigation():
        reader.press(panel(teacher, "To finish"), "Open")
    told(teacher, "For pupils")
    for label in ("Download", "The audit log", "the checker"):
        reader.download(teacher, label, terminal.home)
    command = reader.code("sh")
    told(teacher, command.strip())
    assert terminal.run(command) == reader.code("console")
