"""Add a toolchain, give it to runners, and delete it."""

import hashlib
from types import SimpleNamespace

import pytest
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from django.urls import reverse

from contests.features.toolchains import building, conda, managing
from contests.pools.routing import assign
from contests.tasks import TryAgain
from judging.files.blobs import blob_name
from judging.models import Lane, StoredFile, Toolchain
from runners.compilers import compilers_in
from runners.models import Runner
from tests import factories
from tests.support.harness.tasks import run_tasks, waiting_tasks
from tests.support.jobs.protocol import Api, refused
from tests.support.pages.reading import elements, words
from tests.support.runner.toolchains import PYTHON, SMALL, archive
from tests.support.servers.operating import run

pytestmark = pytest.mark.django_db
CONTENT = archive()
DIGEST = hashlib.sha256(CONTENT).hexdigest()
ADD_USUAL = "admin:judging_toolchain_add_usual"


@pytest.fixture
def administrator():
    return factories.logged_in(factories.StaffFactory(role="administrator"))


def uploaded(client, content=CONTENT, address="/api/v1/toolchains"):
    client.post(address, {"language": "python3", "version": "3.99.1", "x86_64": SimpleUploadedFile("python.tar.gz", content)})
    run_tasks()
    return Toolchain.objects.get()


@pytest.fixture
def forge(monkeypatch):
    """Stand in for conda-forge, which has Python with NumPy for both architectures, and an old Go for one."""

    def solve(requests, architecture, cache):
        known = {"python": "3.15.1", "numpy": "2.5.4"} | ({"go-nocgo": "1.20.3"} if architecture == "x86_64" else {})
        names = [conda.name_of(request) for request in requests]
        if not known.keys() >= set(names):
            raise conda.ToolchainUnusable(f"There is none for {architecture}.")
        records = [SimpleNamespace(name=SimpleNamespace(normalized=name), version=known[name], build="0", size=2**20) for name in names]
        return conda.Solution(architecture, records)

    def install(solution, folder, **_):
        for name in ("bin/python3", "bin/go", "lib/python3.15/site-packages/numpy/__init__.py"):
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_bytes(PYTHON)

    monkeypatch.setattr(conda, "solve", solve)
    monkeypatch.setattr(conda, "install", install)


@pytest.mark.django_db(transaction=True)
def test_an_upload_is_checked_and_then_given_only_to_approved_runners(administrator):
    toolchain = uploaded(administrator, address=reverse("admin:judging_toolchain_upload"))
    api, versions = Api(factories.box()), {"python3": f"3.99+{toolchain.key}"}

    assert (toolchain.title, toolchain.libraries) == ("Python 3.99", {"python3": ["shipped 1.2"]})
    sizes = {"sizeBytes": len(CONTENT), "unpackedBytes": sum(map(len, SMALL.values()))}
    archives = [{"architecture": "x86_64", "sha256": DIGEST, **sizes}]
    assert api.get("runner/toolchains").json() == {"toolchains": [{"key": toolchain.key, "versions": versions, "archives": archives}]}
    assert api.get(f"runner/toolchains/{DIGEST}").body == CONTENT
    refused(api.get(f"runner/toolchains/{factories.stored_file().sha256}"), 404, "not_found")
    refused(api.by(None).get(f"runner/toolchains/{DIGEST}"), 401, "unauthenticated")
    Runner.objects.update(state="pendingApproval")
    assert api.get(f"runner/toolchains/{DIGEST}").status_code in {401, 403}


@pytest.mark.parametrize(
    ("content", "reason"),
    [(archive({"../bin/python3": b"x"}), "lies outside"), (archive({"bin/ruby": b"x"}), "It has no bin/python3")],
    ids=["outside", "no compiler"],
)
def test_an_unusable_upload_says_why_and_reaches_no_runner(administrator, content, reason):
    toolchain = uploaded(administrator, content)

    assert reason in administrator.get(f"/api/v1/toolchains/{toolchain.key}").json()["failure"]
    api = Api(factories.box())
    assert api.get("runner/toolchains").json() == {"toolchains": []}
    refused(api.get(f"runner/toolchains/{hashlib.sha256(content).hexdigest()}"), 404, "not_found")


@pytest.mark.quick
def test_a_request_for_no_package_of_conda_forge_is_refused(administrator):
    wrong = [{"packages": ["other::python"]}, {"packages": ["./python.conda"]}, {"language": "cobol"}, {"version": "3.15"}]

    for members in wrong:
        answer = administrator.post("/api/v1/toolchains", {"language": "python3"} | members, content_type="application/json")
        assert (answer.status_code, answer.json()["code"]) == (422, "toolchain.unusable")

    assert not Toolchain.objects.exists()


def test_a_toolchain_is_deleted_with_its_file_unless_a_contest_uses_it(administrator, django_capture_on_commit_callbacks):
    toolchain, part = uploaded(administrator), factories.RoundFactory()
    assign(part, factories.work().problem, slug="A")
    address = f"/api/v1/toolchains/{toolchain.key}"
    Lane.objects.update(language_versions=toolchain.versions)

    refusal = administrator.delete(address)
    assert (refusal.status_code, part.activity.title in refusal.json()["detail"]) == (409, True)

    Lane.objects.update(language_versions={"python3": "3.99"})
    with django_capture_on_commit_callbacks(execute=True):
        assert administrator.delete(address).status_code == 204
    assert not StoredFile.objects.filter(sha256=DIGEST).exists()
    assert not default_storage.exists(blob_name(DIGEST))


def test_the_usual_ones_are_shown_with_sizes_and_losses_and_no_older_one_is_ticked(administrator, forge):
    factories.box()
    versions = {"go": "go 1.27.1", "python3": "python3 3.11.2", "python3 libraries": "numpy 1.24, ssl, sympy 1.11"}
    Runner.objects.update(versions=versions, compilers=compilers_in([versions]))

    dialog = administrator.get(reverse(ADD_USUAL))

    assert [box["value"] for box in elements(dialog, "[name=languages][checked]")] == ["python3"]
    assert "Python 3.15 with NumPy, 2.0 MB. Teams would lose sympy." in " ".join(words(dialog).split())
    assert "It is older than Go 1.27" in words(dialog)


def test_two_clicks_build_one_toolchain_for_each_architecture_that_has_the_packages(administrator, forge, monkeypatch):
    monkeypatch.setattr(building, "site_architectures", lambda: ["x86_64", "aarch64"])

    for _ in range(2):
        assert administrator.post(reverse(ADD_USUAL), {"languages": ["python3", "go"]}).status_code == 302
    run_tasks()

    built = {each.title: (each.archives.count(), each.progress) for each in Toolchain.objects.ready()}
    assert built == {"Python 3.15 with NumPy": (2, ""), "Go 1.20": (1, "There is none for aarch64.")}
    assert Toolchain.objects.count() == 2


@pytest.mark.django_db(transaction=True)
def test_a_lost_archive_is_built_again_under_its_key(forge):
    toolchain = managing.add("python3")
    run_tasks()
    api, lost = Api(factories.box()), toolchain.archives.get().file
    default_storage.delete(blob_name(lost.sha256))

    for _ in range(2):
        assert "builds it again" in refused(api.get(f"runner/toolchains/{lost.sha256}"), 409, "toolchain.lost")["detail"]
    assert len(waiting_tasks()) == 1
    run_tasks()

    assert api.get(f"runner/toolchains/{toolchain.archives.get().file.sha256}").status_code == 200
    assert StoredFile.objects.count() == 1


def test_the_command_adds_lists_and_deletes_and_leaves_nothing_after_a_failure(tmp_path, monkeypatch):
    def away(*_):
        raise TryAgain("The server cannot reach conda-forge.")

    monkeypatch.setattr(conda, "solve", away)
    (tmp_path / "python.tgz").write_bytes(CONTENT)

    key = run("toolchain", "add", "py", "--x86_64", tmp_path / "python.tgz", "--release", "3.99").split()[0]
    with pytest.raises(CommandError, match="cannot reach"):
        run("toolchain", "add", "java")

    assert [line.split()[:4] for line in run("toolchain", "list").splitlines()] == [[key, "ready", "Python", "3.99"]]
    assert "is deleted" in run("toolchain", "delete", key)
    assert not Toolchain.objects.exists()
