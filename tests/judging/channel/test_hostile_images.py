"""What authors push by mistake or on purpose: a refusal with its reason, never an error, and never a job that no runner can read."""

import base64
import gzip
import io
import socket
import tarfile
import tracemalloc
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import httpx
import pytest
from django.test import Client

from judging.channel import tokens
from judging.errors import ImageUnusable
from judging.files.blobs import blob_name, local_path
from judging.files.images import IMAGE_TYPE, archive, push
from judging.files.images.manifest import digest_of
from judging.models import ImageBlob, JudgeImage, Problem, ProblemVersion
from judging.queue.missing_files import resume_found
from runners.keys import new_id
from tests import factories
from tests.factories import ProblemFactory, UserFactory
from tests.judging.channel.pushing import a_manifest, ask, json_of, push_blob, put
from tests.support.harness.patience import ANSWER_SECONDS

DEEP = b'{"a":' * 100_000 + b"1" + b"}" * 100_000
UNCLOSED = b"[]" * 200 + b'\\"' * 200_000
UNKNOWN = "sha256:" + "0" * 64


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "credentials", ["Basic é", "Basic " + base64.b64encode(b"\xff\xfe").decode(), "Basic", "Basic !", "Bearer é.é.é"], ids=ascii
)
def test_credentials_that_are_no_text_open_nothing(channel_site, credentials):
    for path in ("/v2/token", "/v2/"):
        answer = httpx.get(
            channel_site.served.http(path), headers=[(b"authorization", credentials.encode("latin-1"))], timeout=ANSWER_SECONDS
        )

        assert answer.status_code == 401


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "document",
    [DEEP, b'{"a": "\xff", ', b'{"annotations": ' + DEEP + b", ", b'{"a": ' + b"[" * 200 + b"]" * 200 + b", ", UNCLOSED],
    ids=["deep", "no text", "deep inside", "within Python's own limit", "unclosed"],
)
def test_a_manifest_that_cannot_be_kept_is_refused(channel_site, key, problem, document):
    good = json_of(a_manifest(channel_site, key, problem))
    answer = ask(
        channel_site,
        key,
        "PUT",
        f"/v2/{problem.id}/manifests/latest",
        content=document if document in (DEEP, UNCLOSED) else document + good[1:],
    )

    assert (answer.status_code, answer.json()["errors"][0]["code"]) == (400, "MANIFEST_INVALID")


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("changed", "words"),
    [
        ({"size": 8}, "another size"),
        ({"size": -1}, "$.layers[0].size"),
        ({"digest": UNKNOWN}, "not pushed"),
        ({"digest": "sha512:" + "0" * 128}, "$.layers[0].digest"),
        ({"mediaType": "application/spdx+json"}, "spdx"),
    ],
    ids=lambda value: str(value)[:30],
)
def test_a_manifest_that_lies_about_a_layer_is_refused_with_the_reason(channel_site, key, problem, changed, words):
    manifest = a_manifest(channel_site, key, problem)

    answer = put(channel_site, key, problem, manifest | {"layers": [manifest["layers"][0] | changed]})

    assert (answer.status_code, answer.json()["errors"][0]["code"]) == (400, "MANIFEST_INVALID")
    assert words in answer.json()["errors"][0]["message"]


@pytest.mark.exhaustive
def test_thousands_of_layers_and_an_index_are_refused_in_their_own_words(channel_site, key, problem):
    manifest = a_manifest(channel_site, key, problem)
    index = {"schemaVersion": 2, "manifests": [manifest["config"]]}
    answers = [put(channel_site, key, problem, sent) for sent in (manifest | {"layers": manifest["layers"] * 5000}, index)]

    assert [answer.status_code for answer in answers] == [400, 400]
    many, several = (answer.json()["errors"][0]["message"] for answer in answers)
    assert "123" in many
    assert "no image that was pushed" in several


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "config",
    [
        DEEP,
        b"\xff",
        b"[]",
        {"history": 5},
        {"history": ["a word"]},
        {"config": {"Entrypoint": "/judge"}},
        {"config": {"Cmd": [5]}},
        {"config": {"Cmd": ["/judge"], "Env": "PATH=/bin"}},
        {"config": {"Cmd": ["/judge"], "WorkingDir": 5}},
        {"config": 5},
        {"rootfs": {"type": "layers", "diff_ids": [5]}},
        {"rootfs": {"type": "layers", "diff_ids": ["sha256:0"]}},
        {"rootfs": {"type": "layers", "diff_ids": "a"}},
        {"architecture": ["amd64"]},
    ],
    ids=lambda config: ascii(config)[:60],
)
def test_a_configuration_that_no_runner_can_read_is_refused(channel_site, key, problem, config):
    """Else each job of the problem would be lost only when a runner takes it."""
    answer = put(channel_site, key, problem, a_manifest(channel_site, key, problem, config=config))

    assert (answer.status_code, answer.json()["errors"][0]["code"]) == (400, "MANIFEST_INVALID")
    assert not JudgeImage.objects.filter(problem=problem).exists()


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", ["%00", "sha256:%00", "%ff", "a" * 5000, UNKNOWN], ids=lambda name: name[:20])
def test_an_address_with_any_name_in_it_is_only_unknown(channel_site, key, problem, name):
    for path in (f"manifests/{name}", f"blobs/{name}", f"blobs/uploads/{name}", f"tags/{name}"):
        answer = ask(channel_site, key, "GET", f"/v2/{problem.id}/{path}")

        assert answer.status_code == 404, path
    assert ask(channel_site, key, "GET", f"/v2/{name}/manifests/{UNKNOWN}").status_code in {403, 404}


@pytest.mark.exhaustive
def test_an_image_is_not_said_to_be_deleted(channel_site, key, problem):
    """A tool that deletes takes any 2xx for done."""
    digest = put(channel_site, key, problem, a_manifest(channel_site, key, problem)).headers["Docker-Content-Digest"]

    for path in (f"manifests/{digest}", f"blobs/{digest_of(b'a layer')}"):
        answer = ask(channel_site, key, "DELETE", f"/v2/{problem.id}/{path}")
        assert (answer.status_code, answer.json()["errors"][0]["code"]) == (405, "UNSUPPORTED")
    assert ask(channel_site, key, "GET", f"/v2/{problem.id}/manifests/{digest}").status_code == 200


@pytest.mark.exhaustive
def test_what_belongs_to_an_index_opens_no_version(channel_site, key, problem):
    """A tool that pushes the images of several platforms sends them by their digests first, and then the index."""
    for architecture in ("amd64", "arm64"):
        manifest = a_manifest(channel_site, key, problem, config={"architecture": architecture})
        digest = put(channel_site, key, problem, manifest, reference=digest_of(json_of(manifest))).headers["Docker-Content-Digest"]
        assert JudgeImage.objects.filter(problem=problem, digest=digest).exists()

    assert ProblemVersion.objects.filter(problem=problem).count() == 1


@pytest.mark.exhaustive
def test_a_blob_that_comes_in_parts_may_be_as_large_as_one_in_a_single_piece(problem, settings):
    settings.LIMITS = replace(settings.LIMITS, image_bytes=100)
    upload, digest = new_id(), digest_of(b"a" * 80)
    for start in (0, 40):
        push.add_part(problem.id, upload, io.BytesIO(b"a" * 40), start=start)

    push.complete(problem.id, upload, digest=digest)

    assert push.blob_of(problem.id, digest) is not None


@pytest.mark.exhaustive
def test_who_hangs_up_in_the_middle_of_a_blob_leaves_nothing(channel_site, key, problem):
    digest, content = digest_of(b"a" * 200_000), b"a" * 200_000
    head = f"POST /v2/{problem.id}/blobs/uploads/?digest={digest} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {key}\r\n"
    with socket.create_connection(("127.0.0.1", channel_site.served.port)) as line:
        line.sendall(f"{head}Content-Length: {len(content)}\r\n\r\n".encode() + content[:100_000])

    assert not ImageBlob.objects.filter(problem=problem).exists()
    assert push_blob(channel_site, key, problem, content) == digest


@pytest.mark.exhaustive
def test_the_same_image_pushed_many_times_at_once_is_one_version(channel_site, key, problem):
    with ThreadPoolExecutor(8) as pool:
        answers = list(pool.map(lambda _: put(channel_site, key, problem, a_manifest(channel_site, key, problem)), range(8)))

    assert {answer.status_code for answer in answers} == {201}
    assert ProblemVersion.objects.filter(problem=problem).count() == 2


@pytest.mark.parametrize("problem_type", [IMAGE_TYPE, factories.STANDARD_IO])
def test_a_runner_reads_the_program_of_its_own_job_and_of_no_other(channel_site, key, problem, problem_type):
    """Both are of one problem, and both runners hold a job at the time."""
    put(channel_site, key, problem, a_manifest(channel_site, key, problem))
    work = factories.Work(problem, ProblemVersion.objects.filter(problem=problem)[0], channel_site.work.lane)
    channel_site.work = work if problem_type == IMAGE_TYPE else factories.work()
    told = []
    for source in (b"the first team's", b"the second team's"):
        channel_site.submit(source=factories.stored_file(source))
        told.append(channel_site.connect(channel_site.runner(problem_types=(problem_type,))).ask("ready"))
    own, other = (_readable(channel_site, job["oci_token"], job) for job in told)

    assert any(b"the first team's" in content for content in own.values())
    for digest in other.keys() - own.keys():
        assert ask(channel_site, told[0]["oci_token"], "GET", f"/v2/{told[0]['config']['project']}/blobs/{digest}").status_code == 404
    assert not any(b"the second team's" in content for content in own.values())


def _readable(channel_site, token, job) -> dict[str, bytes]:
    """All that a job's token opens by the names its runner was told, by digest."""
    repository = f"/v2/{job['config']['project']}"
    manifest = ask(channel_site, token, "GET", f"{repository}/manifests/{job['config']['digest']}").json()
    digests = [blob["digest"] for blob in (manifest["config"], *manifest["layers"])]
    digests += [f"sha256:{file['sha256']}" for file in job["claim"]["files"]]
    answers = {digest: ask(channel_site, token, "GET", f"{repository}/blobs/{digest}") for digest in digests}
    return {digest: answer.content for digest, answer in answers.items() if answer.is_success}


@pytest.mark.exhaustive
def test_no_job_is_given_up_because_its_image_could_not_be_read_for_a_moment(channel_site, key, problem, clock):
    """All runners ask for the job while the storage is away, and each would use up one of its deliveries."""
    manifest = a_manifest(channel_site, key, problem, config={"author": "this test"})
    put(channel_site, key, problem, manifest)
    channel_site.work = factories.Work(problem, ProblemVersion.objects.filter(problem=problem)[0], channel_site.work.lane)
    job = channel_site.submit()
    content = local_path(blob_name(manifest["config"]["digest"].removeprefix("sha256:")))
    assert content is not None
    away = content.rename(content.with_suffix(".away"))
    lines = [channel_site.connect(channel_site.runner(problem_types=(IMAGE_TYPE,))) for _ in range(9)]
    for line in lines:
        assert line.ask("ready", poll_timeout=1) == {"event": "no_job"}

    away.rename(content)
    clock.forward(seconds=101)
    resume_found()

    channel_site.handed(lines[1], job)


@pytest.mark.exhaustive
def test_a_problem_made_by_mistake_is_deleted_with_its_image(channel_site, author):
    problem = ProblemFactory(slug="a-mistake", title="A mistake", problem_type=IMAGE_TYPE)
    key = tokens.mint_push(f"user:{author.pk}", problem=problem.id)
    assert put(channel_site, key, problem, a_manifest(channel_site, key, problem)).status_code == 201
    client = Client()
    client.force_login(UserFactory(superuser=True))

    client.post(f"/admin/judging/problem/{problem.id}/remove/", {"reason": "a mistake"})

    assert not Problem.objects.filter(id=problem.id).exists()


def tar(*members: tarfile.TarInfo) -> bytes:
    return b"".join(member.tobuf(tarfile.GNU_FORMAT) for member in members) + bytes(1024)


def member(name: str, **about) -> tarfile.TarInfo:
    made = tarfile.TarInfo(name)
    for attribute, value in about.items():
        setattr(made, attribute, value)
    return made


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "content",
    [
        tar(member("index.json", type=tarfile.SYMTYPE, linkname="index.json")),
        tar(member("index.json", type=tarfile.DIRTYPE)),
        tar(member("index.json", type=tarfile.CHRTYPE)),
        tar(member("index.json", size=2**60)),
        *(tar(member("a", type=kind, size=2**60)) for kind in (tarfile.XHDTYPE, tarfile.XGLTYPE, tarfile.GNUTYPE_LONGNAME)),
        tar(member("index.json", type=tarfile.GNUTYPE_SPARSE, size=2**60)),
        tar(*(member(str(number)) for number in range(20_000))),
        gzip.compress(bytes(10**8)),
    ],
    ids=["loop", "folder", "device", "cut", "long header", "long global header", "long name", "sparse", "many files", "compressed"],
)
def test_an_archive_that_lies_is_refused_and_costs_little(problem, content, tmp_path):
    (tmp_path / "image.tar").write_bytes(content)
    tracemalloc.start()
    try:
        with (tmp_path / "image.tar").open("rb") as file, pytest.raises(ImageUnusable):
            archive.take(problem.id, file, by="user:1")
        assert tracemalloc.get_traced_memory()[1] < 16 * 2**20
    finally:
        tracemalloc.stop()
