"""Each condition by which a feed accepts a token, and sends an object to a reader."""

from types import SimpleNamespace
from uuid import UUID

import pytest

from contests.features.contest_api.feed import pages
from contests.features.contest_api.feed.pages import Cursor, Event, Page, UnknownToken

pytestmark = pytest.mark.quick

FEED = SimpleNamespace(id=UUID(int=1), epochs={"1": 5})
OWLS, BATS = UUID(int=2), UUID(int=3)


def token_of(cursor, team=OWLS):
    return f"{pages._tag(FEED.id, team)}-{pages._encrypted(cursor, FEED.id)}-{cursor.position}"


def test_a_token_is_for_its_own_team_and_does_not_show_whether_anything_changed():
    cursor = Cursor(1, 5, 5, 5, "08a")

    assert pages.cursor_of(token_of(cursor), FEED, OWLS) == cursor
    assert token_of(cursor) != token_of(cursor)
    for reader in (BATS, None):
        with pytest.raises(UnknownToken):
            pages.cursor_of(token_of(cursor), FEED, reader)


@pytest.mark.parametrize("versions", [(1, 6, 5, 5), (2, 0, 0, 0), (1, 4, 4, 5), (1, 5, 5, 4)])
def test_a_token_of_versions_that_the_feed_never_had_is_refused(versions):
    with pytest.raises(UnknownToken):
        pages.cursor_of(token_of(Cursor(*versions)), FEED, OWLS)


@pytest.mark.parametrize(
    ("cursor", "ended", "is_behind"),
    [
        (Cursor(since=4, until=5), None, True),
        (Cursor(since=5, until=5), None, False),
        (Cursor(since=4, until=4), 4, False),
        (Cursor(since=3, until=4, position="08"), 4, True),
        (Cursor(since=3, until=4, position="99"), 4, False),
    ],
)
def test_a_reader_is_behind_until_it_has_the_head_or_the_end(cursor, ended, is_behind):
    assert cursor.is_behind(SimpleNamespace(version=5, ended=ended)) is is_behind


def test_a_private_event_reaches_only_its_owner():
    event = Event("clarifications", "1", '{"id":"1"}', "cursor", OWLS, is_private=True)
    page = Page(FEED.id, [event], Cursor())
    assert [bool(page.lines(reader)) for reader in (OWLS, BATS, None)] == [True, False, False]
