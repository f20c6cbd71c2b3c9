"""A director starts a contest now, ends it now, or adds minutes, without reckoning."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.schedule import practice
from tests.factories import ActivityFactory, ParticipantFactory, RoundFactory
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import words

pytestmark = pytest.mark.django_db
HOUR, MINUTE = timedelta(hours=1), timedelta(minutes=1)


@pytest.fixture
def contest(db):
    """A contest of five hours that starts in an hour; its second part begins an hour later."""
    start = database_now() + HOUR
    times = {"opens_at": start, "closes_at": start + 5 * HOUR, "freeze_at": start + 4 * HOUR, "thaw_at": start + 6 * HOUR}
    made = ActivityFactory(slug="cup", **times)
    RoundFactory(activity=made, position=1, title="First")
    RoundFactory(activity=made, position=2, title="Second", opens_at=start + HOUR)
    return made


def began(contest, ago):
    """Let the contest have begun so long ago."""
    by = database_now() - ago - contest.opens_at
    for name in ("opens_at", "closes_at", "freeze_at", "thaw_at"):
        setattr(contest, name, getattr(contest, name) + by)
    contest.save()


def act(client, contest, name, *, confirms=False, **said):
    return client.post(f"/admin/contests/activity/{contest.id}/{name}/", said, follow=True, confirms=confirms)


def offered(client, contest):
    """The shorter ways in the dialog that changes times."""
    asked = words(client.get(f"/admin/contests/activity/{contest.id}/change-times/"))
    return [way for way in ("Start now", "Add minutes", "End now") if way in asked]


def times(contest):
    contest.refresh_from_db()
    return contest.opens_at, contest.closes_at, contest.freeze_at, contest.thaw_at


def test_a_contest_starts_now_and_keeps_its_length(client, contest):
    team = ParticipantFactory(activity=contest)
    trial = practice.enter(team)
    assert offered(client, contest) == ["Start now"]
    before = database_now()

    assert "Cup has started, until" in words(act(client, contest, "start-now"))

    start, *others = times(contest)
    assert before <= start <= database_now()
    assert others == [start + 5 * HOUR, start + 4 * HOUR, start + 6 * HOUR]
    assert contest.rounds.get(position=2).opens_at == start + HOUR
    trial.refresh_from_db()
    assert trial.closes_at == start
    assert "The contest has started already." in words(act(client, contest, "start-now"))


@first_in_gate(("minutes_ago", "freeze", "thaw"), [(10, None, None), (270, "as it was", 1), (299, "as it was", 1)])
def test_a_contest_ends_now_whatever_its_freeze(client, contest, minutes_ago, freeze, thaw):
    began(contest, minutes_ago * MINUTE)
    frozen = contest.freeze_at
    assert offered(client, contest) == ["Add minutes", "End now"]

    assert "Cup has ended." in words(act(client, contest, "end-now", reason="The building is evacuated", confirms=True))

    _, end, freeze_at, thaw_at = times(contest)
    assert database_now() - MINUTE < end <= database_now()
    assert freeze_at == (frozen if freeze else None)
    assert thaw_at == (end + thaw * HOUR if thaw else None)
    assert offered(client, contest) == []
    assert "The contest is not running now." in words(act(client, contest, "end-now", reason="again"))


@pytest.mark.parametrize(("minutes_ago", "freeze_moves"), [(10, True), (270, False)])
def test_minutes_are_added_to_the_end_and_a_freeze_that_has_begun_stays(client, contest, minutes_ago, freeze_moves):
    began(contest, minutes_ago * MINUTE)
    _, end, freeze, thaw = times(contest)

    # Only the contest was moved back, so that of 270 minutes ends before its second part. The dialog says that.
    act(client, contest, "extend", minutes="15", reason="The printer was down", confirms=minutes_ago == 270)

    assert times(contest)[1:] == (end + 15 * MINUTE, freeze + freeze_moves * 15 * MINUTE, thaw + 15 * MINUTE)


def test_a_contest_that_has_not_started_is_neither_lengthened_nor_interrupted_nor_ended(client, contest):
    before = times(contest)
    cut = {f"{name}_at": f"{contest.opens_at + hours * HOUR:%Y-%m-%dT%H:%M}" for name, hours in (("starts", 1), ("ends", 2))}

    longer = act(client, contest, "extend", minutes="15", reason="The printer was down")
    interrupted = act(client, contest, "interrupt", ends_later="on", reason="power cut", **cut)
    ended = act(client, contest, "end-now", reason="The building is evacuated")

    assert "The contest has not started yet." in words(longer)
    assert "The contest has not started yet." in words(interrupted)
    assert "The contest is not running now." in words(ended)
    assert times(contest) == before
    assert not contest.interruptions.exists()


@pytest.mark.exhaustive
def test_a_revealed_scoreboard_stays_revealed_in_a_longer_contest(client, contest):
    began(contest, 270 * MINUTE)
    act(client, contest, "reveal", reason="We show it live", confirms=True)
    shown = times(contest)[3]
    said = {"title": "Cup", "opens_at": f"{contest.opens_at:%Y-%m-%dT%H:%M:%S}", "length": "6:00", "reason": "The printer was down"}

    act(client, contest, "extend", minutes="15", reason="The printer was down", confirms=True)
    act(client, contest, "change-times", **said, confirms=True)

    assert contest.opens_at + 359 * MINUTE < times(contest)[1]
    assert times(contest)[3] == shown


def test_a_part_that_ends_with_the_contest_still_does_after_it_ended_now(client, contest):
    began(contest, 270 * MINUTE)
    contest.rounds.filter(position=2).update(opens_at=contest.opens_at, closes_at=contest.closes_at)

    act(client, contest, "end-now", reason="The building is evacuated", confirms=True)

    assert contest.rounds.get(position=2).closes_at is None


def test_a_shorter_length_ends_a_contest_whose_freeze_was_longer(client, contest):
    began(contest, 30 * MINUTE)
    said = {"title": "Cup", "opens_at": f"{contest.opens_at:%Y-%m-%dT%H:%M:%S}", "freeze": "60", "reveal": "60", "reason": "No power"}

    act(client, contest, "change-times", length="0:40", **said, confirms=True)
    now = database_now()
    _, end, freeze, _ = times(contest)
    assert now + 9 * MINUTE < end <= now + 10 * MINUTE
    assert now - MINUTE < freeze <= now, "what everybody saw is not hidden again"


def test_a_shorter_length_than_was_played_ends_the_contest_without_a_freeze(client, contest):
    began(contest, 30 * MINUTE)
    said = {"title": "Cup", "opens_at": f"{contest.opens_at:%Y-%m-%dT%H:%M:%S}", "freeze": "60", "reveal": "60", "reason": "No power"}

    act(client, contest, "change-times", length="0:20", **said, confirms=True)

    assert times(contest)[1] < database_now()
    assert times(contest)[2] is None
    assert "must be shorter" in words(act(client, contest, "change-times", length="5:00", **(said | {"freeze": "300"})))
