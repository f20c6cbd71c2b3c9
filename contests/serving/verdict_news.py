"""Hurry a team's open pages when the queue announces something about the team.

Without an announcement, the next regular check of the team finds the change.
"""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from contextvars import Context
from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import F, QuerySet

from config.shared.prepared import InArray, Parameter, prepared
from contests.serving.open_streams import OpenStreams
from judging import notify
from judging.errors import Refusal
from judging.models import Submission

PAUSE_SECONDS = 0.05
"""The time between two queries for the teams that have new verdicts."""
CROWDED_PAUSE_SECONDS = 0.25


class VerdictNews:
    """`call` runs a query in a thread. A task for that exists only while there are verdicts."""

    def __init__(
        self,
        streams: OpenStreams,
        call: Callable[[Callable[[], Any]], Awaitable[Any]],
    ) -> None:
        self._streams = streams
        self._call = call
        self._judged: set[UUID] = set()
        self._looking_up: asyncio.Task[None] | None = None

    def hear(self, events: list[notify.Event]) -> None:
        for event in events:
            match event:
                case notify.Concerns(subject):
                    self._streams.hurry(str(subject))
                case notify.Judged(submission) if self._streams.has_teams:
                    self._judged.add(submission)
        if self._judged and (self._looking_up is None or self._looking_up.done()):
            self._looking_up = asyncio.create_task(self._look_up_teams(), context=Context())

    async def _look_up_teams(self) -> None:
        while self._judged:
            submissions, self._judged = self._judged, set()
            with suppress(Refusal):
                for (author,) in await self._call(partial(_authors, list(submissions))):
                    self._streams.hurry(str(author))
            pause = CROWDED_PAUSE_SECONDS if self._streams.is_crowded else PAUSE_SECONDS
            await asyncio.sleep(pause)


@prepared
def _authors(submissions: Parameter) -> QuerySet[Submission, tuple[UUID | None]]:
    return Submission.objects.filter(InArray(F("id"), submissions)).order_by().values_list("author")
