"""`start` behind nginx with TLS. ASSIZE_PUBLIC_URL is enough for a login."""

import re
import ssl

import httpx
import pytest
from django.core import signing
from django.urls import reverse

from config.operations.doctor.proxy import HEADER
from tests.support.servers.deployment import nginx
from tests.support.servers.standalone import standalone

pytestmark = pytest.mark.exhaustive
PASSWORD = "chalk and blackboard"
CLIENT = "127.0.0.3"


def send_form(client, path, origin, **fields):
    client.get(path).raise_for_status()
    form = {"username": "teacher", "csrfmiddlewaretoken": client.cookies["csrftoken"], **fields}
    return client.post(path, data=form, headers={"Origin": origin})


def as_seen(client, site):
    """Return the scheme and the address that the site takes for this client's."""
    proof = signing.dumps("", salt=HEADER, key=(site.data / "secret").read_text())
    seen = client.get(reverse("doctor"), headers={HEADER: proof}).json()
    return seen["scheme"], seen["address"]


def test_an_operator_logs_in_and_forwarded_headers_still_need_their_setting(tmp_path):
    with standalone() as site, nginx(tmp_path, [site.port]) as (url, _):
        site.env["ASSIZE_PUBLIC_URL"] = url
        options = ["--lan", "127.0.0.1", "--no-runner"]
        site.start(*options)
        trust = ssl.create_default_context(cafile=tmp_path / "fullchain.pem")
        transport = httpx.HTTPTransport(verify=trust, local_address=CLIENT)
        with httpx.Client(base_url=url, transport=transport, trust_env=False, timeout=60) as client:
            setup = re.search(r"/admin/setup/\S+", site.output)[0]
            assert send_form(client, setup, url, password1=PASSWORD, password2=PASSWORD).status_code == 302
            client.cookies.clear()

            foreign = send_form(client, "/admin/login/", "https://other.example", password=PASSWORD)
            assert foreign.status_code == 403
            assert "came from another origin" in foreign.text
            assert client.get("/admin/health/").status_code == 302

            assert send_form(client, "/admin/login/", url, password=PASSWORD).status_code == 302
            assert client.get("/admin/health/").status_code == 200
            assert as_seen(client, site) == ("http", "127.0.0.1")
            assert "has a path" not in site.output

            site.stop()
            # A path gets a warning, and stops nothing.
            site.env |= {"ASSIZE_PROXIES": "1", "ASSIZE_PUBLIC_URL": f"{url}/judge"}
            site.start(*options)
            assert as_seen(client, site) == ("https", CLIENT)
            assert "has a path" in site.output
