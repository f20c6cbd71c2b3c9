"""The client's address behind 0, 1 and 2 proxies that append or overwrite, with any header from the client."""

import pytest

CLIENT, OUTER, FORGED = "203.0.113.9", "198.51.100.7", "192.0.2.66"
HERE = "127.0.0.1"
"""The last proxy's address, or the client's own where there is no proxy: that of the connection."""


@pytest.fixture
def client_of(site):
    """Return whom the site takes for the client behind so many proxies that say this."""

    def ask(proxies, **headers):
        named = {name.replace("_", "-"): value for name, value in headers.items()}
        return site.http.get(f"{site.url}/address", params={"proxies": proxies}, headers=named).json()["client"]

    # The number holds from the next request on.
    yield lambda proxies, **headers: (ask(proxies), ask(proxies, **headers))[1]
    ask(0)


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("proxies", "forwarded", "client"),
    [
        pytest.param(0, None, HERE, id="no proxy"),
        pytest.param(0, FORGED, HERE, id="no proxy, forged"),
        pytest.param(1, CLIENT, CLIENT, id="one overwrites"),
        pytest.param(1, f"{FORGED}, {CLIENT}", CLIENT, id="one appends, forged"),
        pytest.param(1, f"{FORGED}, {FORGED},{CLIENT}", CLIENT, id="one appends, forged twice"),
        pytest.param(1, None, HERE, id="one says nothing"),
        pytest.param(2, f"{CLIENT}, {OUTER}", CLIENT, id="the outer overwrites, the inner appends"),
        pytest.param(2, f"{FORGED}, {CLIENT}, {OUTER}", CLIENT, id="both append, forged"),
        pytest.param(2, CLIENT, CLIENT, id="the outer overwrites, the inner passes it on"),
        pytest.param(1, f"{CLIENT}:50123", CLIENT, id="with a port"),
        pytest.param(1, "[2001:db8::1]:50123", "2001:db8::1", id="with a port, IPv6"),
        pytest.param(1, "fe80::1%eth0", "fe80::1", id="with a zone"),
        pytest.param(1, f"::ffff:{CLIENT}", CLIENT, id="IPv4 through a socket of IPv6"),
        pytest.param(1, f"[::ffff:{CLIENT}]:50123", CLIENT, id="the same with a port"),
        pytest.param(1, "unknown", HERE, id="no address"),
    ],
)
def test_the_client_is_whom_the_outermost_proxy_saw(client_of, proxies, forwarded, client):
    headers = {} if forwarded is None else {"X_Forwarded_For": forwarded}

    assert client_of(proxies, **headers) == client


@pytest.mark.exhaustive
def test_a_header_sent_in_two_lines_is_one(site, client_of):
    client_of(1)

    lines = [("X-Forwarded-For", FORGED), ("X-Forwarded-For", CLIENT)]

    assert site.http.get(f"{site.url}/address", headers=lines).json()["client"] == CLIENT


@pytest.mark.exhaustive
@pytest.mark.parametrize("proxies", [0, 1])
def test_no_other_header_names_the_client(client_of, proxies):
    headers = ("Forwarded", "X_Real_IP", "X_Client_IP", "Client_IP", "True_Client_IP", "CF_Connecting_IP", "X_Cluster_Client_IP", "Via")

    forged = dict.fromkeys(headers, FORGED) | {"Forwarded": f"for={FORGED}"}

    assert client_of(proxies, **forged) == HERE
