"""The data of 0.8.0 and later goes on working: own judges' points, unit tests, a loan and alerts."""

import json

import pytest
from django.contrib.auth.models import User
from django.core.management import call_command
from django.test import Client
from django.urls import reverse

from contests import publishing
from contests.models import Activity, Assignment, Publication
from contests.models.problems import EarlierWorth
from contests.scoreboard.unfitting import leave_alone, unfitting_in
from contests.standings import __main__ as standings
from contests.submissions import rulings
from judging.models import AlertPeriod
from judging.queue.runners.loans import return_loans
from runners.models import Runner
from tests.factories import logged_in
from tests.support.apis.tokens import post
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.machines import reference_runner
from tests.support.pages.open_forms import form_with, values_in
from tests.support.pages.reading import attributes, words
from tests.support.scenes.checker import checked, publish
from tests.support.scenes.rankings import grades_of, ranking_of
from tests.support.servers.releases import NINTH, RELEASES, TWELFTH, only, since

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.usefixtures("upgraded_site")]


def browser_of(login):
    return logged_in(User.objects.get(username=login))


def corrected(grades):
    """0.9.0 took one pupil's score of 250 for everybody's maximum. Only that and the possible points change."""
    heading, *rows = grades
    if "Unbounded (250)" not in heading:
        return grades
    for row in rows:
        assert row[-2] in ("760", "")
    heading = [title.replace("Unbounded (250)", "Unbounded (100)") for title in heading]
    return [heading, *([*row[:-2], row[-2] and "610", row[-1]] for row in rows)]


def assert_settled_grades(contest, teacher, before):
    """Once the questions about points are answered, only outdated verdicts and their totals are left out."""
    for found in unfitting_in(contest):
        leave_alone(found)
    heading, *rows = grades_of(contest, teacher)
    assert heading == before[0]
    for row, old in zip(rows, before[1:], strict=True):
        # What was published as final stays settled.
        is_outdated = "replaced tests" in old[-1] and not Publication.objects.filter(activity=contest).exists()
        left_out = [title for title in heading if is_outdated and title.startswith(("Replaced (", "Total"))]
        assert row[:-1] == ["" if title in left_out else cell for title, cell in zip(heading[:-1], old[:-1], strict=True)]


@since(NINTH)
def test_own_judges_results_give_the_rankings_and_grades_of_the_release(release):
    teacher = browser_of("teacher")

    for contest in Activity.objects.filter(slug__in=release.rankings):
        assert ranking_of(contest) == release.rankings[contest.slug]
        if RELEASES.index(release.name) < RELEASES.index(TWELFTH):
            assert_settled_grades(contest, teacher, corrected(release.grades[contest.slug]))
        else:
            # From 0.11.0 on, the release itself has left out what is not settled.
            assert grades_of(contest, teacher) == release.grades[contest.slug]

    assert release.rankings["studio"]["Kim"]["total"] == (547.2 if release.name == NINTH else 629)


@since(NINTH)
def test_one_more_result_leaves_the_others_their_points(release):
    form = {"key": "again", "problem": "A", "code": "b+"}
    assert browser_of("lars-studio").post("/contests/studio/submit", form).status_code == 302
    judge = Client(headers={"Authorization": f"Bearer {release.golfers_bearer}"})
    job = post(judge, "runner/jobs/claim").json()

    report = {"leaseToken": job["leaseToken"], "verdict": "Wrong answer", "score": 55, "maxScore": 70}
    assert post(judge, f"runner/jobs/{job['jobId']}/report", **report).status_code == 200

    now, before = ranking_of(Activity.objects.get(slug="studio")), dict(release.rankings["studio"])
    assert now.pop("Lars")["total"] == before.pop("Lars")["total"] + 5
    assert now == before


@since(NINTH)
def test_the_highest_maximum_can_return_without_changing_anybodys_points(release):
    studio = Activity.objects.get(slug="studio")
    rulings.reinstate(studio.participants.get(name="Piet").id, by="user:1")

    now = ranking_of(studio)
    del now["Piet"]
    assert now == release.rankings["studio"]


@only(NINTH)
def test_the_worth_is_recorded_once_and_new_results_are_proved(release, tmp_path):
    recorded = list(EarlierWorth.objects.order_by("id").values())
    call_command("migrate", verbosity=0)

    assert list(EarlierWorth.objects.order_by("id").values()) == recorded != []
    published = publish(Activity.objects.get(slug="workshop"))
    assert published["version"] == 11
    assert published["standings"] == json.loads((release.folder / "workshop.json").read_text())["standings"]
    assert checked(published, tmp_path).startswith("equal")


@only(NINTH)
def test_published_results_of_version_9_are_checked_and_still_count(release, tmp_path):
    published = release.folder / "workshop.json"
    call_command("audit", activity="workshop", export=tmp_path / "ledger")

    assert json.loads(published.read_text())["version"] == 9
    assert standings.main([str(published), str(tmp_path / "ledger")]) == 0
    assert publishing.superseded(Publication.objects.get(activity__slug="workshop")) == ""


@since(NINTH)
def test_dropped_unit_tests_keep_their_points_and_take_a_further_program():
    rosa = browser_of("rosa")
    form = {"key": "again", "problem": "A", "language": "python3", "code": "def double(n):\n    return n\n"}

    assert ranking_of(Activity.objects.get(slug="units"))["Rosa"]["cells"] == {"A": [1, True]}
    assert "The tests use double" in words(rosa.get("/contests/units/problems/A"))
    assert rosa.post("/contests/units/submit", form).status_code == 302
    assert reference_runner("hall-3").claim()["props"]["language"] == "python3"


@only(NINTH)
def test_a_drop_that_asked_takes_its_answer():
    teacher, problems = browser_of("teacher"), "/admin/contest/units/problems/"
    assert "has a new question about these unit tests" in words(teacher.get(problems))

    # The first answer brings today's question.
    for _ in range(2):
        page = teacher.get(problems)
        teacher.post(attributes(page, "[data-guesses]", "action")[0], values_in(form_with(page.content.decode(), "candidate")))
        run_tasks()

    assert Assignment.objects.filter(round__activity__slug="units").count() == 2
    assert not attributes(teacher.get(problems), "[data-guesses]", "action")


@since(NINTH)
def test_the_lent_runner_goes_back_to_its_own_pool():
    assert [runner.name for runner in return_loans("default")] == ["spare"]
    assert Runner.objects.get(name="spare").tags == ["annex"]


@since(NINTH)
def test_the_account_of_a_contest_that_ends_has_the_kept_alerts(release):
    period = AlertPeriod.objects.get(headline__startswith="spare is unwell")
    Activity.objects.filter(slug="units").update(closes_at=release.stopped_at)

    account = words(browser_of("teacher").get(reverse("jury_overview", args=["units"])))

    assert round((period.ended_at - period.began_at).total_seconds()) == 60
    assert "is unwell, and claims nothing. And 1 more of this kind." in account
    assert "Units cannot be judged in" in account
