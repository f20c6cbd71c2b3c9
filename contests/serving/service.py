"""Answer the requests for streams, shared pages and drafts of one server process."""

import re

from config.operations.server.admission import DRAFTS
from config.operations.server.process import ServerProcess
from config.operations.server.transfers import is_short
from config.operations.server.wsgi_request import Receive, Scope, Send
from config.operations.server.wsgi_stream import send_whole
from contests.serving.drafts import DraftBatches
from contests.serving.newcomers import newcomers
from contests.serving.page_streams import PageStreams
from contests.serving.shared_pages import SharedPages

EVENTS = re.compile(r"/contests/(?P<contest>[-a-zA-Z0-9_]+)/events")


class OpenPages:
    """The contests' entry in `SERVICES`."""

    def __init__(self, process: ServerProcess) -> None:
        self._admission = process.admission
        self._streams = PageStreams(process.app, process.pools, process.hub, process.updates, process.admission)
        self._shared = SharedPages(
            process.app,
            process.pools.shared,
            newcomers=newcomers,
            is_crowded=lambda: self._streams.is_crowded,
            updates=process.updates,
        )
        self._drafts = DraftBatches(process)
        process.hub.overhearers.append(self._streams)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> bool:
        if scope["method"] == "GET" and (events := EVENTS.fullmatch(scope["path"])):
            await self._streams.serve(events["contest"], scope, receive, send)
            return True
        if self._admission.refuses_at_once(scope):
            return False
        if scope["method"] == "POST" and is_short(scope) and (draft := DRAFTS.fullmatch(scope["path"])):
            await send_whole(await self._drafts.answer(draft["contest"], scope, receive), send)
            return True
        page = await self._shared.answer(scope)
        if page is not None:
            await send_whole(page, send)
        return page is not None
