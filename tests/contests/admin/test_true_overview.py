"""The overview and the list of problems say what is true of this contest."""

import pytest

from contests.models import Activity, Assignment, Participant
from contests.pools import reservation
from contests.standings import Scoring
from judging import queue, rejudging
from judging.models import Rejudging
from tests import factories
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import elements, texts, words
from tests.support.problems.dropping import drop, problem

OVERVIEW = "/admin/contest/cup/"


@pytest.fixture(autouse=True)
def _running(cup):
    cup.at("running")


def test_overview_and_scoreboard_name_only_the_verdict_from_replaced_tests(cup, client):
    cup.judged(cup.ravens, "Accepted")
    cup.new_version()
    cup.judged(cup.otters, "Accepted")

    assert "Still with an earlier verdict: 1 submission." in words(client.get(OVERVIEW))
    assert texts(client.get(f"{OVERVIEW}scoreboard/"), ".az-warn ~ bdi") == [cup.ravens.name]


@pytest.mark.exhaustive
def test_a_replaced_package_needs_attention_until_it_is_rejudged(cup, client):
    cup.judged(cup.ravens, "Accepted")
    cup.new_version()
    cup.judged(cup.otters, "Accepted")
    assert "The tests or limits of A have changed. Still with an earlier verdict: 1 submission." in words(client.get(OVERVIEW))

    dialog = f"{OVERVIEW}rejudge/?problem=A"
    assert client.post(dialog, filled(client.get(dialog)) | {"reason": "New tests"}).status_code == 302
    queue.sweep()

    assert "have changed" not in words(client.get(OVERVIEW))
    cup.judge("Accepted")
    cup.judge("Accepted")
    assert "have changed" not in words(client.get(OVERVIEW))

    rejudging.cancel(Rejudging.objects.get(aside=True).id, by="system")

    assert "Still with an earlier verdict: 1 submission." in words(client.get(OVERVIEW))
    assert "Not settled: 1 result of A" in words(client.get(f"/admin/contests/activity/{Activity.objects.get().id}/publish/"))


@pytest.mark.exhaustive
@pytest.mark.parametrize("verdict", ["Accepted", "Wrong answer"])
def test_a_jury_solution_with_an_unexpected_verdict_needs_attention(cup, client, verdict):
    box = factories.box(problem_types=["icpc@1"])
    drop(client, cup.activity, B=problem("Oak") | {"submissions/accepted/sum.py": "print(3)"})
    client.post(f"{OVERVIEW}problems/try")
    queue.sweep()
    job = factories.claimed(box)
    queue.report(job.row.id, queue.Report(verdict=verdict), token=job.row.token, runner=box.id)
    queue.sweep()

    assert ("B is doubtful. A solution that should be accepted is not" in words(client.get(OVERVIEW))) is (verdict != "Accepted")


def test_only_the_machines_of_the_contest_are_shown(cup, client):
    boxes = [factories.box(name=name) for name in "abc"]
    assert texts(client.get(OVERVIEW), ".az-machines b") == ["a", "b", "c"]

    reservation.reserve(cup.activity.id, runners=[boxes[1].id], pool="hall")

    assert texts(client.get(OVERVIEW), ".az-machines b") == ["b"]


def test_a_guest_is_among_those_who_solved_as_well_as_among_those_who_tried(cup, client):
    Participant.objects.filter(id=cup.otters.id).update(ranked=False)
    for team in (cup.ravens, cup.otters):
        cup.judged(team, "Accepted")

    assert texts(client.get(OVERVIEW), ".az-solved") == ["A 2 of 2 teams"]


@pytest.mark.exhaustive
@pytest.mark.parametrize("scoring", [Scoring.ICPC, Scoring.BEST])
def test_points_that_would_not_count_are_warned_of_or_not_asked_for(cup, client, scoring):
    cup.at("before")
    Activity.objects.update(scoring=scoring)

    listed = drop(client, cup.activity, B=problem("Oak"), C=problem("Elm", "type: scoring\nlimits: {time_limit: 2}"))

    for page in (listed, client.get(OVERVIEW)):
        assert ("Partial points of A, C do not count" in words(page)) is (scoring is Scoring.ICPC)
    dialogs = {task.slug: client.get(f"/admin/contests/assignment/{task.id}/adjust/") for task in Assignment.objects.order_by("slug")}
    asked = "".join(letter for letter, page in dialogs.items() if elements(page, "[name=points][type=number]"))
    assert asked == ("ABC" if scoring is Scoring.ICPC else "B")
