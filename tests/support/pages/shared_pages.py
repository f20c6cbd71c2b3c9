"""Ask for a page as the server's memory of shared pages would be asked."""

import asyncio
from concurrent.futures import ThreadPoolExecutor

from django.db import connections
from django.test import Client

from config.operations.server.wsgi_request import Answer
from config.wsgi import application
from contests.serving.newcomers import newcomers
from contests.serving.shared_pages import ALONE, SharedPages


def shared(client: Client, door: str) -> Answer | None:
    """Ask the server's own memory as this browser; None when it leaves the answer to the application."""
    cookies = "; ".join(f"{name}={cookie.value}" for name, cookie in client.cookies.items())
    headers = [(b"host", b"testserver"), (b"cookie", cookies.encode()), (b"hx-request", b"true")]
    door, _, query = door.partition("?")
    path = door if door in ALONE else f"/contests/cup{door}"
    named = {"method": "GET", "path": path, "query_string": query.encode(), "headers": headers}

    async def ask() -> Answer | None:
        with ThreadPoolExecutor(1) as pool:
            try:
                return await SharedPages(application, pool, newcomers=newcomers).answer(named)
            finally:
                pool.submit(connections.close_all)

    return asyncio.run(ask())


def shared_page(client: Client, door: str) -> Answer:
    """Return the page that this browser shares with others."""
    page = shared(client, door)
    assert page is not None, door
    return page
