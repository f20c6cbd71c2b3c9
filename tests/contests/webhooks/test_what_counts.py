"""Times, grades and disqualifications reach a script, by webhook and in the API."""

from datetime import timedelta

import pytest

from contests.access import Role
from contests.gradebook.grades import give_grade, take_grade_back
from contests.models import Activity, Assignment, ContestOptions
from contests.practice import copies
from contests.problems import packages
from contests.submissions import rulings
from contests.webhooks import managing
from tests.factories import StaffFactory, UserFactory, logged_in
from tests.support.site import Cup

pytestmark = pytest.mark.slow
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


@pytest.mark.parametrize("is_older", [False, True])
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


def test_a_webhook_that_asks_gets_the_scores_so_far_and_each_change(cup, receiver, jury, accepted):
    anew(receiver, scores=True)
    [first] = receiver.news()
    [read] = jury.get(f"{API}/teams/{cup.otters.id}/scores").json()["scores"]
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

    packages.remove(Assignment.objects.get())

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
