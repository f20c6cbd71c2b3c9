"""No file of grades has points that may be wrong, and a change begins its own rejudging."""

import csv
import io
from importlib import import_module

import pytest
from django.contrib.auth.models import User
from django.db import connection
from django.urls import reverse

from config.shared.database import Clock
from contests import publishing
from contests.errors import ResultsOpen
from contests.models import Activity, Assignment, ChangedLane, ContestOptions, Override, Participant
from contests.pools.routing import configure
from judging import queue, rejudging
from judging.models import Job, Rejudging, present_version
from judging.queue import Report
from judging.queue.exclude import exclude, include
from judging.transactions import one_transaction
from tests import factories
from tests.support.apis.tokens import post, program_of
from tests.support.jobs.ledger import equal
from tests.support.jobs.queue import report
from tests.support.pages.reading import words
from tests.support.problems.own_types import Course
from tests.support.scenes.grading import JURY, LAYOUTS, Teacher

API = "/api/v1/activities/cup"


@pytest.fixture
def teacher(cup):
    return Teacher(cup)


def judge(cup, points):
    cup.judge("Accepted" if points == 100 else "Wrong answer", score=points, most=100)


def judged(cup, team, points):
    cup.sent(team)
    judge(cup, points)


def script():
    return program_of(User.objects.get(username="chief"))


@pytest.fixture
def corrected(cup, teacher):
    """The Otters failed on a wrong test. After its correction, the Ravens got full points for the same program."""
    judged(cup, cup.otters, 0)
    teacher.correct_tests()
    judged(cup, cup.ravens, 100)


def test_every_file_leaves_an_outdated_result_and_its_total_empty(cup, teacher, corrected):
    for layout in LAYOUTS:
        assert teacher.points(layout) == {"Otters": "", "Ravens": "100"}
    assert teacher.table()["Otters"] == ["", "", "100", "Zebra crossing: verdict from replaced tests"]
    results = csv.DictReader(io.StringIO(teacher.browser.get(reverse("jury_results_csv", args=["cup"])).content.decode("utf-8-sig")))
    assert [(row["place"], row["points"], row["A"]) for row in results] == [("1", "100", "100"), ("", "", "")]
    assert "1 result of A: the verdicts are from replaced tests" in words(teacher.browser.get(f"{JURY}/progress/"))
    marks = [script().get(f"{API}/teams/{team.id}/scores").json()["scores"][0]["settled"] for team in (cup.otters, cup.ravens)]
    assert marks == [False, True]


def test_unsettled_results_can_only_be_published_as_provisional(cup, teacher, corrected, settings, monkeypatch):
    settings.PUBLISH_PROVED = False
    Activity.objects.update(closes_at=Clock())
    monkeypatch.setattr("contests.publishing.new_publication.takes_submissions", lambda _contest: False)

    with pytest.raises(ResultsOpen, match="1 result is not settled"):
        publishing.publish(cup.activity.id, by="user:1", reason="Over.")

    assert publishing.publish(cup.activity.id, by="user:1", reason="Over.", despite=[Override.UNJUDGED]).despite == ["unjudged"]


def test_a_change_begins_a_rejudging_on_hold_and_applying_it_settles_the_result(cup, teacher, corrected):
    teacher.wait()
    judge(cup, 100)
    assert teacher.points()["Otters"] == ""
    assert cup.activity.submissions.get(team=cup.otters).score == 0

    teacher.answer("apply")

    assert teacher.points() == {"Otters": "100", "Ravens": "100"}
    teacher.wait()
    assert (Rejudging.objects.count(), ChangedLane.objects.count()) == (1, 0)
    equal()


def test_discarding_lets_the_old_verdict_stand_until_the_next_change(cup, teacher, corrected):
    teacher.wait()
    teacher.answer("cancel")
    teacher.wait()
    assert (teacher.points()["Otters"], Rejudging.objects.count()) == ("0", 1)

    teacher.set_limit(7)

    assert teacher.points() == {"Otters": "", "Ravens": ""}


@pytest.mark.parametrize(("before", "cell"), [("published", "0"), ("discarded", "0"), ("discarded too early", "")])
def test_an_upgrade_keeps_final_results_and_earlier_discards_settled(cup, teacher, corrected, before, cell):
    if before == "published":
        cup.publish(winner="Ravens")
    else:
        teacher.wait()
        rejudging.cancel(Rejudging.objects.get().id, by="user:1")
    if before == "discarded too early":
        teacher.correct_tests()

    with connection.cursor() as cursor:
        cursor.execute(import_module("contests.migrations.0065_settled_results").KEEP_VERDICTS)

    assert teacher.points()["Otters"] == cell


def test_a_second_change_goes_on_in_the_same_rejudging_and_is_no_discard(cup, teacher, corrected):
    teacher.wait()
    judge(cup, 0)

    teacher.correct_tests()
    teacher.wait()

    assert teacher.points() == {"Otters": "", "Ravens": ""}
    judge(cup, 100)
    judge(cup, 100)
    teacher.answer("apply", Rejudging.objects.get())
    assert teacher.points() == {"Otters": "100", "Ravens": "100"}


def test_a_submission_that_is_being_judged_at_the_change_joins_when_it_can(cup, teacher):
    cup.sent(cup.otters)
    held = factories.claimed(factories.box())
    teacher.correct_tests()
    teacher.wait()
    report(held, Report(verdict="Wrong answer", score=0, max_score=100))
    assert teacher.points()["Otters"] == ""

    teacher.wait()

    assert Rejudging.objects.get().items.get().submission_id == held.row.submission


def test_a_submission_that_waits_at_the_change_gets_the_new_tests_and_needs_no_rejudging(cup, teacher):
    cup.sent(cup.otters)
    teacher.correct_tests()

    teacher.wait()

    assert Job.objects.get(state="queued").version == present_version(teacher.problem)
    assert not Rejudging.objects.exists()


def test_discarding_a_second_rejudging_answers_nothing_for_the_first(cup, teacher, corrected):
    everything = list(cup.activity.submissions.values_list("id", flat=True))
    wanted = rejudging.Wanted("New tests", aside=True)
    _, twin = (rejudging.begin(everything, by="user:1", wanted=wanted) for _ in range(2))

    teacher.answer("cancel", Rejudging.objects.get(id=twin))

    assert teacher.points()["Otters"] == ""


def test_an_outdated_verdict_that_counts_again_is_rejudged(cup, teacher):
    judged(cup, cup.otters, 0)
    sent = cup.activity.submissions.get().id
    exclude(sent, by="user:1", reason="Copied.")
    teacher.correct_tests()
    teacher.wait()
    assert not Rejudging.objects.exists()

    include(sent, by="user:1", reason="It was not.")
    queue.sweep()

    assert Rejudging.objects.get().items.get().submission_id == sent


def test_a_script_s_own_rejudging_takes_the_place_of_the_automatic_one(cup, teacher, corrected):
    teacher.wait()

    begun = post(script(), "activities/cup/rejudgings", problem="A")

    assert (begun.status_code, begun.json()["total"]) == (201, 2)
    teacher.wait()
    assert [str(one.id) for one in Rejudging.objects.filter(state="open")] == [begun.json()["id"]]
    assert teacher.points()["Otters"] == ""


@pytest.mark.parametrize(
    ("scoring", "earlier", "cell"),
    [("best", 100, "100"), ("best", 0, ""), ("subtasks", 100, "100"), ("last", 100, ""), ("icpc", 100, "1"), ("icpc", 0, "")],
)
def test_a_waiting_submission_empties_a_cell_only_if_it_could_change_it(cup, teacher, scoring, earlier, cell):
    Activity.objects.update(scoring=scoring)
    judged(cup, cup.otters, earlier)

    cup.sent(cup.otters)

    assert teacher.points() == {"Otters": cell, "Ravens": "0"}


def test_a_grade_by_hand_settles_a_cell_whose_submission_was_given_up(cup, teacher):
    cup.sent(cup.otters)
    report(factories.claimed(factories.box()), Report(infrastructure_failure=True, unjudgeable=True, failure_reason="Broken."))
    assert teacher.points()["Otters"] == ""

    teacher.browser.post(f"{JURY}/grades/{cup.otters.id}/{teacher.problem.lane_id}/", {"points": "80"}, confirms=True)

    assert teacher.points()["Otters"] == "80"


def grades_of(course, layout=""):
    page = course.jury.get("/admin/contest/course/grades.csv", {"layout": layout} if layout else {})
    return list(csv.reader(io.StringIO(page.content.decode("utf-8-sig"))))[1][6:8]


@pytest.fixture
def golf(transactional_db):
    course = Course(scoring="best")
    course.add(word="piano")
    course.send()
    return course


def test_a_score_above_the_points_is_not_exported_until_the_jury_has_decided(golf):
    golf.judge(score=250)
    assert grades_of(golf) == ["", ""]

    golf.act("fit_points", answer="leave")

    assert grades_of(golf) == ["250", "250"]


def test_moodle_s_file_limits_a_bonus_to_its_range_and_the_page_names_it(golf):
    ContestOptions.objects.update_or_create(activity=golf.contest, defaults={"kind": "class"})
    golf.judge(score=125)
    golf.act("fit_points", answer="leave")

    assert (grades_of(golf)[0], grades_of(golf, "moodle")[0]) == ("125", "100")
    pupil = Participant.objects.get().name
    assert f"limits those of {pupil} at A" in words(golf.jury.get("/admin/contest/course/progress/"))


def test_another_configuration_of_an_own_judge_makes_its_verdicts_outdated(golf):
    golf.judge(score=20, maxScore=20)

    with one_transaction():
        configure(Assignment.objects.get(), config='{"word":"forte"}')

    assert grades_of(golf) == ["", ""]
