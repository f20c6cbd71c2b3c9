"""The open pages of the cup and their streams, without the server between them."""

from urllib.parse import urlsplit

from django.http import QueryDict

from contests.site.live import watch
from contests.site.live.subscription import Reader, Subscription
from contests.visibility.access import Role
from tests.factories import logged_in
from tests.support.pages.streams import Told, stream_address


class OpenPage(Told):
    """A page and its stream, without the server between them."""

    def __init__(self, client, door, reader):
        super().__init__()
        self.fresh = lambda: client.get(f"/contests/cup{door}")
        self.wanted = Subscription.of(reader, QueryDict(urlsplit(stream_address(self.fresh())).query))
        self.is_refused = False
        self._states = {}

    def receive(self, poll):
        self.is_refused = self.wanted in poll.refused
        rows, boards = poll.rows or {}, poll.boards or {}
        for name, state in (("page", poll.pages.get(self.wanted)), ("rows", rows.get(boards.get(self.wanted)))):
            if state is None:
                continue
            data = state.changes_since(self._states[name]) if name in self._states else state.whole()
            self._states[name] = state
            if data:
                self.take(name, data)
        if self.wanted in poll.own_parts and (own := poll.own_parts[self.wanted]()):
            self.take("own", own.whole())
        if poll.boards is not None and self.wanted not in poll.boards:
            self.rows = {}
            self._states.pop("rows", None)


class Pages:
    """The open pages of the cup."""

    def __init__(self, cup):
        self._cup = cup
        self._watch = watch.ContestWatch("cup")
        self.open = []

    def add(self, door, team=None, language="en"):
        client = logged_in(team.user) if team else self._cup.browser(Role.PUBLIC)
        client.cookies["django_language"] = language
        reader = Reader(Role.TEAM, str(team.id), team.user_id) if team else Reader()
        self.open.append(OpenPage(client, door, reader))
        return self.open[-1]

    def poll(self, **how):
        """Look at every page, or as `how` says. Return those that got an event."""
        wanted = {page.wanted for page in self.open}
        found = self._watch.poll(wanted, **{"urgent": wanted, "is_regular": True, **how})
        for page in self.open:
            page.events.clear()
            page.receive(found)
        return [page for page in self.open if page.events]

    def assert_fresh(self):
        self.poll()
        for page in self.open:
            page.assert_shows(page.fresh())
