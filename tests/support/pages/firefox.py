"""A real Firefox, as a fixture. Playwright drives only its own build, so this speaks the few commands of WebDriver that a test needs."""

import os
import shutil
import signal
import socket
import subprocess
from contextlib import suppress

import httpx
import pytest

from runners.conda_forge import Package, Unavailable, obtain
from tests.support.harness.patience import until
from tests.support.pages.classroom import HOST

GECKODRIVER = Package("geckodriver", "0.37.1")
ELEMENT = "element-6066-11e4-a52e-4f735466cecf"
"""WebDriver's key for a reference to an element."""


class Firefox:
    """One session. Elements are named by CSS selectors, and waited for."""

    def __init__(self, http: httpx.Client) -> None:
        self._http = http

    def command(self, path, **arguments):
        answer = self._http.post(path, json=arguments)
        assert answer.is_success, answer.text
        return answer.json()["value"]

    def open(self, url):
        self.command("url", url=url)

    def evaluate(self, expression):
        return self.command("execute/sync", script=f"return {expression}", args=[])

    def _element(self, selector):
        return self.command("element", using="css selector", value=selector)[ELEMENT]

    def click(self, selector):
        self.command(f"element/{self._element(selector)}/click")

    def press(self, keys):
        """Type into whatever has the focus."""
        strokes = [{"type": move, "value": key} for key in keys for move in ("keyDown", "keyUp")]
        self.command("actions", actions=[{"type": "key", "id": "keyboard", "actions": strokes}])

    def text(self, selector="body"):
        """Return the visible text of an element; nothing while there is none."""
        return self.evaluate(f"document.querySelector({selector!r})?.innerText ?? ''")


def _preferences(closed_port):
    """Everything but the classroom goes to a proxy that takes no connection, so Firefox's own requests never leave the machine."""
    return {
        "network.dns.localDomains": HOST,
        "network.dns.disablePrefetch": True,
        "network.trr.mode": 5,
        "network.proxy.type": 1,
        "network.proxy.http": "127.0.0.1",
        "network.proxy.http_port": closed_port,
        "network.proxy.ssl": "127.0.0.1",
        "network.proxy.ssl_port": closed_port,
        "network.proxy.no_proxies_on": HOST,
        "network.proxy.allow_bypass": False,
        "network.proxy.failover_direct": False,
        "network.captive-portal-service.enabled": False,
        "network.connectivity-service.enabled": False,
    }


def _programs():
    browser = shutil.which("firefox-esr") or shutil.which("firefox")
    if not browser:
        pytest.skip("needs Firefox: apt-get install firefox-esr")
    try:
        return browser, obtain(GECKODRIVER) / "geckodriver"
    except Unavailable as error:
        pytest.skip(f"needs geckodriver {GECKODRIVER.version} from conda-forge: {error}")


def _is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@pytest.fixture
def firefox(tmp_path):
    browser, geckodriver = _programs()
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    command = [geckodriver, "--port", str(port), "--websocket-port", "0", "--profile-root", tmp_path]
    # A session of its own, so that a kill takes the browser along.
    driver = subprocess.Popen(command, env={**os.environ, "HOME": str(tmp_path)}, stdout=subprocess.DEVNULL, start_new_session=True)
    try:
        with socket.socket() as closed, httpx.Client(timeout=120, trust_env=False) as http:
            closed.bind(("127.0.0.1", 0))
            until(lambda: _is_listening(port))
            options = {"binary": browser, "args": ["-headless"], "prefs": _preferences(closed.getsockname()[1])}
            wanted = {"moz:firefoxOptions": options, "timeouts": {"implicit": 60_000}}
            http.base_url = f"http://127.0.0.1:{port}/"
            session = Firefox(http).command("session", capabilities={"alwaysMatch": wanted})["sessionId"]
            http.base_url = f"http://127.0.0.1:{port}/session/{session}/"
            yield Firefox(http)
    finally:
        with suppress(ProcessLookupError):
            os.killpg(driver.pid, signal.SIGKILL)
        driver.wait()
