"""A teacher's contest on one machine: from an empty folder to a verdict, through a kill of every process, and to a new cluster."""

import re

import psycopg
import pytest

from config import dev_postgres
from config.dev_postgres.paths import reach
from config.operations.standalone.waiting import answers
from contests.demo.packages import package
from contests.demo.solutions import Solution
from tests.support.harness.patience import until
from tests.support.pages.browser import LAPTOP, PHONE
from tests.support.servers.standalone import HOST, standalone
from tests.system.browser.asking import answer, asked, told

pytestmark = [pytest.mark.browser, pytest.mark.sandbox, pytest.mark.exhaustive]
PASSWORD = "chalk and blackboard"


@pytest.fixture
def site():
    with standalone() as made:
        # Neither may have an effect. A short lease brings a killed runner's job back soon.
        made.env |= {"ASSIZE_DEBUG": "1", "ASSIZE_DEMO": "1", "ASSIZE_LEASE_MIN_SECONDS": "5", "ASSIZE_LEASE_MAX_SECONDS": "10"}
        yield made


@pytest.fixture
def open_page(chromium, site):
    """Opens pages under a name, since a browser trusts a loopback address as it does HTTPS."""

    def opened(size):
        page = chromium.new_page(viewport=size, base_url=site.url.replace(HOST, "hall.test"))
        page.set_default_timeout(90_000)
        return page

    return opened


def create_administrator(page, link, shoot):
    page.goto(link)
    page.get_by_label("Username").fill("teacher")
    for field in page.locator("input[type=password]").all():
        field.fill(PASSWORD)
    shoot(page, "first-administrator")
    page.get_by_role("button", name="Create and log in").click()


def make_contest(page):
    page.wait_for_url("**/activity/add/")
    page.get_by_label("Name").fill("Class")
    for name, value in {"opens_at": "2025-01-01T09:00", "length": "", "freeze": ""}.items():
        page.locator(f"#id_{name}").fill(value)
    page.get_by_role("button", name="Continue with problems").click()
    page.wait_for_url("**/admin/contest/class/**")
    page.locator("input[name=package]").set_input_files({"name": "ferry.zip", "mimeType": "application/zip", "buffer": package("lakes/A")})
    page.get_by_role("link", name="Ferry").first.wait_for()
    page.get_by_role("link", name="Continue with teams").click()
    page.wait_for_load_state()
    page.get_by_role("button", name="Paste a table or choose a file").click()
    dialog = page.get_by_role("dialog")
    dialog.locator("input[type=file]").set_input_files({"name": "teams.csv", "mimeType": "text/csv", "buffer": b"Team,Login\nOwls,owls\n"})
    answer(dialog, "Go on")
    dialog.get_by_text("Nothing is saved yet").wait_for()
    dialog.get_by_role("button", name="Save").click()
    return dialog.locator("dt:text-is('Password') + dd").inner_text()


def submit(page, file):
    page.goto("/contests/class/problems/A")
    source = Solution("lakes/A", file, "python3", "").source
    page.locator("#id_file").set_input_files({"name": file, "mimeType": "text/plain", "buffer": source})
    with page.expect_response(lambda response: response.request.method == "POST") as sent:
        page.get_by_role("button", name="Submit to A").click()
    assert sent.value.status < 400


def assert_copy_works(page):
    page.goto("/contests/class/problems/A")
    assert page.evaluate("isSecureContext") is False
    page.get_by_role("button", name="Copy").first.click()
    page.get_by_label("Code").press("Control+V")
    assert page.locator("#id_code").input_value() == page.locator(".sample pre").first.text_content() != ""


def publish(page, site):
    with psycopg.connect(reach(site.data / "postgres").url) as database:
        [(contest,)] = database.execute("SELECT id FROM contests_activity")
    path = f"/admin/contests/activity/{contest}/change/"
    page.goto(f"{site.url}/admin/login/?next={path}")
    page.get_by_label("Username").fill("teacher")
    page.get_by_label("Password").fill(PASSWORD)
    page.get_by_role("button", name="Log in").click()
    page.wait_for_url(site.url + path)
    dialog = asked(page, "Publish final results")
    told(dialog, "2 submissions with a result, 0 without.")
    dialog.get_by_label("Publish although the contest still takes submissions").check()
    answer(dialog, "Publish them")


@pytest.mark.timeout(900)
def test_a_contest_made_in_the_browser_survives_a_kill_and_a_restore(site, open_page, shoot, tmp_path):
    site.start()
    assert f"Teams  {site.url}" in site.output
    assert "plain HTTP" in site.output
    link = re.search(r"/admin/setup/\S+", site.output)[0]
    jury, team = open_page(LAPTOP), open_page(PHONE)
    create_administrator(jury, link, shoot)
    password = make_contest(jury)
    team.goto("/login?next=/contests/class")
    team.locator("#id_username").fill("owls")
    team.locator("#id_password").fill(password)
    team.get_by_role("button", name="Log in").click()
    team.wait_for_url(re.compile(r"\d/contests/class"))
    assert_copy_works(team)
    submit(team, "wrong.py")
    team.get_by_text("Wrong answer").first.wait_for()

    submit(team, "right.py")
    site.kill()
    site.start()

    assert "/admin/setup/" not in site.output
    team.goto("/contests/class/problems/A")
    team.get_by_text("Accepted", exact=True).first.wait_for()
    team.get_by_text("Wrong answer").first.wait_for()
    assert jury.goto(link).status == jury.goto("/nothing").status == 404
    assert "URLconf" not in jury.inner_text("body")

    site.kill(itself=False)
    for part in ("The database had ended", "The site ended", "The runner ended"):
        site.wait_for(part)
    with psycopg.connect(reach(site.data / "postgres").url) as database:
        assert database.execute("SELECT current_setting('fsync'), current_setting('synchronous_commit')").fetchone() == ("on", "on")
    assert site.run("audit").stdout.startswith("equal")
    assert "already running" in site.run("start").stderr
    until(lambda: answers(site.url))
    backup = site.run("backup", tmp_path / "class.zip")
    assert backup.returncode == 0, backup.stderr
    assert site.stop() == 0
    assert not answers(site.url)
    assert not dev_postgres.running(site.data / "postgres")

    with standalone() as new:
        restore = new.run("restore", tmp_path / "class.zip", "--data", new.data)
        assert restore.returncode == 0, restore.stdout + restore.stderr
        new.start("--no-runner")
        publish(jury, new)
        told(jury, "are published as number 1")
        jury.goto(f"{new.url}/contests/class/problems/A")
        jury.locator(".sample pre").first.wait_for()
