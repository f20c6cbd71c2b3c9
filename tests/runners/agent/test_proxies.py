"""The runner uses the environment's proxy for its server, and is not disturbed by any other."""

import os
import socket
import threading
from contextlib import closing, contextmanager
from unittest.mock import Mock

import pytest

from runners.agent.client.http import Http
from runners.agent.client.proxies import route_to
from runners.agent.client.responses import Unreachable
from runners.agent.client.websocket import ChannelApi
from runners.agent.errors import Unavailable

pytestmark = pytest.mark.quick

PROXY, SOCKS = "http://127.0.0.1:9", "socks5://127.0.0.1:9"
JUDGE = "https://judge.example.org:8443"


@pytest.fixture
def environment(monkeypatch):
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)

    def set_variables(**variables):
        for name, value in variables.items():
            monkeypatch.setenv(name, value)

    return set_variables


@contextmanager
def answering(status, *headers):
    """Answer one request. Yield the address, and a list that gets the request's first line."""
    heard = []

    def answer():
        with server.accept()[0] as connection:
            heard.append(connection.recv(65536).decode().splitlines()[0])
            connection.sendall("\r\n".join([f"HTTP/1.1 {status} X", "Content-Length: 0", *headers, "", ""]).encode())

    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=answer, daemon=True).start()
        yield f"http://127.0.0.1:{server.getsockname()[1]}", heard


def ask(transport, server):
    """Make one call, and return its status or why it failed."""
    try:
        if transport == "channel":
            return ChannelApi(Mock(), Mock(), server=server, key=None).claim(lease_s=60, wait_s=1)
        with closing(Http(server)) as http:
            return str(http.get("health", token=None).status)
    except Unreachable as error:
        return str(error)


@pytest.mark.parametrize(
    ("address", "variables", "chosen"),
    [
        (JUDGE, {"https_proxy": PROXY, "all_proxy": SOCKS}, "https_proxy"),
        (JUDGE, {"HTTPS_PROXY": PROXY}, "HTTPS_PROXY"),
        (JUDGE, {"HTTPS_PROXY": SOCKS, "https_proxy": "127.0.0.1:9"}, "https_proxy"),
        (JUDGE, {"ALL_PROXY": PROXY, "no_proxy": "ample.org,fd00::/8,,[,::,judge.example.org:1"}, "ALL_PROXY"),
        (JUDGE, {"http_proxy": "http://[", "socks_proxy": SOCKS}, ""),
        (JUDGE, {"HTTPS_PROXY": PROXY, "https_proxy": ""}, ""),
        ("wss://judge.example.org", {"https_proxy": PROXY, "all_proxy": SOCKS}, "https_proxy"),
        ("wss://judge.example.org", {"all_proxy": SOCKS}, ""),
        ("wss://judge.example.org", {"https_proxy": SOCKS, "wss_proxy": PROXY}, "wss_proxy"),
        ("ws://judge.example.org", {"https_proxy": PROXY}, "https_proxy"),
    ],
)
def test_one_variable_applies_to_an_address(environment, address, variables, chosen):
    environment(**variables)

    route = route_to(address)

    assert (route.variable, route.proxy) == (chosen, PROXY if chosen else None)


@pytest.mark.parametrize(
    ("address", "entry"),
    [
        *((JUDGE, entry) for entry in ("*", "Example.org", ".example.org", "*.example.org", "judge.example.org:8443", JUDGE)),
        *(("http://[fd00::7]:8000", entry) for entry in ("fd00::/8", "fd00::7", "[fd00::7]", "[fd00::7]:8000")),
        *(("http://192.0.2.7", entry) for entry in ("192.0.2.7", "192.0.2.0/24")),
    ],
)
def test_no_proxy_names_a_server_in_many_ways(environment, address, entry):
    environment(all_proxy=SOCKS, NO_PROXY=f"localhost, {entry} ,fe80::/10")

    assert route_to(address).proxy is None


@pytest.mark.parametrize("transport", ["rest", "channel"])
@pytest.mark.parametrize(
    "value", ["socks5://me:secret@127.0.0.1:9", "socks://127.0.0.1:9", "http://me:secret@", "::", "127.0.0.1:99999", "http://xn--"]
)
def test_a_proxy_that_cannot_be_used_is_named_without_its_password(environment, transport, value):
    environment(HTTP_PROXY=value)

    with pytest.raises(Unavailable, match="the variable HTTP_PROXY") as refusal:
        ask(transport, "http://127.0.0.1:9")

    assert refusal.value.remedy.endswith("add 127.0.0.1 to no_proxy")
    assert "secret" not in refusal.value.reason


@pytest.mark.parametrize("transport", ["rest", "channel"])
def test_a_server_in_no_proxy_is_reached_whatever_else_is_set(environment, transport):
    environment(all_proxy=SOCKS, socks_proxy=SOCKS, https_proxy="::", http_proxy=PROXY, no_proxy="localhost,127.0.0.0/8,fd00::/8")
    with answering(503) as (server, heard):
        assert "503" in ask(transport, server)

    assert heard[0].startswith("GET /")


@pytest.mark.parametrize(("transport", "asked"), [("rest", "GET http://127.0.0.1:9/api/v1/health"), ("channel", "CONNECT 127.0.0.1:9")])
def test_both_transports_go_through_the_proxy(environment, transport, asked):
    with answering(503) as (proxy, heard):
        environment(http_proxy=proxy, no_proxy="fd00::/8")
        assert "503" in ask(transport, "http://127.0.0.1:9")

    assert heard == [f"{asked} HTTP/1.1"]


@pytest.mark.parametrize("transport", ["rest", "channel"])
@pytest.mark.parametrize("path", ["", "/proxy.pac"])
def test_a_failed_connection_names_the_variable_of_its_proxy(environment, transport, path):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        environment(http_proxy=f"http://me:secret@127.0.0.1:{closed.getsockname()[1]}{path}")
        said = ask(transport, "http://127.0.0.1:9")

    assert said.startswith("through the proxy in http_proxy: ")
    assert "secret" not in said


def test_a_redirect_names_the_address_to_use(environment):
    with answering(308, f"Location: {JUDGE}/api/v1/health") as (server, _):
        assert ask("rest", server).endswith(f"give --server {JUDGE}")
    with answering(302, f"Location: {JUDGE}/a;b?next=1&c=2") as (server, _):
        assert ask("rest", server).endswith(f"give --server '{JUDGE}/a;b'")
