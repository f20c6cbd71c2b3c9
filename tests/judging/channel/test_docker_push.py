"""Docker sends an index, with an attestation and perhaps several platforms."""

import io
import tarfile

import pytest

from judging import files
from judging.files.images import archive, push
from judging.files.images.manifest import OCI_MANIFEST, digest_of
from tests.judging.channel.pushing import a_manifest, json_of, put

ATTESTATION = "unknown"


@pytest.fixture
def parts(channel_site, key, problem):
    """Return a manifest for each architecture."""
    made = {name: a_manifest(channel_site, key, problem, config={"architecture": name}) for name in ("amd64", "arm64", ATTESTATION)}
    made[ATTESTATION]["layers"][0]["mediaType"] = "application/vnd.in-toto+json"
    return made


def index_of(parts: dict[str, dict]) -> dict:
    entries = []
    for name, part in parts.items():
        entry = {"mediaType": OCI_MANIFEST, "digest": digest_of(json_of(part)), "size": len(json_of(part))}
        if name == ATTESTATION:
            entry["annotations"] = {"vnd.docker.reference.type": "attestation-manifest"}
        entries.append(entry)
    return {"schemaVersion": 2, "manifests": entries}


@pytest.mark.exhaustive
@pytest.mark.parametrize("tag", ["latest", None], ids=["parts under the tag", "parts by digest"])
def test_an_image_with_an_attestation_makes_one_version(channel_site, key, problem, parts, tag):
    del parts["arm64"]

    answers = [put(channel_site, key, problem, part, tag or digest_of(json_of(part))) for part in parts.values()]
    answers.append(put(channel_site, key, problem, index_of(parts)))

    assert [answer.status_code for answer in answers] == [201] * 3
    assert problem.versions.exclude(image=None).get().image.digest == digest_of(json_of(parts["amd64"]))


@pytest.mark.exhaustive
def test_only_a_tag_changes_the_architecture(channel_site, key, problem, parts):
    for part in parts.values():
        put(channel_site, key, problem, part, digest_of(json_of(part)))

    for sent, tag, status, architecture in [
        (index_of(parts), "latest", 400, None),
        (parts["amd64"], "latest", 201, "amd64"),
        (parts["arm64"], "latest", 400, "amd64"),
        (index_of(parts), "latest", 201, "amd64"),
        (parts["arm64"], "switch-to-arm64", 201, "arm64"),
        (index_of(parts), "latest", 201, "arm64"),
    ]:
        assert put(channel_site, key, problem, sent, tag).status_code == status
        assert push.present_architecture(problem.id) == architecture


@pytest.mark.exhaustive
def test_an_archive_with_an_attestation_holds_one_image(problem, parts):
    del parts["arm64"]
    image, index = parts["amd64"], index_of(parts)
    blobs = [json_of(image), json_of(index)]
    for blob in (image["config"], *image["layers"]):
        with files.open_file(push.blob_of(problem.id, blob["digest"])) as opened:
            blobs.append(opened.read())
    members = {f"blobs/{digest_of(blob).replace(':', '/')}": blob for blob in blobs}
    members["index.json"] = json_of(index_of({"latest": index}))
    saved = io.BytesIO()
    with tarfile.open(fileobj=saved, mode="w") as tar:
        for name, content in members.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            tar.addfile(member, io.BytesIO(content))
    saved.seek(0)

    assert archive.take(problem.id, saved, by="user:1").digest == digest_of(json_of(image))
