"""Keep count of a process's open streams, and ping them."""

import asyncio
import math
import resource
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import Context

from config.operations.server.mass_writing import write_to_all
from config.operations.server.server_sent import Connection, Event

MOST_STREAMS = 20_000
"""In one process, and at most half of the files that it may open."""
MOST_OF_A_TEAM = 20
CROWD = 500
"""From so many streams on, a process does its work for them in larger steps."""
PING_SECONDS = 15
PING_WAIT_SECONDS = 1.5
"""A ping waits so long for another event to go with."""
TEAMS_A_SECOND, OTHERS_A_SECOND = 100, 1000
"""The pace at which readers are told to come back after they have all lost their streams."""


class OpenStreams:
    """The connections of all contests. The task that pings them lives as long as the process."""

    def __init__(self) -> None:
        self._open: set[Connection] = set()
        self._of_teams: dict[str, dict[Connection, Callable[[], None]]] = {}
        """For each team's streams, the function that has its page looked at."""
        self._pinging: asyncio.Task[None] | None = None
        self.ping = self._new_ping()
        files, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
        self._most = MOST_STREAMS
        if files != resource.RLIM_INFINITY:
            self._most = min(MOST_STREAMS, files // 2)

    @property
    def is_crowded(self) -> bool:
        return len(self._open) >= CROWD

    @property
    def has_teams(self) -> bool:
        return bool(self._of_teams)

    def is_full_for(self, team: str) -> bool:
        """Return True if this reader gets no further stream. A quarter is kept for teams."""
        if not team:
            return len(self._open) >= self._most * 3 // 4
        return len(self._open) >= self._most or len(self._of_teams.get(team, ())) >= MOST_OF_A_TEAM

    @contextmanager
    def counting(
        self,
        connection: Connection,
        team: str,
        hurry: Callable[[], None],
    ) -> Iterator[None]:
        """Count a stream as open within the block."""
        if self._pinging is None:
            # An empty context, because the task outlives this request and its deadlines.
            self._pinging = asyncio.create_task(self._keep_pinging(), context=Context())
        self._open.add(connection)
        if team:
            self._of_teams.setdefault(team, {})[connection] = hurry
        try:
            yield
        finally:
            self._open.remove(connection)
            if team:
                del self._of_teams[team][connection]
                if not self._of_teams[team]:
                    del self._of_teams[team]

    def hurry(self, team: str) -> None:
        """Have a team's open pages looked at now."""
        for hurry in self._of_teams.get(team, {}).values():
            hurry()

    def end_all(self) -> None:
        for connection in self._open:
            connection.end()

    async def _keep_pinging(self) -> None:
        while True:
            await asyncio.sleep(PING_SECONDS - PING_WAIT_SECONDS)
            self.ping = self._new_ping()
            for connection in self._open:
                connection.ping = self.ping
            await asyncio.sleep(PING_WAIT_SECONDS)
            waiting = (connection for connection in self._open if connection.ping)
            await write_to_all(waiting, Connection.send_ping)

    def _new_ping(self) -> Event:
        """Return a ping, which says over how many seconds pages spread what they all do at once."""
        teams = sum(map(len, self._of_teams.values()))
        spread = teams / TEAMS_A_SECOND + (len(self._open) - teams) / OTHERS_A_SECOND
        return Event("ping", {"spread": math.ceil(spread)})
