"""A runner joins `start --lan` over its HTTPS, with the lines of the page Add a runner."""

import hashlib
import os
import re
import ssl
import subprocess
import sys

import httpx
import pytest

from config.launcher.launch import PROJECT
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.pages.reading import texts
from tests.support.scenes.runs import ADD, SUM
from tests.support.servers.standalone import HOST, standalone
from tests.support.servers.started_course import Course

PASSWORD = "chalk and blackboard"


def shown_fingerprint(site):
    certificate = ssl.PEM_cert_to_DER_cert(ssl.get_server_certificate((HOST, site.https_port)))
    return hashlib.sha256(certificate).digest().hex(":").upper()


def create_administrator(client, site):
    link = re.search(rf"{site.https_url}/admin/setup/\S+", site.output)[0]
    client.get(link).raise_for_status()
    form = {"username": "teacher", "password1": PASSWORD, "password2": PASSWORD}
    form["csrfmiddlewaretoken"] = client.cookies["__Secure-csrftoken"]
    assert client.post(link, data=form, headers={"Origin": site.https_url}).status_code == 302


def download(line):
    """Run the part of a line that downloads the installer."""
    return subprocess.run(line.partition("|")[0], shell=True, capture_output=True, text=True, check=False)


def fetches_the_runner(line, home):
    """Run the part of a line that downloads the runner, and return True if that succeeds."""
    (home / "runner-venv").mkdir(exist_ok=True)
    env = {"PATH": os.environ["PATH"], "HOME": str(home)}
    return subprocess.run(line.split(" && ")[2], shell=True, env=env, check=False).returncode == 0


@pytest.mark.exhaustive
@pytest.mark.languages("python3")
def test_a_runner_joins_over_https_and_judges_also_after_a_restart(tmp_path):
    needs.programs("wget", "curl", install="wget curl")
    with standalone() as site, httpx.Client(base_url=site.https_url, verify=False, trust_env=False, timeout=60) as client:
        site.env["no_proxy"] = HOST
        site.start("--no-runner")
        fingerprint = shown_fingerprint(site)
        assert fingerprint in site.output
        create_administrator(client, site)
        assert all(cookie.secure and cookie.name.startswith("__Secure-") for cookie in client.cookies.jar)

        service, _, with_curl, with_wget, run, *_ = texts(client.get("/admin/runners/runner/new/"), "#add-runner pre")
        service = f"no_proxy={HOST} {service}"
        assert "install_service" in download(service).stdout
        assert download(re.sub(r"sha256//\S{8}", "sha256//AAAAAAAA", service)).stdout == ""
        for line in (with_curl, with_wget):
            assert fetches_the_runner(line, tmp_path)
            assert not fetches_the_runner(re.sub(r"sha256//\S{8}", "sha256//AAAAAAAA", line), tmp_path)

        pin, _, options = run.partition(" assize-runner ")
        command = [sys.executable, "-m", "runners.agent", *options.replace("~", str(tmp_path)).split()]
        env = os.environ | dict([pin.split("=", 1)]) | {"no_proxy": HOST}
        runner = subprocess.Popen(command, cwd=PROJECT, env=env)
        try:
            until(lambda: client.get("/api/v1/runners").json()["runners"], 120)
            [waiting] = client.get("/api/v1/runners").json()["runners"]
            client.post(f"/api/v1/runners/{waiting['id']}/approve", json={}).raise_for_status()
            site.stop()
            site.start("--no-runner")
            assert shown_fingerprint(site) == fingerprint
            course = Course(site, SUM)
            assert course.verdict(course.submit(course.add_team(), "python3", "sum.py", ADD)) == "Accepted"
        finally:
            runner.terminate()
            runner.wait(60)
