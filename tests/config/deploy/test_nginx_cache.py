"""The shipped nginx file serves public pages by itself, and never a wrong one."""

import signal
import socket
import ssl

import httpx
import pytest
from django.conf import settings

from contests.visibility.access import Role
from tests.support.harness.patience import until
from tests.support.servers.deployment import ProductionServer, nginx

pytestmark = pytest.mark.exhaustive
BOARD = "/contests/cup/scoreboard"


@pytest.fixture
def proxy(cup, tmp_path):
    """A browser before nginx. The server needs no collected static files."""
    cup.at("running")
    server = ProductionServer(tmp_path / "server", ASSIZE_EMBEDDED="1")
    server.start()
    try:
        with nginx(tmp_path, [server.port]) as (url, _):
            trust = ssl.create_default_context(cafile=tmp_path / "fullchain.pem")
            with httpx.Client(base_url=url, verify=trust, trust_env=False, timeout=60) as browser:
                yield browser
    finally:
        server.http.close()
        server.end(signal.SIGKILL)


def protocol_of(port, folder) -> str:
    trust = ssl.create_default_context(cafile=folder / "fullchain.pem")
    trust.set_alpn_protocols(["h2", "http/1.1"])
    with trust.wrap_socket(socket.create_connection(("127.0.0.1", port), 60), server_hostname="127.0.0.1") as line:
        return line.selected_alpn_protocol()


def test_nginx_serves_each_reader_the_right_page_and_forgets_a_hidden_contest(cup, proxy, tmp_path):
    session = f"{settings.SESSION_COOKIE_NAME}={cup.browser(Role.TEAM).session.session_key}"
    assert protocol_of(proxy.base_url.port, tmp_path) == "h2"

    # The log names no server for an answer from the cache.
    until(lambda: proxy.get(BOARD).is_success and "- 200" in (tmp_path / "access.log").read_text().splitlines())
    assert 'lang="de" class="auto"' in proxy.get(BOARD, headers={"Accept-Language": "de"}).text
    assert 'lang="es" class="dark"' in proxy.get(BOARD, headers={"Cookie": "theme=dark; django_language=es"}).text
    assert "Log out" in proxy.get(BOARD, headers={"Cookie": session}).text
    proxy.cookies.clear()
    stranger = proxy.get(BOARD)
    assert 'lang="en" class="auto"' in stranger.text
    assert "Log out" not in stranger.text
    assert "Set-Cookie" not in stranger.headers

    cup.activity.public = False
    cup.activity.save()

    until(lambda: proxy.get(BOARD).status_code == 302)
    assert {proxy.get(BOARD).status_code for _ in range(5)} == {302}
