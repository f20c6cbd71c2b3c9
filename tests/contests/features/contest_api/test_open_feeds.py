"""Feeds that stay open at a real server."""

import signal
from contextlib import ExitStack

import pytest

from contests.features.clarifications import questions as clarifications
from contests.models import ApiKey
from tests.support.apis.contest_api import Tool, changes
from tests.support.servers.live_server import Server

MORE_THAN_THREADS = 30


@pytest.fixture
def server(cup, settings):
    running = Server(settings.DATA_DIR)
    running.start()
    yield running
    running.end(signal.SIGKILL)
    running.http.close()


def read_until(tool, lines, kind):
    return next(event for event in map(tool.take, filter(None, lines)) if event["type"] == kind)


@pytest.mark.exhaustive
def test_open_feeds_get_changes_until_their_key_is_revoked_or_the_server_stops(cup, server):
    cup.at("running")
    team, jury = Tool.of_team(cup.ravens), Tool.with_key(cup.activity)
    address = f"http://127.0.0.1:{server.port}{team.url}"
    with ExitStack() as stack:
        tools = [jury, team, *(Tool(cup.activity) for _ in range(MORE_THAN_THREADS))]
        feeds = {tool: stack.enter_context(server.http.stream("GET", f"{address}/event-feed", headers=tool.headers)) for tool in tools}
        lines = {tool: feed.iter_lines() for tool, feed in feeds.items()}
        for tool in tools:
            read_until(tool, lines[tool], "state")
        long_program = {"data": {"problem": "sum", "language": "python3"}, "files": {"code[]": ("a.py", b"#" * 100_000)}}
        answer = server.http.post(f"{address}/submissions", headers=team.headers, **long_program)
        assert answer.is_success, answer.text
        sent = answer.json()
        for tool in tools:
            assert read_until(tool, lines[tool], "submissions")["data"] == (sent if tool.headers else sent | {"files": []})
        assert server.http.get(f"{address}/event-feed?stream=false").text.count('"type":"submissions"') == 1

        ApiKey.objects.all().delete()
        assert not any(lines[jury])
        server.end(signal.SIGTERM)
        assert not any(lines[team])

    cup.judge("Accepted")
    assert changes(team.follow(), without=("awards", "problems")) == ["judgements"]


@pytest.mark.exhaustive
def test_the_server_sends_the_older_forms_and_nothing_after_the_end_of_updates(cup, server):
    cup.at("results shown")
    cup.publish(winner="Otters")
    jury = Tool.with_key(cup.activity)
    address = f"http://127.0.0.1:{server.port}/api/ccs/2023-06/contests/cup/event-feed"

    def read():
        query = {"stream": "false"} | ({"since_id": jury.token, "since_token": jury.token} if jury.token else {})
        answer = server.http.get(address, params=query, headers=jury.headers)
        return [jury.take(line) for line in answer.text.splitlines() if line]

    first, *_, last = read()
    assert (first["data"]["penalty_time"], bool(last["data"]["end_of_updates"])) == (20, True)
    clarifications.ask(cup.ravens, "Why?", about=None)
    assert read() == []
