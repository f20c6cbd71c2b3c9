"""Which addresses are refused. The resolver is a stub, and so is the transport unless it leads to our own listener."""

import socket

import httpx
import pytest
from django.core.exceptions import ValidationError

from contests.features.webhooks import posting
from contests.features.webhooks.addresses import NEVER, PRIVATE, validate_url
from contests.features.webhooks.posting import Outcome, post_all
from runners.agent.client import tls
from tests.support.services.webhooks import receiving

pytestmark = pytest.mark.quick

SECRET = "whsec_c2VjcmV0"
PUBLIC = "93.184.216.34"
PRIVATE_ONES = ["127.0.0.1", "10.1.2.3", "192.168.0.1", "100.64.0.1", "::1", "fd00::1", "fec0::1", "::ffff:10.0.0.1", "64:ff9b::a00:1"]
SPECIAL_ONES = ["169.254.0.1", "fe80::1", "0.0.0.0", "::", "224.0.0.1", "255.255.255.255", "::ffff:169.254.0.1", "2002:a9fe:1::"]


class Network:
    def __init__(self):
        self.addresses = []
        self.requests = []

    def post(self, *addresses):
        self.addresses = addresses
        [outcome] = post_all("https://course.invalid:8443/in?key=1", [SECRET], {"1": "{}"})
        return outcome


@pytest.fixture
def network(monkeypatch):
    network = Network()

    async def answer(_transport, request):
        network.requests.append(request)
        return httpx.Response(204)

    monkeypatch.setattr(socket, "getaddrinfo", lambda *_: [(0, 0, 0, "", (address, 0)) for address in network.addresses])
    monkeypatch.setattr(httpx.AsyncHTTPTransport, "handle_async_request", answer)
    return network


def test_a_name_with_any_private_address_is_refused_at_each_attempt(network):
    assert {network.post(PUBLIC, address) for address in PRIVATE_ONES} == {Outcome(failure=PRIVATE)}
    assert network.requests == []


def test_the_setting_allows_private_addresses_but_no_special_ones(network, settings):
    settings.WEBHOOKS_ALLOW_PRIVATE = True

    assert {network.post(address) for address in SPECIAL_ONES} == {Outcome(failure=NEVER)}
    assert network.requests == []
    assert {network.post(address) for address in PRIVATE_ONES} == {Outcome(204)}


def test_the_request_goes_to_the_address_that_was_checked(network):
    network.post(PUBLIC)

    [request] = network.requests
    assert request.url == f"https://{PUBLIC}:8443/in?key=1"
    assert (request.headers["Host"], request.extensions["sni_hostname"]) == ("course.invalid:8443", "course.invalid")


def test_the_certificate_must_be_that_of_the_name(certified, settings, monkeypatch):
    settings.WEBHOOKS_ALLOW_PRIVATE = True
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_: [(0, 0, 0, "", ("127.0.0.1", 0))])
    monkeypatch.setattr(posting, "_certificates", tls.context)
    with receiving(certified) as receiver:
        receiver.secret = SECRET
        [right], [wrong] = (
            post_all(f"https://{name}.example:{receiver.server_port}/", [SECRET], {"1": "{}"}) for name in ("judge", "other")
        )

    assert right == Outcome(204)
    assert "certificate" in wrong.failure


@pytest.mark.parametrize(
    "url",
    [
        *("", "course.invalid", "ftp://course.invalid", "https://", "https://a b.invalid", "https://a.invalid/\n", "http://a[.invalid"),
        *("https://a.invalid:99999", "https://me:word@a.invalid", "https://a.invalid/#part", "https://[::1", "https://xn--.invalid"),
        *("http://localhost:9000", "http://LOCALHOST./", "http://127.0.0.1", "http://[::1]/", "http://10.0.0.1/"),
    ],
)
def test_a_bad_address_is_refused_at_once(network, url):
    with pytest.raises(ValidationError):
        validate_url(url)
