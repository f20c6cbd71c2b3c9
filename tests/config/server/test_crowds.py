"""How a process spares itself and its runners while thousands of pages are open."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from itertools import count

import pytest

from config.operations.server import mass_writing
from config.operations.server.mass_writing import WRITES_A_TURN, Updates, write_to_all
from config.operations.server.server_sent import Connection, Event, Update, Version
from contests.serving import shared_pages
from contests.serving.shared_pages import SharedPages
from contests.site.live.rows import RowsState

pytestmark = pytest.mark.quick


def two_answers(policy, *, is_crowded, status="200 OK", cookie=b""):
    """Ask twice for a page that shows the number of its rendering."""
    renderings = count(1)

    def app(_environ, start_response):
        start_response(status, [("Content-Type", "text/html"), ("Cache-Control", policy), ("Content-Length", "1")])
        return [b"%d" % next(renderings)]

    async def ask():
        scope = {"method": "GET", "path": "/contests/cup/problems", "query_string": b"", "headers": [(b"cookie", cookie)]}
        with ThreadPoolExecutor(1) as pool:
            pages = SharedPages(app, pool, newcomers=lambda _, sessions: ["Otters"] * len(sessions), is_crowded=lambda: is_crowded)
            return [(await pages.answer(scope)).body for _ in range(2)]

    return asyncio.run(ask())


@pytest.mark.parametrize(
    ("policy", "how", "second"),
    [
        ("public", {"is_crowded": True}, b"1"),
        ("public", {"is_crowded": False}, b"2"),
        ("private", {"is_crowded": True}, b"2"),
        ("public", {"is_crowded": True, "status": "404 Not Found"}, b"2"),
        ("public", {"is_crowded": True, "cookie": b"sessionid=newcomer"}, b"2"),
    ],
)
def test_only_a_public_page_is_given_out_again_and_only_to_a_crowd(monkeypatch, policy, how, second):
    monkeypatch.setattr(shared_pages, "KEPT_SECONDS", 600)

    assert two_answers(policy, **how) == [b"1", second]


def test_a_kept_page_expires(monkeypatch):
    monkeypatch.setattr(shared_pages, "KEPT_SECONDS", 0)

    assert two_answers("public", is_crowded=True) == [b"1", b"2"]


def test_other_callers_are_served_between_the_writes_to_a_crowd():
    written, seen_by_the_caller = [], []

    async def write_beside_a_caller():
        asyncio.get_running_loop().call_soon(lambda: seen_by_the_caller.append(len(written)))
        await write_to_all(range(3 * WRITES_A_TURN), written.append)

    asyncio.run(write_beside_a_caller())

    assert seen_by_the_caller == [WRITES_A_TURN]
    assert len(written) == 3 * WRITES_A_TURN


def test_a_page_waits_until_all_updates_are_over_but_not_for_ever(monkeypatch):
    async def has_passed():
        updates = Updates()
        with updates.under_way():
            with updates.under_way():
                page = asyncio.create_task(updates.let_pass())
            await asyncio.sleep(0.01)
            during = page.done()
        await page
        return during

    monkeypatch.setattr(mass_writing, "LONGEST_WAIT_SECONDS", 600)
    assert not asyncio.run(has_passed())

    async def waits_of_two_pages():
        updates = Updates()
        with updates.under_way():
            await updates.let_pass()
            await asyncio.sleep(0.01)
            second = asyncio.create_task(updates.let_pass())
            await asyncio.sleep(0)
            return second.done()

    monkeypatch.setattr(mass_writing, "LONGEST_WAIT_SECONDS", 0.05)
    assert asyncio.run(waits_of_two_pages()), "the waits behind a stuck update add up"


def test_a_reader_that_falls_behind_skips_versions_and_a_ping_goes_with_the_next_event():
    versions = [Version("rows", RowsState("", ["1"], ["first"]), poll=1)]
    for poll in range(2, 5):
        versions.append(versions[-1].followed_by(RowsState("", ["1"], [f"of poll {poll}"]), poll))
    ping, bodies, is_free = Event("ping", {}), [], True

    def write_if_free(body):
        if is_free:
            bodies.append(body)
        return is_free

    async def send(message):
        bodies.extend(filter(None, [message.get("body")]))

    async def follow():
        nonlocal is_free
        reader = Connection({"headers": [], "assize.write_if_free": write_if_free}, send)
        following = asyncio.create_task(reader.follow())
        reader.offer(Update(versions[:1]))
        await asyncio.sleep(0)
        reader.ping = ping
        reader.offer(Update(versions[1:2]))
        reader.send_ping()
        is_free = False
        reader.offer(Update(versions[2:3]))
        reader.offer(Update(versions[3:4]))
        await asyncio.sleep(0)
        reader.end()
        await following

    asyncio.run(follow())

    assert bodies == [versions[0].whole.plain, versions[1].changes.plain + ping.plain, versions[3].whole.plain]
