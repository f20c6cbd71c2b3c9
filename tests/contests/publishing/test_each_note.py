"""Each condition of the rows, columns and notes in the results that the jury downloads."""

import csv
import io

import pytest

from contests.admin.problems.detail_view import CHANGE_PACKAGES
from contests.features.gradebook.grades import give_grade
from contests.models import Activity, Assignment, Participant
from contests.pools.routing import assign
from contests.submissions import rulings
from judging.queue.exclude import exclude
from tests import factories
from tests.support.pages.site import files_apart
from tests.support.scenes.checker import checked, publish
from tests.support.scenes.operators import client

__all__ = ["client", "files_apart"]

DESK = "/admin/contest/cup/"
BY = {"by": "user:1", "reason": "appeal"}


def table(client, query=""):
    text = client.get(f"{DESK}results.csv{query}").content.decode("utf-8-sig")
    return {row["team"]: row for row in csv.DictReader(io.StringIO(text))}


def column(client, heading, query=""):
    return {team: row[heading] for team, row in table(client, query).items()}


def accept_by_hand(cup, team):
    sent = cup.judged(team, "Wrong answer")
    rulings.set_verdict(sent.id, verdict="Accepted", points=[100], max_score=100, **BY)
    return sent


def grade(team, letter, points):
    problem = Assignment.objects.get(slug=letter)
    give_grade(team.id, problem.id, points=points, max_score=100, note="", by="user:1")


def test_a_verdict_by_hand_is_noted_only_while_its_submission_counts(cup, client):
    accept_by_hand(cup, cup.otters)
    exclude(accept_by_hand(cup, cup.ravens).id, **BY)

    assert column(client, "notes") == {"Otters": "verdict set by hand: A", "Ravens": ""}


def test_a_grade_and_an_excuse_replace_the_note_on_a_verdict(cup, client):
    Activity.objects.update(scoring="best")
    accept_by_hand(cup, cup.ravens)
    grade(cup.ravens, "A", 40)
    grade(cup.otters, "A", None)

    assert column(client, "notes") == {"Ravens": "graded by hand: A", "Otters": "excused: A"}


def test_each_part_has_the_sum_of_its_own_problems(cup, client):
    Activity.objects.update(scoring="best")
    second = factories.RoundFactory(activity=cup.activity, position=2, title="Second")
    for position, letter in enumerate("BC"):
        assign(second, factories.work().problem, slug=letter, position=position)
    for letter, points in zip("ABC", (1, 20, 40), strict=True):
        grade(cup.ravens, letter, points)

    assert list(table(client)["Ravens"].items())[5:] == [
        ("points", "61"),
        ("First: A", "1"),
        ("Second: B", "20"),
        ("Second: C", "40"),
        ("First: total", "1"),
        ("Second: total", "60"),
        ("notes", "graded by hand: First: A, Second: B, Second: C"),
    ]


@pytest.mark.parametrize(("scoring", "note"), [("icpc", "the jury added 7 min"), ("best", "")])
def test_the_jurys_minutes_are_noted_only_where_time_decides(cup, client, scoring, note):
    Activity.objects.update(scoring=scoring)
    Participant.objects.filter(id=cup.ravens.id).update(penalty_minutes=7)

    assert column(client, "notes") == {"Ravens": note, "Otters": ""}


def test_a_groups_table_has_its_own_teams_and_places(cup, client):
    Participant.objects.filter(id=cup.ravens.id).update(groups=["East"])
    cheats = factories.ParticipantFactory(activity=cup.activity, name="Cheats")
    rulings.disqualify(cheats.id, **BY)
    cup.judged(cup.otters, "Accepted")

    assert column(client, "place") == {"Otters": "1", "Ravens": "2", "Cheats": ""}
    assert column(client, "place", "?group=East") == {"Ravens": "1"}


def test_the_contest_package_needs_each_of_its_permissions(cup):
    needed = {
        "judging.view_submission",
        "judging.view_submissionfile",
        CHANGE_PACKAGES,
        "contests.view_participant",
        "contests.view_clarification",
    }
    address = f"{DESK}package.zip"

    for lacking in sorted(needed):
        account = factories.StaffFactory(permissions=needed - {lacking})
        assert factories.logged_in(account).get(address).status_code == 403, lacking
    account = factories.StaffFactory(permissions=needed)
    assert factories.logged_in(account).get(address).status_code == 200


def test_the_checker_tells_of_a_disqualification_after_the_publication(cup, tmp_path):
    document = publish(cup.activity)
    rulings.disqualify(cup.otters.id, **BY)
    assert "have changed since" in checked(document, tmp_path)
