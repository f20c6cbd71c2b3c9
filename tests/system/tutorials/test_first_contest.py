"""docs/tutorials/first-contest.md, followed from start to end."""

import re

import pytest
from playwright.sync_api import expect

from tests.system.browser.asking import told
from tests.system.tutorials.reader import Reader
from tests.system.tutorials.steps import start_now, start_site, wait_for_last_uploads

pytestmark = [pytest.mark.browser, pytest.mark.sandbox, pytest.mark.exhaustive]


def create_contest(reader, jury):
    reader.field(jury, "Name").fill("Lake Cup")
    reader.picture("first-contest-new", jury.locator("[data-new-contest]"))
    reader.press(jury, "Continue with problems")


def add_problem(reader, jury, home):
    example = reader.download(jury, "Download an example problem", home)
    assert example.name == "ferry.zip"

    jury.locator("input[name=package]").set_input_files(example)
    jury.get_by_role("row", name=re.compile("Ferry.* as expected.* ready")).wait_for()
    reader.picture("first-contest-problem", jury.locator("section#problems"))
    reader.press(jury, "Continue with teams")


def add_teams(reader, jury):
    """Return the password of the first team."""
    dialog = reader.open_dialog(jury, "Paste a table or choose a file")
    reader.field(dialog, "Table").fill(reader.code("csv"))
    reader.press(dialog, "Go on")
    reader.press(dialog, "Save 2 teams")
    password = dialog.locator("dt:text-is('Password') + dd").first.inner_text()
    reader.press(dialog, "I have them")
    return password


def check_and_start(reader, jury):
    told(jury, "All 2 jury solutions fared as expected")
    reader.picture("first-contest-checks", jury.locator("#checks"))
    start_now(reader, jury)


def submit_as_team(reader, team, password):
    team.goto("/login")
    team.get_by_label("Login name").fill("owls")
    team.get_by_label("Password").fill(password)
    reader.press(team.get_by_role("main"), "Log in")
    reader.press(team, "Ferry")
    team.wait_for_url("**/problems/A")
    reader.field(team, "Language", exact=True).select_option("python3")

    for verdict in ("Wrong answer", "Accepted"):
        reader.field(team, "Code").fill(reader.code("python"))
        reader.press(team, "Submit to A")
        team.get_by_text(verdict, exact=True).first.wait_for()
    reader.picture("first-contest-team", team.get_by_role("banner"), team.get_by_role("main"))


def publish_results(reader, jury, team):
    reader.press(jury, "Overview")
    dialog = reader.open_dialog(jury, "Change times")
    reader.press(dialog, "End now")
    dialog.get_by_role("heading", name="End now").wait_for()
    reader.field(dialog, "Reason").fill("Everybody has finished")
    reader.press(dialog, "End now")

    told(jury, "has ended")
    wait_for_last_uploads(jury)
    dialog = reader.open_dialog(jury, "Publish final results")
    reader.press(dialog, "Publish them")
    told(jury, "are published as number 1")

    reader.press(team, "Scoreboard")
    told(team, "Final results")
    # A busy machine can add a minute or two before the accepted submission.
    expect(team.get_by_role("row", name="Owls")).to_have_accessible_name(re.compile(r"^1 .*\b2\d\b"))
    reader.picture("first-contest-results", team.get_by_role("banner"), team.get_by_role("table"))


@pytest.mark.timeout(900)
def test_a_newcomer_gets_from_the_first_start_to_published_results(terminal, open_window, pictures):
    reader = Reader("first-contest.md", pictures=pictures)
    jury, team = open_window(), open_window()

    site = start_site(reader, terminal, jury, username="jury")
    create_contest(reader, jury)
    add_problem(reader, jury, terminal.home)
    password = add_teams(reader, jury)
    check_and_start(reader, jury)
    submit_as_team(reader, team, password)
    publish_results(reader, jury, team)

    assert site.stop() == 0
    assert reader.steps_left == []
