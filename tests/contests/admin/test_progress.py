"""The teacher's view of pupils and problems."""

from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from config.shared.database import database_now
from contests.models import Activity
from contests.models.comments import LineComment
from contests.pools.routing import assign
from contests.schedule.part_changes import SavePart
from contests.schedule.store import change_times
from contests.standings.late import LatePenalty
from contests.visibility.access import Role, Window
from tests import factories
from tests.factories import OperatorFactory, ParticipantFactory, RoundFactory, StaffFactory, logged_in
from tests.support.pages.reading import attributes, texts, words
from tests.support.scenes.classes import as_class

PAGE = "/admin/contest/cup/progress/"
CELLS = ".az-progress-cell a:not(.az-progress-empty)"


def cells_of(page):
    """What the cells show. For a screen reader, each begins with the name of its link."""
    return [text.partition(": ")[2] for text in texts(page, CELLS)]


@pytest.fixture
def course(cup):
    return as_class(cup)


def accepted(course, pupil):
    sent = course.sent(pupil)
    course.judge("Accepted", score=1, most=1)
    return sent


def test_a_cell_has_points_tries_and_the_failed_test_and_leads_to_the_latest_program(course, client):
    course.judged(course.otters, "Wrong answer", props={"failedTest": 1})
    right = accepted(course, course.otters)
    course.judged(course.ravens, "Wrong answer", props={"failedTest": 2})
    wrong = course.judged(course.ravens, "Wrong answer", props={"failedTest": 3})
    ParticipantFactory(activity=course.activity, name="Voles")

    page = client.get(PAGE)

    assert cells_of(page) == ["A: 100 2 tries", "A: 0 2 tries fails test 3"]
    assert attributes(page, CELLS, "href") == [f"/admin/contest/cup/submissions/{sent.id}/" for sent in (right, wrong)]
    assert texts(page, ".az-progress-total") == ["100", "0", "0"]
    assert texts(page, ".az-progress-last")[2] == "nothing yet"
    assert texts(page, "#stuck p") == ["A Wrong answer on test 3: Ravens"]

    course.judged(course.ravens, "Partial", props={"failedTest": 4})
    assert texts(client.get(PAGE), "#stuck p") == ["A Test 4 fails: Ravens"]


@pytest.mark.parametrize(("scoring", "points", "stuck"), [("best", "100", "Nobody is stuck."), ("last", "0", "A Runtime error: Otters")])
def test_a_worse_program_after_a_right_one_matters_only_where_the_last_counts(course, client, scoring, points, stuck):
    Activity.objects.update(scoring=scoring)
    accepted(course, course.otters)
    course.judged(course.otters, "Runtime error")

    page = client.get(PAGE)

    assert texts(page, f"{CELLS} b") == [points]
    assert texts(page, "#stuck p") == [stuck]


def test_a_right_program_that_came_late_has_fewer_points_and_is_not_stuck(course, client):
    deadline = database_now() - timedelta(hours=30)
    Activity.objects.update(opens_at=deadline - timedelta(days=7))
    change_times(course.activity.id, SavePart(course.activity.rounds.get().id, "Week 1", Window(None, deadline), late=LatePenalty(10, 3)))
    accepted(course, course.otters)
    course.judged(course.otters, "Wrong answer")

    page = client.get(PAGE)

    assert cells_of(page) == ["A: 80 2 tries last try 2 days late"]
    assert texts(page, "#stuck p") == ["Nobody is stuck."]
    assert "2 days late: 20% is deducted" in words(client.get("/admin/contest/cup/submissions/"))


def test_a_pupils_answer_to_a_comment_is_listed_until_it_is_read(course, client):
    sent = course.judged(course.ravens, "Wrong answer")
    LineComment.objects.create(submission=sent, team=course.ravens, file=1, line=1, text="Why?", written_at=database_now())

    assert texts(client.get(PAGE), "#answers a") == ["Ravens, A"]
    assert "1 program with unread answers to comments." in words(client.get("/admin/contest/cup/"))
    LineComment.objects.update(is_read=True)
    assert texts(client.get(PAGE), "#answers a") == []


def test_practice_gives_no_points_and_a_waiting_program_is_not_stuck(course, client):
    course.at("results shown")
    accepted(course, course.otters)
    course.sent(course.ravens)

    page = client.get(PAGE)

    assert cells_of(page) == ["A: 0 1 not counted", "A: 0 1 not counted no verdict yet"]
    assert texts(page, "#stuck p") == ["Nobody is stuck."]


@pytest.mark.exhaustive
def test_more_pupils_and_problems_cost_no_more_queries_and_a_part_narrows_the_table(course, client):
    def queries():
        client.get(PAGE)
        with CaptureQueriesContext(connection) as asked:
            client.get(PAGE)
        return len(asked)

    course.judged(course.otters, "Wrong answer", props={"failedTest": 2})
    few = queries()
    for pupil in ParticipantFactory.create_batch(4, activity=course.activity):
        course.judged(pupil, "Wrong answer", props={"failedTest": 2})
    assign(RoundFactory(activity=course.activity, position=2), factories.work().problem, slug="B")

    assert queries() == few
    assert texts(client.get(PAGE, {"part": 2}), ".az-progress thead .az-problem") == ["B"]


def test_only_those_who_read_this_contests_submissions_see_it(course):
    foreign = OperatorFactory(user=StaffFactory(role="judge")).user

    assert logged_in(StaffFactory(role="observer")).get(PAGE).status_code == 200
    assert course.browser(Role.HELPER).get(PAGE).status_code == 403
    assert course.browser(Role.TEAM).get(PAGE).status_code == 302
    assert logged_in(foreign).get(PAGE).status_code == 404
