"""Who reads a question, an answer or an announcement, and from when."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.errors import AlreadyAnswered, TooManyQuestions
from contests.features.clarifications import questions
from contests.models import Activity, Assignment, Clarification, Participant, Round
from contests.pools.routing import assign
from judging.models import Problem
from tests.factories import ActivityFactory, RoundFactory

HOUR = timedelta(hours=1)
JURY = "user:1"


def read_by(team):
    """Return the texts that a team reads now, which are the same in each of its lists."""
    team = Participant.objects.get(id=team.id)
    times = team.activity.timetable(team.id)
    seen = list(questions.seen_by(team))
    assert set(questions.latest_for(team, times, count=10)) == set(seen)
    assert set(questions.unread_by(team, times)) == {one for one in seen if one.answer}
    return {one.answer or one.question for one in seen}


def test_an_announcement_about_a_problem_waits_for_its_contest_and_its_part(cup):
    cup.at("before")
    second = RoundFactory(activity=cup.activity, position=2, opens_at=database_now() + 2 * HOUR)
    assign(second, Problem.objects.get(), slug="B")
    questions.announce(cup.activity, "Welcome", by=JURY)
    for problem in Assignment.objects.all():
        questions.announce(cup.activity, f"About {problem.slug}", by=JURY, about=problem)
    assert read_by(cup.ravens) == {"Welcome"}

    cup.at("running")
    assert read_by(cup.ravens) == {"Welcome", "About A"}

    Round.objects.filter(id=second.id).update(opens_at=database_now() - HOUR / 4)
    assert read_by(cup.ravens) == {"Welcome", "About A", "About B"}

    # The contest ended before the second part began, which calls that part off.
    Activity.objects.update(closes_at=database_now() - HOUR / 2, freeze_at=None, thaw_at=None)
    assert read_by(cup.ravens) == {"Welcome", "About A"}


def test_a_team_that_has_not_started_reads_only_what_gives_nothing_away(cup):
    cup.at("running")
    cup.use_windows(60, started=(cup.otters,))
    problem = Assignment.objects.get()
    questions.announce(cup.activity, "Earlier", by=JURY)
    Clarification.objects.update(answered_at=cup.activity.opens_at - HOUR)
    questions.announce(cup.activity, "Harmless", by=JURY, before_start=True)
    questions.announce(cup.activity, "General", by=JURY)
    questions.announce(cup.activity, "About A", by=JURY, about=problem, before_start=True)
    asked = questions.ask(cup.otters, "Is it sorted?", about=None)
    questions.answer(asked.id, "Sorted", by=JURY, to_all=True)

    assert read_by(cup.ravens) == {"Earlier", "Harmless"}
    assert read_by(cup.otters) == {"Earlier", "Harmless", "General", "About A", "Sorted"}
    assert questions.teams_yet_to_start(cup.activity) == 1


def test_a_team_reads_nothing_that_is_for_another_team_or_contest(cup):
    cup.at("running")
    questions.ask(cup.otters, "Open", about=None)
    asked = questions.ask(cup.otters, "Private?", about=None)
    questions.answer(asked.id, "Private", by=JURY, to_all=False)
    questions.message([cup.otters], "Message", by=JURY)
    questions.announce(ActivityFactory(), "Elsewhere", by=JURY)

    with pytest.raises(AlreadyAnswered):
        questions.answer(asked.id, "Public", by=JURY, to_all=True)

    assert read_by(cup.otters) == {"Open", "Private", "Message"}
    assert read_by(cup.ravens) == set()


def test_an_announcement_about_a_secret_problem_is_in_no_list(cup):
    cup.at("running")
    problem = Assignment.objects.get()
    general = questions.announce(cup.activity, "General", by=JURY)
    about = questions.announce(cup.activity, "About A", by=JURY, about=problem)
    times, secret = cup.activity.timetable(cup.ravens.id), [problem.lane_id]

    assert list(questions.seen_by(cup.ravens, times, secret)) == [general]
    assert questions.unread_by(cup.ravens, times, secret) == [general]
    assert questions.latest_for(cup.ravens, times, count=5, secret_lanes=secret) == [general]
    assert questions.latest_for(cup.ravens, times, count=5, about=problem.id) == [about]


def test_each_team_has_its_own_unread_answers_and_open_questions(cup):
    cup.at("running")
    news = questions.announce(cup.activity, "News", by=JURY)
    questions.mark_read(cup.otters, news.id)
    for _ in range(questions.MOST_OPEN):
        last = questions.ask(cup.otters, "Why?", about=None)

    with pytest.raises(TooManyQuestions):
        questions.ask(cup.otters, "Why?", about=None)
    questions.ask(cup.ravens, "Why?", about=None)

    times = cup.activity.timetable(of_all=True)
    assert questions.unread_by(cup.otters, times) == []
    assert questions.unread_by(cup.ravens, times) == [news]
    questions.answer(last.id, "Because.", by=JURY, to_all=False)
    assert questions.ask(cup.otters, "Why?", about=None).number == questions.MOST_OPEN + 2
