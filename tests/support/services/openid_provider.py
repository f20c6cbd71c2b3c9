"""An OpenID provider of others' making, which runs on this machine. A test file that imports both fixtures has a site that uses it."""

import os
import subprocess

import httpx
import pytest

from config.settings_parts import account_settings
from tests.support.harness.tools import tool_folder

SERVE = """
import sys, threading
from oidc_provider_mock import app
from werkzeug.serving import make_server

server = make_server("127.0.0.1", 0, app(require_nonce=True), threaded=True)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(server.server_port, flush=True)
sys.stdin.read()  # until the tests end, even if they are killed
"""


@pytest.fixture(scope="module")
def provider():
    command = [tool_folder("oidc-provider-mock") / "python", "-c", SERVE]
    environment = os.environ | {"AUTHLIB_INSECURE_TRANSPORT": "1"}
    with subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        port = int(server.stdout.readline())
        with httpx.Client(base_url=f"http://127.0.0.1:{port}", trust_env=False, timeout=60) as http:
            http.put("/users/4711", json={"preferred_username": "heron", "name": "Grey Heron"}).raise_for_status()
            yield http


@pytest.fixture(autouse=True)
def with_provider(provider, settings, monkeypatch):
    for name, value in {"ISSUER": str(provider.base_url), "CLIENT_ID": "assize", "CLIENT_SECRET": "secret", "NAME": "School"}.items():
        monkeypatch.setenv(f"ASSIZE_OPENID_{name}", value)
    monkeypatch.setenv("AUTHLIB_INSECURE_TRANSPORT", "1")
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    monkeypatch.setattr("contests.site.accounts.openid.TIMEOUT_SECONDS", 60)
    settings.OPENID = account_settings.openid_provider()
