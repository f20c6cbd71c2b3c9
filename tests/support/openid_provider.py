"""An OpenID provider of others' making, which runs on this machine. A test file that imports both fixtures has a site that uses it."""

import threading

import httpx
import pytest

from config import account_settings


@pytest.fixture(scope="module")
def provider():
    from oidc_provider_mock import app
    from werkzeug.serving import make_server

    server = make_server("127.0.0.1", 0, app(require_nonce=True), threaded=True)
    threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
    with httpx.Client(base_url=f"http://127.0.0.1:{server.server_port}", trust_env=False, timeout=60) as http:
        http.put("/users/4711", json={"preferred_username": "heron", "name": "Grey Heron"}).raise_for_status()
        yield http
    server.shutdown()


@pytest.fixture(autouse=True)
def with_provider(provider, settings, monkeypatch):
    for name, value in {"ISSUER": str(provider.base_url), "CLIENT_ID": "assize", "CLIENT_SECRET": "secret", "NAME": "School"}.items():
        monkeypatch.setenv(f"ASSIZE_OPENID_{name}", value)
    monkeypatch.setenv("AUTHLIB_INSECURE_TRANSPORT", "1")
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    monkeypatch.setattr("contests.site.accounts.openid.TIMEOUT_SECONDS", 60)
    settings.OPENID = account_settings.openid_provider()
