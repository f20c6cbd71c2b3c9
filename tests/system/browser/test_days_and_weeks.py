"""A two-day olympiad and a class with weekly deadlines, each from the new contest to the checker."""

import csv
import io
import json
import re
from contextlib import redirect_stdout
from datetime import timedelta
from pathlib import Path

import pytest

from config.shared.database import database_now
from contests.models import Activity, Publication
from contests.standings.__main__ import main as check_results
from judging import queue
from runners.keys import new_id
from tests import factories
from tests.support.pages.browser import PASSWORD, PHONE
from tests.support.problems.dropping import archive, finish_import, problem
from tests.support.scenes.checker import checked
from tests.system.browser.asking import answer, asked, told

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


def in_hours(hours):
    return f"{database_now() + timedelta(hours=hours):%Y-%m-%dT%H:%M}"


def click(page, name):
    """Press a button and wait for the page that follows."""
    with page.expect_navigation():
        page.get_by_role("main").or_(page.get_by_role("dialog")).get_by_role("button", name=name).last.click()


def start_window(page):
    click(page, "Start my time")
    page.locator("#start-window").wait_for()
    click(page, "Start my time")


@pytest.fixture
def director(visit, log_in):
    page = visit(zone="UTC")
    log_in(page, "/admin/contests/activity/add/")
    return page


def new_contest(page, name, kind):
    page.get_by_label("Name").fill(name)
    page.locator(f"[name=kind][value={kind}]").check()
    for field, value in {"opens_at": in_hours(1), "length": "400:00"}.items():
        page.locator(f"[name={field}]").fill(value)
    freeze = page.locator("[name=freeze]")
    assert freeze.is_hidden() == (kind == "class")
    if kind != "class":
        freeze.fill("")
    click(page, "Continue with problems")
    with page.expect_navigation():
        page.get_by_role("link", name="Days, weeks and personal windows").click()
    return Activity.objects.get()


def set_part(page, button, name, start, end, *, window=""):
    page.locator("#parts").get_by_role("button", name=button).click()
    dialog = page.get_by_role("dialog")
    dialog.locator("[name=title]:focus").wait_for()
    for label, value in {"Name": name, "Start": in_hours(start), "Deadline": in_hours(end)}.items():
        dialog.get_by_label(label).fill(value)
    if window:
        dialog.get_by_label("Personal window").fill(window)
    click(page, re.compile("Save|Add it"))


def with_subtasks(title):
    """Return a package with subtasks of 40 and 60. Points combine only across subtasks that the package has."""
    files = problem(title, "problem_format_version: 2025-09\ntype: scoring\nlimits: {time_limit: 2}")
    files = {name: text for name, text in files.items() if "secret" not in name}
    files["data/secret/test_group.yaml"] = "max_score: 100\n"
    for points in (40, 60):
        files[f"data/secret/{points}/test_group.yaml"] = f"max_score: {points}\nscore_aggregation: pass-fail\n"
        files[f"data/secret/{points}/1.in"] = f"{points} 0\n"
        files[f"data/secret/{points}/1.ans"] = f"{points}\n"
    return files


def add_problem(page, title, part, *, package=problem):
    if part.startswith("Week"):
        page.get_by_text("Add problems from files").click()
    page.locator("[name=package]").set_input_files(
        {"name": f"{title}.zip", "mimeType": "application/zip", "buffer": archive(package(title))}
    )
    word = "week" if part.startswith("Week") else "part"
    told(page, f"Choose the {word} for {title}.zip")
    with page.expect_navigation():
        page.get_by_label(f"{word} for new problems").select_option(label=part)
    finish_import(page)
    page.reload()


def solve(page, letter, *points):
    """Send a program, let a machine give it these points for subtasks of 40 and 60, and return what the pupil reads."""
    # After the clock was moved, the page could reload by itself in the middle of this.
    page.reload()
    start = page.url
    if not page.locator("#id_file").count():
        # A class's own page has no form.
        page.goto(f"{start}/problems/{letter}")
    page.locator("#id_file").set_input_files({"name": f"{letter}.py", "mimeType": "text/plain", "buffer": f"# {new_id()}".encode()})
    with page.expect_response("**/submit"):
        page.get_by_role("button", name=f"Submit to {letter}").click()
    box = factories.box(problem_types=[Activity.objects.values_list("rounds__assignments__lane__problem_type", flat=True)[0]])
    job = factories.claimed(box).row
    groups = [
        {"group": f"secret/{most}", "status": "Accepted" if got else "Wrong answer", "score": got, "maxScore": most}
        for got, most in zip(points, (40, 60), strict=True)
    ]
    details = factories.stored_file(json.dumps({"groups": groups, "tests": []}).encode(), name="details", uploaded_by=box.id)
    more = {"props": json.dumps({"groupScores": points}), "files": (("details", details.id),)}
    report = queue.Report(verdict="Accepted" if all(points) else "Partial", score=sum(points), max_score=100, **more)
    queue.report(job.id, report, token=job.token, runner=box.id)
    page.goto(start)
    return page.locator("#sent .said").first.inner_text()


def publish(page, contest):
    page.goto(f"/admin/contests/activity/{contest.id}/change/")
    answer(asked(page, "Publish final results"), "Publish them")
    told(page, "are published as number 1")
    return json.loads(Publication.objects.get().document)


def without_news(page):
    """Keep the page from reloading itself in the middle of a step, after the test has moved the clock."""
    page.add_init_script("addEventListener('assize:stage', (event) => event.stopPropagation(), true)")
    return page


def logged_in(page, contest, name):
    factories.ParticipantFactory(activity=contest, name=name, user__username=name.lower(), user__password=PASSWORD)
    without_news(page).goto(f"/login?next=/contests/{contest.slug}")
    page.get_by_label("Login name").fill(name.lower())
    page.get_by_label("Password").fill(PASSWORD)
    click(page, "Log in")
    return page


def test_a_two_day_olympiad_with_windows_and_extra_time(director, visit, clock, shoot, tmp_path):
    contest = new_contest(director, "Olympiad", "olympiad")
    set_part(director, "Change", "Day 1", 2, 14, window="5:00")
    set_part(director, "Add a part", "Day 2", 26, 38, window="5:00")
    add_problem(director, "Bridges", "Day 1", package=with_subtasks)
    add_problem(director, "Tunnels", "Day 2", package=with_subtasks)
    shoot(director, "parts")
    clock.forward(hours=3)
    otter, raven = logged_in(visit(), contest, "Otter"), logged_in(visit(PHONE), contest, "Raven")
    director.goto(f"/admin/contest/olympiad/teams/{contest.participants.get(name='Raven').id}/")
    dialog = asked(director, "Extra time")
    dialog.get_by_label("Extra minutes").fill("60")
    answer(dialog, "Save")
    told(director, "Raven has 60 extra minutes in each part.")

    start_window(otter)
    assert "40 of 100 points" in solve(otter, "A", 40, 0)
    raven.reload()
    told(raven, "You have 360 min")
    assert "Bridges" not in raven.content()
    shoot(raven, "before-the-window")
    start_window(raven)
    solve(raven, "A", 40, 0)
    clock.forward(hours=5, minutes=20)
    assert "Too late" in solve(otter, "A", 40, 60)
    assert "60 of 100 points" in solve(raven, "A", 0, 60)

    clock.forward(hours=20)
    otter.reload()
    assert "Tunnels" not in otter.content()
    start_window(otter)
    solve(otter, "B", 40, 0)
    shoot(otter, "second-day")
    otter.get_by_role("link", name="Details").first.click()
    assert "40 / 40" in otter.locator("#subtasks").inner_text()

    clock.forward(hours=12)
    document = publish(director, contest)
    assert [(row["name"], row["score"]) for row in document["standings"]] == [("Raven", "100.0"), ("Otter", "80.0")]
    # Only the ledger that readers download has the reports, which prove the points of subtasks.
    results, ledger = tmp_path / "results.json", tmp_path / "ledger.jsonl"
    results.write_text(Publication.objects.get().document)
    ledger.write_bytes(otter.request.get("/contests/olympiad/results/ledger.jsonl").body())
    with redirect_stdout(io.StringIO()) as printed:
        check_results([str(results), str(ledger)])
    assert printed.getvalue().startswith("equal")


def test_a_class_with_a_joining_code_two_weeks_practice_and_grades(director, visit, clock, shoot, tmp_path):
    contest = new_contest(director, "Algorithms", "class")
    set_part(director, "Add a week", "Week 1", 2, 168)
    set_part(director, "Add a week", "Week 2", 168, 336)
    add_problem(director, "Loops", "Week 1")
    add_problem(director, "Lists", "Week 2")
    director.goto("/admin/contest/algorithms/teams/")
    code = director.locator("#joining-code").inner_text()
    clock.forward(hours=3)

    pupil = without_news(visit(PHONE))
    pupil.goto("/join")
    for field, value in {"code": code, "name": "Heron", "username": "heron", "password1": PASSWORD, "password2": PASSWORD}.items():
        pupil.locator(f"[name={field}]").fill(value)
    click(pupil, "Create an account")
    assert "Week 1" in pupil.locator(".clock").inner_text()
    assert "Lists" not in pupil.content()
    solve(pupil, "A", 40, 0)
    clock.forward(days=7)
    assert re.match(r"\s*Accepted\s+Practice, not counted", solve(pupil, "A", 40, 60))
    solve(pupil, "B", 0, 60)
    shoot(pupil, "second-week")

    clock.forward(days=7)
    document = publish(director, contest)
    assert "Practice, not counted" in solve(pupil, "B", 40, 60)
    director.goto("/admin/contest/algorithms/scoreboard/")
    with director.expect_download() as download:
        director.get_by_role("link", name="CSV").click()
    [grades] = csv.DictReader(Path(download.value.path()).read_text(encoding="utf-8-sig").splitlines())
    assert [grades[column] for column in ("login", "Week 1: A", "Week 2: B", "points")] == ["heron", "40", "60", "100"]
    assert checked(document, tmp_path).startswith("equal")
