"""A problem judged by its own image: pushed, pulled, unpacked and run with ordinary tools."""

import gzip
import io
import json
import os
import subprocess
import tarfile
from pathlib import Path
from uuid import uuid4

import httpx
import pytest
from django.contrib.auth.models import Permission
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from config.launcher.launch import PROJECT
from judging.channel import tokens
from judging.files import blob_name, collect_unattached
from judging.files.images import IMAGE_TYPE, job_image
from judging.files.images.manifest import digest_of
from judging.models import ImageBlob, JudgeImage, ProblemVersion, StoredFile
from tests import factories
from tests.judging.channel.pushing import a_manifest, ask, package, push_blob, put
from tests.support.harness import needs
from tests.support.harness.patience import ANSWER_SECONDS, until
from tests.support.jobs.channel import stored
from tests.support.pages.reading import words

needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="needs root: the example changes its user")
SUM = "read a b\necho $((a + b))\n"
PROGRAMS = [
    (SUM, "Accepted"),
    ("read a b\necho $((a - b))\n", "Wrong answer"),
    ("exit 3\n", "Runtime error"),
    ("trap '' TERM\nwhile :; do :; done\n", "Time limit exceeded"),
    (f"cat /judge/package.zip >/tmp/answers || exit 3\n{SUM}", "Runtime error"),
]


@pytest.fixture(scope="session")
def tools():
    needs.programs("skopeo", "busybox", "bwrap", install="skopeo busybox-static bubblewrap")
    needs.namespaces()


@pytest.fixture(scope="session")
def example(tmp_path_factory) -> Path:
    """The image that the documentation builds."""
    folder = tmp_path_factory.mktemp("image")
    subprocess.run(["sh", PROJECT / "docs/judge-image/build.sh", folder], check=True, timeout=60)
    return folder


def skopeo(*arguments) -> subprocess.CompletedProcess:
    return subprocess.run(["skopeo", "--insecure-policy", "copy", *arguments], capture_output=True, text=True, timeout=60, check=False)


def pushed(channel_site, example, problem, credentials: str) -> subprocess.CompletedProcess:
    address = f"docker://127.0.0.1:{channel_site.served.port}/{problem.id}:latest"
    return skopeo("--dest-tls-verify=false", credentials, f"oci:{example}", address)


def pulled(told: dict, folder: Path) -> Path:
    """The job's image in the OCI's layout."""
    config = told["config"]
    source = f"{config['registry'].replace('http', 'docker', 1)}/{config['project']}@{config['digest']}"
    copied = skopeo("--src-tls-verify=false", f"--src-registry-token={told['oci_token']}", source, f"oci:{folder}/image:job")
    assert copied.returncode == 0, copied.stderr
    return folder / "image"


RIGHTS = ("CAP_SETUID", "CAP_SETGID")


def run(image: Path, root: Path, *, rights: tuple[str, ...] = RIGHTS) -> list[dict]:
    """Unpack an image and run its command in a box: what a container runner sends."""

    def blob(described: dict) -> Path:
        return image / "blobs" / described["digest"].replace(":", "/")

    manifest = json.loads(blob(json.loads((image / "index.json").read_text())["manifests"][0]).read_text())
    config = json.loads(blob(manifest["config"]).read_text())
    root.mkdir()
    for layer, diff in zip(manifest["layers"], config["rootfs"]["diff_ids"], strict=True):
        content = blob(layer).read_bytes()
        # skopeo compresses what it copies.
        content = gzip.decompress(content) if layer["mediaType"].endswith("+gzip") else content
        assert digest_of(content) == diff
        subprocess.run(["tar", "-xpf", "-", "-C", root], input=content, check=True, timeout=60)
    box = ["bwrap", "--bind", str(root), "/", "--proc", "/proc", "--dev", "/dev", "--unshare-pid", "--unshare-net", "--die-with-parent"]
    allowed = ["--cap-drop", "ALL", *(word for right in rights for word in ("--cap-add", right))]
    environment = dict(line.split("=", 1) for line in config["config"]["Env"])
    command = [*box, *allowed, *config["config"]["Entrypoint"]]
    ended = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=60, check=False)
    return [{"exit_code": ended.returncode, "stdout": ended.stdout, "stderr": ended.stderr}]


@pytest.mark.exhaustive
@pytest.mark.usefixtures("tools")
@needs_root
def test_the_example_judges_an_accepted_a_wrong_and_a_crashing_submission(channel_site, example, key, problem, tmp_path):
    assert pushed(channel_site, example, problem, f"--dest-registry-token={key}").returncode == 0
    version = ProblemVersion.objects.filter(problem=problem)[0]
    wire = channel_site.connect(channel_site.runner(problem_types=(IMAGE_TYPE,)))
    for number, (program, verdict) in enumerate(PROGRAMS):
        job = factories.submission(
            factories.Work(problem, version, channel_site.work.lane), source=factories.stored_file(program.encode())
        ).job
        told = wire.ask("ready")
        folder = tmp_path / str(number)
        folder.mkdir()
        wire.ask("running")
        results = run(pulled(told, folder), folder / "root")
        wire.ask("completed", job=job, results=results)

        until(lambda job=job: stored(job).state != "running")
        assert (stored(job).state, stored(job).reason) == ("completed", None), results
        assert stored(job).result.verdict == verdict


@pytest.mark.exhaustive
@pytest.mark.usefixtures("tools")
@needs_root
def test_the_example_blames_no_program_for_a_box_in_which_it_cannot_judge(channel_site, example, key, problem, tmp_path):
    assert pushed(channel_site, example, problem, f"--dest-registry-token={key}").returncode == 0
    work = factories.Work(problem, ProblemVersion.objects.filter(problem=problem)[0], channel_site.work.lane)
    job = factories.submission(work, source=factories.stored_file(SUM.encode())).job
    wire = channel_site.connect(channel_site.runner(problem_types=(IMAGE_TYPE,)))
    told = wire.ask("ready")
    wire.ask("running")

    wire.ask("completed", job=job, results=run(pulled(told, tmp_path), tmp_path / "root", rights=()))

    until(lambda: stored(job).state == "failed")


@pytest.mark.exhaustive
@pytest.mark.usefixtures("tools")
def test_a_tool_that_logs_in_pushes_with_the_key_as_its_password(channel_site, example, key, problem):
    done = pushed(channel_site, example, problem, f"--dest-creds=author:{key}")

    assert done.returncode == 0, done.stderr
    assert JudgeImage.objects.filter(problem=problem).exists()
    assert pushed(channel_site, example, problem, "--dest-creds=author:password").returncode != 0


@pytest.mark.exhaustive
def test_a_blob_comes_in_parts_and_goes_on_where_it_stopped(channel_site, key, problem):
    begun = ask(channel_site, key, "POST", f"/v2/{problem.id}/blobs/uploads/")
    place = begun.headers["Location"]
    first = ask(channel_site, key, "PATCH", place, content=b"first ")
    early = ask(channel_site, key, "PATCH", place, content=b"third", headers={"Content-Range": "12-16"})
    standing = ask(channel_site, key, "GET", place)
    second = ask(channel_site, key, "PATCH", place, content=b"second ", headers={"Content-Range": "6-12"})
    digest = digest_of(b"first second third")
    ended = ask(channel_site, key, "PUT", f"{place}?digest={digest}", content=b"third")

    assert [one.status_code for one in (begun, first, early, standing, second, ended)] == [202, 202, 416, 204, 202, 201]
    assert standing.headers["Range"] == "0-5"
    assert ask(channel_site, key, "GET", ended.headers["Location"]).content == b"first second third"


@pytest.mark.exhaustive
def test_a_blob_with_another_digest_is_refused_and_not_kept(channel_site, key, problem):
    wrong = digest_of(b"something else")
    at_once = ask(channel_site, key, "POST", f"/v2/{problem.id}/blobs/uploads/?digest={wrong}", content=b"content")
    place = ask(channel_site, key, "POST", f"/v2/{problem.id}/blobs/uploads/").headers["Location"]
    ask(channel_site, key, "PATCH", place, content=b"content")
    in_parts = ask(channel_site, key, "PUT", f"{place}?digest={wrong}")

    assert [answer.json()["errors"][0]["code"] for answer in (at_once, in_parts)] == ["DIGEST_INVALID"] * 2
    assert not ImageBlob.objects.filter(problem=problem).exists()


@pytest.mark.exhaustive
def test_an_image_cannot_name_what_was_pushed_for_another_problem(channel_site, author, key, problem):
    """The digest of a secret package is no way to read it."""
    other = factories.work(problem_type=IMAGE_TYPE).problem
    manifest = a_manifest(channel_site, tokens.mint_push(f"user:{author.pk}", problem=other.id), other)
    secret = {"mediaType": manifest["layers"][0]["mediaType"], "digest": digest_of(package()), "size": len(package())}

    assert put(channel_site, key, problem, manifest).json()["errors"][0]["code"] == "MANIFEST_INVALID"
    own = a_manifest(channel_site, key, problem)
    assert put(channel_site, key, problem, own | {"layers": [*own["layers"], secret]}).status_code == 400
    assert ask(channel_site, key, "GET", f"/v2/{problem.id}/blobs/{secret['digest']}").status_code == 404


@pytest.mark.exhaustive
def test_each_push_is_the_next_version_and_an_image_never_changes(channel_site, key, problem):
    first, second = a_manifest(channel_site, key, problem), a_manifest(channel_site, key, problem, layers=(b"another",))
    answers = [put(channel_site, key, problem, manifest) for manifest in (first, first, second, first)]
    digests = [answer.headers["Docker-Content-Digest"] for answer in answers]

    versions = ProblemVersion.objects.filter(problem=problem).order_by("number")
    assert [version.image and version.image.digest for version in versions] == [None, digests[0], digests[2], digests[0]]
    assert {version.package_id for version in versions} == {versions[0].package_id}
    assert JudgeImage.objects.filter(problem=problem).count() == 2
    changed = put(channel_site, key, problem, second, reference=digests[0])
    assert changed.json()["errors"][0]["code"] == "DIGEST_INVALID"


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("config", "words"),
    [
        ({"os": "windows"}, "linux/amd64"),
        ({"config": {}}, "no command"),
        ({"config": None}, "no command"),
        ({"rootfs": {"diff_ids": []}}, "each layer"),
        ({"rootfs": 5}, "cannot be read"),
    ],
    ids=str,
)
def test_an_image_that_cannot_run_is_refused_with_the_reason(channel_site, key, problem, config, words):
    answer = put(channel_site, key, problem, a_manifest(channel_site, key, problem, config=config))

    assert answer.status_code == 400
    assert words in answer.json()["errors"][0]["message"]


@pytest.mark.exhaustive
@pytest.mark.parametrize("document", [b"", b"[]", b"{}", b'{"schemaVersion": 2, "manifests": []}', b"\xff"], ids=str)
def test_what_is_no_manifest_is_refused(channel_site, key, problem, document):
    answer = ask(channel_site, key, "PUT", f"/v2/{problem.id}/manifests/latest", content=document)

    assert (answer.status_code, answer.json()["errors"][0]["code"]) == (400, "MANIFEST_INVALID")


@pytest.mark.exhaustive
def test_only_a_problem_that_an_image_judges_takes_one(channel_site, author):
    other = factories.work().problem
    key = tokens.mint_push(f"user:{author.pk}", problem=other.id)

    assert IMAGE_TYPE in put(channel_site, key, other, a_manifest(channel_site, key, other)).json()["errors"][0]["message"]


def test_a_key_opens_one_problem_for_one_account_and_one_day(channel_site, author, key, problem, clock):
    other = factories.work(problem_type=IMAGE_TYPE).problem
    assert ask(channel_site, key, "POST", f"/v2/{other.id}/blobs/uploads/").status_code == 403
    assert ask(channel_site, key, "GET", "/v2/").status_code == 200

    clock.forward(hours=25)
    assert ask(channel_site, key, "GET", "/v2/").status_code == 401
    fresh = tokens.mint_push(f"user:{author.pk}", problem=problem.id)
    assert ask(channel_site, fresh, "GET", "/v2/").status_code == 200
    author.user_permissions.clear()
    assert ask(channel_site, fresh, "GET", "/v2/").status_code == 401


@pytest.mark.exhaustive
def test_a_key_is_the_password_where_a_tool_logs_in(channel_site, key):
    challenge = httpx.get(channel_site.served.http("/v2/"), timeout=ANSWER_SECONDS).headers["WWW-Authenticate"]
    realm = challenge.split('"')[1]

    assert httpx.get(realm, auth=("author", key), timeout=ANSWER_SECONDS).json()["token"] == key
    assert httpx.get(realm, auth=("author", "password"), timeout=ANSWER_SECONDS).status_code == 401


@pytest.mark.exhaustive
@pytest.mark.usefixtures("tools")
def test_a_tool_that_logs_in_pulls_with_the_jobs_token_as_its_password(channel_site, key, problem, tmp_path):
    put(channel_site, key, problem, a_manifest(channel_site, key, problem, layers=(tar(),)))
    version = ProblemVersion.objects.filter(problem=problem)[0]
    factories.submission(factories.Work(problem, version, channel_site.work.lane))
    told = channel_site.connect(channel_site.runner(problem_types=(IMAGE_TYPE,))).ask("ready")
    source = f"docker://127.0.0.1:{channel_site.served.port}/{problem.id}@{told['config']['digest']}"

    copied = skopeo("--src-tls-verify=false", f"--src-creds=job:{told['oci_token']}", source, f"dir:{tmp_path}")

    assert copied.returncode == 0, copied.stderr


@pytest.mark.exhaustive
def test_an_image_is_served_only_to_the_runner_that_holds_a_job_which_needs_it(channel_site, key, problem):
    put(channel_site, key, problem, a_manifest(channel_site, key, problem))
    version = ProblemVersion.objects.filter(problem=problem)[0]
    job = factories.submission(factories.Work(problem, version, channel_site.work.lane)).job
    other = channel_site.connect(channel_site.runner())
    channel_site.work = factories.work()
    channel_site.handed(other, channel_site.submit())
    other_job = other.seen[-1]
    wire = channel_site.connect(channel_site.runner(problem_types=(IMAGE_TYPE,)))
    channel_site.handed(wire, job)
    config, token = wire.seen[-1]["config"], wire.seen[-1]["oci_token"]
    manifest = f"/v2/{problem.id}/manifests/{config['digest']}"

    assert ask(channel_site, token, "GET", manifest).status_code == 200
    assert ask(channel_site, other_job["oci_token"], "GET", manifest).status_code == 403
    assert ask(channel_site, token, "PUT", manifest, content=b"{}").status_code == 405
    wire.ask("canceled", job=job)
    assert ask(channel_site, token, "GET", manifest).status_code == 401


@pytest.mark.exhaustive
def test_a_runner_that_only_runs_images_is_never_offered_a_job_without_one(channel_site):
    channel_site.submit()
    wire = channel_site.connect(channel_site.runner(problem_types=(IMAGE_TYPE,)))

    assert wire.ask("ready", poll_timeout=1) == {"event": "no_job"}


@pytest.mark.exhaustive
def test_a_runner_that_knows_only_the_channel_gets_the_files_of_any_job_by_its_token(channel_site, wire):
    channel_site.work = factories.work(package=factories.package(package()))
    channel_site.submit(source=factories.stored_file(SUM.encode()))
    told = wire.ask("ready")

    for sha256, content in ((told["claim"]["packageSha256"], package()), (told["claim"]["files"][0]["sha256"], SUM.encode())):
        answer = ask(channel_site, told["oci_token"], "GET", f"/v2/{told['config']['project']}/blobs/sha256:{sha256}")
        assert answer.content == content


def test_no_name_of_a_submitted_file_leads_out_of_its_folder():
    names = ["..", ".wh..wh..opq", "a/b", "main.py", "main.py"]

    assert job_image._paths(names) == [f"judge/submission/{name}" for name in ("_..", "_.wh..wh..opq", "a_b", "main.py", "_main.py")]


@pytest.fixture
def page(author, problem):
    """The problem's page, for its author."""
    author.user_permissions.add(Permission.objects.get(codename="view_problem"))
    client = Client()
    client.force_login(author)
    return lambda act, **said: client.post(f"/admin/judging/problem/{problem.id}/{act}/", {"reason": "a new judge", **said})


@pytest.mark.exhaustive
@pytest.mark.usefixtures("tools")
@pytest.mark.parametrize("kind", ["docker-archive", "oci-archive"])
def test_an_image_is_uploaded_as_an_archive(example, page, problem, tmp_path, kind):
    assert skopeo(f"oci:{example}", f"{kind}:{tmp_path}/image.tar:judge:1").returncode == 0

    page("publish", image=SimpleUploadedFile("image.tar", (tmp_path / "image.tar").read_bytes()))

    version = ProblemVersion.objects.get(problem=problem, number=2)
    assert version.image is not None
    assert version.image.blobs.count() == 2


def tar(**files: bytes) -> bytes:
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as archive:
        for name, text in files.items():
            about = tarfile.TarInfo(name.replace("__", "."))
            about.size = len(text)
            archive.addfile(about, io.BytesIO(text))
    return content.getvalue()


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "content",
    [b"no archive", tar(), tar(manifest__json=b"[]"), tar(manifest__json=b'[{"Config": "a", "Layers": []}]'), tar(index__json=b"{")],
    ids=["no tar", "empty", "no image", "a file is missing", "no JSON"],
)
def test_what_is_no_archive_of_an_image_is_refused(page, problem, content):
    answer = page("publish", image=SimpleUploadedFile("image.tar", content))

    assert "archive" in words(answer)
    assert ProblemVersion.objects.filter(problem=problem).count() == 1


@pytest.mark.exhaustive
def test_an_upload_changes_the_architecture_only_if_asked(page, problem):
    def upload(architecture, **said):
        layers = {"type": "layers", "diff_ids": [digest_of(b"layer")]}
        config = {"architecture": architecture, "os": "linux", "config": {"Cmd": ["/judge"]}, "rootfs": layers}
        manifest = b'[{"Config": "config", "Layers": ["layer"]}]'
        content = tar(manifest__json=manifest, config=json.dumps(config).encode(), layer=b"layer")
        return page("publish", image=SimpleUploadedFile("image.tar", content), **said)

    upload("amd64")
    assert "The image is for arm64" in words(upload("arm64"))
    assert problem.versions.count() == 2

    upload("arm64", other_architecture="on")
    assert problem.versions.count() == 3


@pytest.mark.exhaustive
def test_a_problem_that_an_image_judges_has_no_version_without_one(page, problem):
    page("publish")

    assert ProblemVersion.objects.filter(problem=problem).count() == 1


@pytest.mark.exhaustive
def test_an_author_makes_a_key_on_the_problems_page(page, author, problem):
    key = page("image-key").context["secret"].text

    assert tokens.push_of(key) == tokens.Push(f"user:{author.pk}", problem.id)


@pytest.mark.exhaustive
def test_what_no_manifest_names_is_removed_after_a_day(channel_site, key, problem, clock):
    kept = put(channel_site, key, problem, a_manifest(channel_site, key, problem)).headers["Docker-Content-Digest"]
    push_blob(channel_site, key, problem, b"left behind")
    clock.forward(hours=25)

    collect_unattached()

    assert {blob.image and blob.image.digest for blob in ImageBlob.objects.all()} == {kept}
    assert not StoredFile.objects.filter(sha256=digest_of(b"left behind").removeprefix("sha256:")).exists()


@pytest.mark.exhaustive
def test_a_name_that_no_file_system_takes_keeps_its_end():
    names = ["é" * 130 + ".py", ".wh." + "a" * 251, "b" * 255]
    kept = ["é" * 47 + ".py", "a" * 50, "b" * 255]

    assert job_image._paths(names) == [f"judge/submission/{name}" for name in kept]


@pytest.mark.exhaustive
def test_a_damaged_submission_never_enters_an_image(channel_site, key, problem):
    assert put(channel_site, key, problem, a_manifest(channel_site, key, problem)).status_code == 201
    work = factories.Work(problem, ProblemVersion.objects.filter(problem=problem)[0], channel_site.work.lane)
    source = factories.stored_file(f"echo {uuid4()}".encode())
    damaged, behind = factories.submission(work, source=source).job, factories.submission(work).job
    Path(default_storage.path(blob_name(source.sha256))).write_text("echo damaged")

    told = channel_site.connect(channel_site.runner(problem_types=(IMAGE_TYPE,))).ask("ready")

    assert told["uuid"] == str(behind)
    assert (stored(damaged).state, stored(damaged).deliveries) == ("queued", 0)
