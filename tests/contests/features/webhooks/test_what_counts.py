"""Times, grades and disqualifications reach a script, by webhook and in the API."""

from datetime import timedelta

import pytest

from contests.features.gradebook.grades import give_grade, take_grade_back
from contests.features.practice import copies
from contests.features.webhooks import managing
from contests.features.webhooks.scores import note_scores
from contests.models import Activity, Assignment, ContestOptions
from contests.problems import removal
from contests.scoreboard import outside_time
from contests.scoreboard.changes import Changes
from contests.submissions import rulings
from contests.visibility.access import Role
from judging import queue
from judging.models import Job
from tests.factories import StaffFactory, UserFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.pages.site import Cup

JURY = {"by": "user:1", "reason": "An appeal"}
API = "/api/v1/activities/cup"


@pytest.fixture
def jury(cup):
    cup.activity.scoring = "best"
    cup.at("running")
    return cup.browser(Role.JURY)


@pytest.fixture
def accepted(cup, jury):
    sent = cup.sent(cup.otters)
    cup.judge("Accepted", score=100, most=100)
    return sent


def anew(receiver, *contest, scores=False):
    managing.delete_webhook(receiver.webhook.id)
    receiver.register(*contest, scores=scores)


def types(receiver):
    return [payload["type"] for payload in receiver.news()]


def scores(receiver, *members):
    told = [payload["data"] for payload in receiver.news() if payload["type"] == "score.set"]
    return [tuple(data[member] for member in members) for data in told]


def grade(team, points):
    problem = Assignment.objects.get()
    give_grade(team.id, problem.id, points=points, max_score=100, note="Private", by="user:1")


def counted(jury, sent):
    read = jury.get(f"{API}/submissions/{sent.id}").json()
    [listed] = jury.get(f"{API}/submissions").json()["submissions"]
    assert listed["points"] == read["points"]
    return read["points"], read.get("overruledBy")


@first_in_gate("is_older", [False, True])
def test_a_change_of_times_removes_a_verdict_and_brings_it_back(cup, receiver, jury, accepted, is_older):
    receiver.news()
    if is_older:
        anew(receiver)

    Activity.objects.update(closes_at=accepted.created_at, freeze_at=None, thaw_at=None)
    assert types(receiver) == ["verdict.removed"]
    assert counted(jury, accepted) == (0, "time")

    Activity.objects.update(title="Another title")
    assert types(receiver) == []

    cup.at("running")
    assert types(receiver) == ["verdict.set"]
    assert counted(jury, accepted) == (100, None)


def test_a_verdict_that_was_outside_before_the_webhook_is_told_when_it_returns(cup, receiver, accepted):
    Activity.objects.update(closes_at=accepted.created_at, freeze_at=None, thaw_at=None)
    anew(receiver)
    assert types(receiver) == ["verdict.removed"]

    cup.at("running")
    assert types(receiver) == ["verdict.set"]


@pytest.mark.parametrize("before", ["nothing", "the webhook is added", "it is given up"])
def test_a_verdict_that_came_outside_the_times_is_told_when_it_counts(cup, receiver, jury, before):
    sent = cup.sent(cup.otters)
    if before == "the webhook is added":
        anew(receiver)
    elif before == "it is given up":
        queue.cancel(Job.objects.get().id, **JURY)
        assert types(receiver) == ["submission.given_up"]
        queue.rejudge(sent.id, **JURY)

    Activity.objects.update(closes_at=sent.created_at, freeze_at=None, thaw_at=None)
    assert types(receiver) == []
    cup.judge("Accepted")
    assert types(receiver) == []

    cup.at("running")
    assert types(receiver) == ["verdict.set"]


def test_only_the_clocks_of_the_teams_concerned_are_read(cup, receiver, jury, monkeypatch):
    cup.use_windows(60, started=(cup.otters, cup.ravens))
    receiver.news()
    cup.judged(cup.otters, "Accepted")
    read, rules_of = set(), outside_time.rules_of

    def watched(*args, timetable):
        read.update(team for team, _ in timetable.starts)
        return rules_of(*args, timetable=timetable)

    monkeypatch.setattr(outside_time, "rules_of", watched)

    assert types(receiver) == ["verdict.set"]
    assert read == {str(cup.otters.id)}


def test_facts_are_not_asked_for_without_a_change_or_by_icpc_rules(cup, receiver, monkeypatch):
    monkeypatch.setattr("contests.features.webhooks.scores.present_points", pytest.fail)
    note_scores(receiver.webhook, cup.activity, Changes(teams={str(cup.otters.id)}))
    cup.activity.scoring = "best"
    note_scores(receiver.webhook, cup.activity, Changes())

    assert not receiver.webhook.messages.exists()


def test_a_submission_without_a_grade_is_read_without_the_board(cup, jury, accepted, monkeypatch):
    monkeypatch.setattr("contests.api.submission_responses.board_of", None)
    grade(cup.ravens, 10)

    assert counted(jury, accepted) == (100, None)


@pytest.mark.exhaustive
def test_a_webhook_that_asks_gets_the_scores_so_far_and_each_change(cup, receiver, jury, accepted):
    anew(receiver, scores=True)
    [first] = receiver.news()
    [read] = jury.get(f"{API}/teams/{cup.otters.id}/scores").json()["scores"]
    assert read["settled"]
    assert (first["type"], first["data"]) == ("score.set", read | {"activity": "cup"})
    assert (read["problem"], read["points"], read["maxPoints"]) == ("A", 100, 100)

    grade(cup.otters, 10)
    assert scores(receiver, "points", "graded") == [(10, True)]
    assert counted(jury, accepted) == (10, "grade")

    grade(cup.otters, None)
    assert scores(receiver, "points", "maxPoints", "excused") == [(0, 0, True)]

    take_grade_back(cup.otters.id, Assignment.objects.get().id, by="user:1")
    assert scores(receiver, "points", "graded") == [(100, False)]

    rulings.disqualify(cup.otters.id, **JURY)
    assert scores(receiver, "points", "disqualified") == [(0, True)]
    assert counted(jury, accepted) == (0, "disqualification")

    rulings.reinstate(cup.otters.id, by="user:1")
    assert scores(receiver, "points", "disqualified") == [(100, False)]

    cup.judged(cup.otters, "Wrong answer", score=0)
    assert types(receiver) == ["verdict.set"]


def test_a_webhook_that_did_not_ask_gets_no_score(cup, receiver, accepted):
    grade(cup.otters, 10)
    rulings.disqualify(cup.ravens.id, **JURY)

    assert types(receiver) == ["verdict.set"]


def test_a_removed_problem_takes_its_scores_along(cup, receiver, jury):
    anew(receiver, scores=True)
    rulings.disqualify(cup.ravens.id, **JURY)
    assert types(receiver) == ["score.set"]

    removal.remove(Assignment.objects.get())

    assert types(receiver) == ["score.removed"]


def test_only_the_jury_reads_scores_and_what_overrules_a_submission(cup, accepted):
    grade(cup.otters, 10)
    pupil = logged_in(cup.otters.user)

    assert "overruledBy" not in pupil.get(f"{API}/submissions/{accepted.id}").json()
    for reader in (pupil, logged_in(StaffFactory(role="clarifications"))):
        assert reader.get(f"{API}/teams/{cup.otters.id}/scores").status_code == 403


def test_a_contests_webhook_is_told_of_a_newcomers_practice(cup, receiver, accepted):
    ContestOptions.objects.create(activity=cup.activity, practice_for_all=True)
    end = accepted.created_at + timedelta(microseconds=1)
    Activity.objects.update(closes_at=end, freeze_at=None, thaw_at=None)
    anew(receiver, cup.activity)
    copy = copies.enter(cup.activity, UserFactory())
    newcomer = copy.participants.get()

    Cup(copy, newcomer, newcomer).judged(newcomer, "Accepted")

    [payload] = receiver.news()
    assert (payload["data"]["activity"], payload["data"]["practice"]) == (copy.slug, True)
