"""Days and weeks: a director makes them on the page Problems, and teams read their deadlines."""

from datetime import timedelta

import pytest
from django.core.management import call_command

from config.shared.database import database_now
from contests.models import Activity, Assignment, Round
from contests.visibility.access import Role
from judging.ledger.audit import audit
from tests.factories import RoundFactory
from tests.support.pages.reading import attributes, texts, words
from tests.support.problems.dropping import archive, drop, problem


def in_hours(hours):
    return database_now() + timedelta(hours=hours)


def typed(hours):
    return f"{in_hours(hours):%Y-%m-%dT%H:%M}"


@pytest.fixture
def second(cup):
    """The first part ends in an hour, and this one starts in two."""
    cup.at("running")
    Round.objects.update(closes_at=in_hours(1))
    return RoundFactory(activity=cup.activity, position=2, title="Second", opens_at=in_hours(2), pools=["lab"])


def test_the_clock_counts_to_the_next_deadline_and_names_its_part(cup, second, clock):
    client = cup.browser(Role.TEAM)

    def shown(address="/contests/cup"):
        return texts(client.get(address), ".clock")[0]

    assert (shown()[:3], shown()[8:]) == ("0:5", "left First")
    clock.forward(minutes=90)
    assert (shown()[:3], shown()[8:]) == ("0:2", "to the start Second")
    clock.forward(minutes=60)
    assert (shown()[:3], shown()[8:]) == ("1:2", "left Second")
    assert shown("/contests/cup/problems/A") == "Ended First"
    assert texts(client.get("/"), ".next .lead")[-1].endswith(f"{cup.activity.closes_at:%Y, %H:%M}"), "the deadline, not the start"
    page = client.get("/contests/cup/problems/A")
    assert texts(page, "#id_problem [value=A]") == ["A Zebra crossing (Ended)"]
    assert "The deadline has passed." in words(page)
    assert f"part={cup.activity.rounds.get(title='First').id}" in attributes(page, "#stream", "data-address")[0]
    assert [text.split()[:2] for text in texts(client.get("/contests/cup"), ".part")] == [["First", "Ended:"], ["Second", "Deadline:"]]


@pytest.mark.exhaustive
def test_times_that_cannot_hold_are_refused(cup, second):
    cup.sent(cup.ravens)
    client, first = cup.browser(Role.JURY), Round.objects.get(position=1)
    refusals = [
        ({"opens_at": typed(-2)}, "The contest starts at"),
        ({"closes_at": typed(9)}, "The contest ends at"),
        ({"opens_at": typed(2), "closes_at": typed(1)}, "must start before it ends"),
        ({"length": "6:00"}, "The window is longer"),
        ({"length": "1:00"}, "1 submission would be outside"),
        ({"closes_at": typed(-0.5)}, "1 submission would be outside"),
    ]

    for fields, message in refusals:
        assert message in words(client.post(f"/admin/contests/round/{first.id}/adjust/", {"title": "Other", **fields}))

    assert Round.objects.get(position=1).title == "First"


def test_the_advanced_pages_do_not_move_a_deadline_past_a_submission(cup, second):
    cup.sent(cup.ravens)
    client, first = cup.browser(Role.JURY), Round.objects.get(position=1)
    day, hour = typed(-0.5).split("T")
    part = {"position": 1, "closes_at": typed(-0.5), "closes_at_0": day, "closes_at_1": hour}
    inline = {f"rounds-0-{name}": value for name, value in (part | {"id": first.id, "title": "Inline"}).items()}
    contest = {"title": "Cup", "rounds-TOTAL_FORMS": 1, "rounds-INITIAL_FORMS": 1}

    client.post(f"/admin/contests/round/{first.id}/change/", part | {"title": "Own page"})
    assert Round.objects.values_list("title", "closes_at").get(position=1) == ("Own page", first.closes_at)
    client.post(f"/admin/contests/activity/{cup.activity.id}/change/", contest | inline)
    assert Round.objects.values_list("title", "closes_at").get(position=1) == ("Inline", first.closes_at)


def test_a_clock_of_several_days_counts_days(cup):
    cup.at("running")
    Activity.objects.update(closes_at=in_hours(6 * 24 + 2.5))

    assert texts(cup.browser(Role.TEAM).get("/contests/cup"), ".time-row .clock")[0].startswith("6 d 2:2")


def test_a_moved_problem_follows_its_new_part(cup, second):
    cup.judged(cup.ravens, "Accepted")

    cup.browser(Role.JURY).post(f"/admin/contests/assignment/{Assignment.objects.get().id}/move/", {"part": second.id}, confirms=True)

    assert second.assignments.get().lane.pools == ["lab"]
    assert cup.browser(Role.TEAM).get("/contests/cup/problems/A").status_code == 404
    assert not audit().diverged


def test_a_new_problem_goes_only_to_the_part_that_was_named(cup, second, tmp_path):
    assert "Nothing was added. Choose the part" in words(drop(cup.browser(Role.JURY), cup.activity, owls=problem("Owls")))
    assert Assignment.objects.count() == 1

    for title in ("Owls", "Owls, corrected"):
        (tmp_path / "owls.zip").write_bytes(archive(problem(title)))
        call_command("import_problems", "cup", tmp_path / "owls.zip", part="Second")

    assert second.assignments.get().problem.title == "Owls, corrected"
