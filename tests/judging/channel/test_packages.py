"""The package of a job, pulled as an OCI image by the runner that holds the job."""

import shutil
import subprocess
from uuid import UUID

import httpx
import pytest

from judging import queue
from judging.channel.oci_image import CONFIG
from judging.files.images.manifest import digest_of
from tests import factories
from tests.support.harness.patience import ANSWER_SECONDS, until
from tests.support.jobs.channel import ACCEPTED, OPERATOR, stored

PACKAGE = b"PK a package of some bytes" * 1000


@pytest.fixture
def told(channel_site, runner):
    """The frame of a job whose problem has a package."""
    channel_site.work = factories.work(package=factories.package(PACKAGE))
    wire = channel_site.connect(runner)
    job = channel_site.submit()
    told = wire.ask("ready")
    until(lambda: stored(job).heard)
    return told | {"wire": wire}


def pull(channel_site, path, token=None, method="GET"):
    headers = {"Authorization": f"Bearer {token}"} if token else {}
    return httpx.request(method, channel_site.served.http(path), headers=headers, timeout=ANSWER_SECONDS)


def addresses(told):
    return f"/v2/{told['config']['project']}/manifests/{told['config']['digest']}"


def test_the_manifest_and_what_it_names_are_pulled_with_the_jobs_token(channel_site, told):
    manifest = pull(channel_site, addresses(told), told["oci_token"])

    assert manifest.headers["Content-Type"] == "application/vnd.oci.image.manifest.v1+json"
    assert manifest.headers["Docker-Content-Digest"] == told["config"]["digest"] == digest_of(manifest.content)
    (layer,) = manifest.json()["layers"]
    blobs = f"/v2/{told['config']['project']}/blobs/"
    assert pull(channel_site, blobs + layer["digest"], told["oci_token"]).content == PACKAGE
    assert pull(channel_site, blobs + digest_of(CONFIG), told["oci_token"]).content == CONFIG
    assert layer["size"] == len(PACKAGE)


@pytest.mark.exhaustive
def test_head_says_the_same_without_the_body(channel_site, told):
    answer = pull(channel_site, addresses(told), told["oci_token"], "HEAD")

    assert (answer.status_code, answer.content) == (200, b"")
    assert answer.headers["Docker-Content-Digest"] == told["config"]["digest"]
    assert int(answer.headers["Content-Length"]) > 0


@pytest.mark.exhaustive
def test_the_registry_says_that_it_is_one(channel_site, told):
    assert pull(channel_site, "/v2/", told["oci_token"]).headers["Docker-Distribution-Api-Version"] == "registry/2.0"


@pytest.mark.exhaustive
@pytest.mark.parametrize("token", [None, "nonsense", "a.b.c", ""])
def test_without_a_good_token_there_is_a_challenge(channel_site, told, token):
    answer = pull(channel_site, addresses(told), token)

    assert answer.status_code == 401
    assert answer.headers["WWW-Authenticate"].startswith("Bearer realm=")
    assert answer.json()["errors"][0]["code"] == "UNAUTHORIZED"


def test_a_token_signed_by_somebody_else_opens_nothing(channel_site, told):
    head, body, _ = told["oci_token"].split(".")

    assert pull(channel_site, "/v2/", f"{head}.{body}.{'A' * 43}").status_code == 401


def test_another_repository_is_denied(channel_site, told):
    other = factories.work(package=factories.package(b"PK other"))

    answer = pull(channel_site, f"/v2/{other.problem.id}/manifests/{told['config']['digest']}", told["oci_token"])

    assert (answer.status_code, answer.json()["errors"][0]["code"]) == (403, "DENIED")


@pytest.mark.exhaustive
def test_another_digest_is_unknown(channel_site, told):
    project = told["config"]["project"]
    unknown = "sha256:" + "0" * 64

    assert pull(channel_site, f"/v2/{project}/manifests/{unknown}", told["oci_token"]).json()["errors"][0]["code"] == "MANIFEST_UNKNOWN"
    assert pull(channel_site, f"/v2/{project}/manifests/latest", told["oci_token"]).status_code == 404
    assert pull(channel_site, f"/v2/{project}/blobs/{unknown}", told["oci_token"]).json()["errors"][0]["code"] == "BLOB_UNKNOWN"


@pytest.mark.exhaustive
@pytest.mark.parametrize("method", ["POST", "PUT", "PATCH", "DELETE"])
def test_the_registry_is_only_read(channel_site, told, method):
    answer = pull(channel_site, addresses(told), told["oci_token"], method)

    assert (answer.status_code, answer.headers["Allow"]) == (405, "GET, HEAD")


def test_a_token_is_good_for_ten_minutes(still_clock, channel_site, told, clock):
    for _ in range(9):
        clock.forward(seconds=66)
        told["wire"].ask("heartbeat")
    assert pull(channel_site, "/v2/", told["oci_token"]).status_code == 200

    clock.forward(seconds=7)
    told["wire"].ask("heartbeat")

    assert pull(channel_site, "/v2/", told["oci_token"]).status_code == 401


def test_a_token_dies_with_its_lease(channel_site, told, clock):
    clock.forward(seconds=101)

    assert pull(channel_site, "/v2/", told["oci_token"]).status_code == 401


@pytest.mark.parametrize("end", ["finished", "cancelled"])
def test_a_token_dies_with_its_job(channel_site, told, end):
    if end == "finished":
        told["wire"].ask("running")
        told["wire"].ask("completed", job=told["uuid"], results=ACCEPTED)
        # An outcome is acknowledged before it ends the job.
        until(lambda: stored(told["uuid"]).state != "running")
    else:
        queue.cancel(UUID(told["uuid"]), by=OPERATOR, reason="a wrong problem")

    assert pull(channel_site, "/v2/", told["oci_token"]).status_code == 401


@pytest.mark.exhaustive
def test_a_problem_without_a_package_has_an_image_without_layers(channel_site, wire):
    channel_site.submit()
    told = wire.ask("ready")

    assert pull(channel_site, addresses(told), told["oci_token"]).json()["layers"] == []


def skopeo(channel_site, told, target, token):
    source = f"docker://127.0.0.1:{channel_site.served.port}/{told['config']['project']}@{told['config']['digest']}"
    command = ["skopeo", "--insecure-policy", "copy", "--src-tls-verify=false", f"--src-registry-token={token}", source, f"dir:{target}"]
    return subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)


@pytest.mark.exhaustive
@pytest.mark.skipif(shutil.which("skopeo") is None, reason="needs skopeo: apt-get install skopeo")
def test_skopeo_copies_a_package_and_only_with_the_jobs_token(channel_site, told, tmp_path, clock):
    copied = skopeo(channel_site, told, tmp_path / "image", told["oci_token"])
    assert copied.returncode == 0, copied.stderr
    assert any(file.read_bytes() == PACKAGE for file in (tmp_path / "image").iterdir())

    other = told | {"config": told["config"] | {"project": str(factories.work().problem.id)}}
    assert skopeo(channel_site, told, tmp_path / "a", "nonsense").returncode != 0
    assert "denied" in skopeo(channel_site, other, tmp_path / "b", told["oci_token"]).stderr.lower()
    clock.forward(seconds=601)
    assert "unauthorized" in skopeo(channel_site, told, tmp_path / "c", told["oci_token"]).stderr.lower()
