"""While nothing changes, a poll for open pages asks only whether that is so."""

from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from config.shared.database import database_now
from contests.site.live import snapshot, watch
from tests.support.pages.open_pages import Pages

BY_THE_CLOCK = {"urgent": (), "has_new_readers": False}


class Database:
    """The moment that polls read. The real one changes with every other test on the same server."""

    def __init__(self):
        self.moment = snapshot.Moment(database_now(), "first")

    def commit(self):
        self.moment = self.moment._replace(commits=f"{self.moment.commits}, another")

    def move_to(self, now):
        self.moment = self.moment._replace(now=now)


@pytest.fixture
def database(cup, monkeypatch):
    cup.at("running")
    database = Database()
    monkeypatch.setattr(watch, "read_moment", lambda: database.moment)
    monkeypatch.setattr(watch, "CHECK_SECONDS", (0, 0))
    return database


@pytest.fixture
def pages(cup, database):
    pages = Pages(cup)
    pages.add("/scoreboard")
    pages.add("", cup.ravens)
    pages.poll()
    return pages


def is_quiet(pages, **how):
    with CaptureQueriesContext(connection) as queries:
        pages.poll(**BY_THE_CLOCK | how)
    return not queries


@pytest.mark.django_db(transaction=True)
def test_a_commit_changes_the_moment(cup):
    before = snapshot.read_moment()

    cup.activity.save()

    assert snapshot.read_moment().commits != before.commits


def test_nothing_is_read_until_something_is_written(cup, pages, database):
    assert is_quiet(pages)

    cup.judged(cup.ravens, "Accepted")
    database.commit()

    assert pages.poll(**BY_THE_CLOCK) == pages.open
    assert is_quiet(pages)


def test_a_new_reader_is_served_in_the_quiet(pages):
    assert not is_quiet(pages, has_new_readers=True)


def test_the_end_is_told_at_once_although_nothing_is_written(cup, pages, database):
    database.move_to(cup.activity.closes_at - timedelta(seconds=1))
    pages.poll(**BY_THE_CLOCK)
    assert is_quiet(pages)

    database.move_to(cup.activity.closes_at)
    pages.poll(**BY_THE_CLOCK)

    assert [page.facts["stage"] for page in pages.open] == ["ended", "ended"]


def test_the_quiet_has_an_end(pages, database):
    database.move_to(database.moment.now + 2 * snapshot.LONGEST_QUIET)

    assert not is_quiet(pages)


def test_a_team_that_was_not_due_at_a_change_is_checked_when_it_is(cup, database, monkeypatch):
    seconds = [0]
    monkeypatch.setattr(watch, "CHECK_SECONDS", (2, 2))
    monkeypatch.setattr(watch, "time", type("Time", (), {"monotonic": lambda: seconds[0]}))
    pages = Pages(cup)
    own = pages.add("", cup.ravens)
    pages.poll()
    cup.sent(cup.ravens)
    database.commit()
    assert pages.poll(**BY_THE_CLOCK) == []
    assert is_quiet(pages)

    seconds[0] = 2

    assert pages.poll(**BY_THE_CLOCK) == [own]


def test_teams_that_one_poll_left_over_end_the_quiet(cup, pages, database, monkeypatch):
    monkeypatch.setattr(watch, "CHECK_SECONDS", (600, 600))
    pages.add("", cup.otters)
    pages.poll()
    database.move_to(cup.activity.closes_at)

    for _ in range(2):
        pages.poll(**BY_THE_CLOCK, most_teams=1)

    assert [page.facts["stage"] for page in pages.open] == ["ended"] * 3
