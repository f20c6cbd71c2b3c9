"""The server's Python reads Zstandard, but it stores only what a runner reads with Python 3.11."""

import hashlib
import io
import subprocess
import zipfile
from importlib import import_module

import pytest
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.urls import reverse

from config.launcher.launch import PROJECT
from contests.importing.problems import drop
from contests.importing.problems.repacking import repack
from contests.problems import packages
from contests.problems.basis import judge_alike, present_bases
from judging.files import blob_name
from judging.models import Job, ProblemVersion, Submission, present_version
from tests import factories
from tests.support.harness import needs
from tests.support.harness.tasks import run_tasks
from tests.support.jobs import machines
from tests.support.jobs.ledger import equal
from tests.support.pages.reading import words
from tests.support.problems.dropping import prepare_one, problem, under
from tests.support.scenes.contests import API, program

pytestmark = pytest.mark.django_db(transaction=True)
FILES = problem("Sum")
ANSWERS = FILES | {"problem.yaml": "problem_format_version: 2025-09\nname: Sum\ntype: [pass-fail, submit-answer]\n"}
READ_ALL = """
import sys, pathlib
from runners.agent.packages.zip_reader import open_archive
with open_archive(pathlib.Path(sys.argv[1])) as archive:
    for entry in archive.entries:
        archive.read(entry, limit=entry.file_size)
        print(entry.filename)
"""


def zipped(files, method=zipfile.ZIP_ZSTANDARD):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", method) as archive:
        for name, text in files.items():
            archive.writestr(name, text)
    content.seek(0)
    return content


def read_by_python_3_11(file):
    """Return the names that the runner's reader unpacks, or its last words."""
    needs.programs("/usr/bin/python3.11", install="python3.11")
    command = ["/usr/bin/python3.11", "-B", "-c", READ_ALL, default_storage.path(blob_name(file.sha256))]
    done = subprocess.run(command, cwd=PROJECT, capture_output=True, text=True, timeout=60, check=False)
    return done.stderr.splitlines()[-1] if done.returncode else set(done.stdout.splitlines())


@pytest.fixture
def contest():
    return factories.ActivityFactory(slug="cup")


def test_a_dropped_package_is_packed_again():
    _, kept = prepare_one(zipped(FILES), name="sum.zip")

    assert read_by_python_3_11(kept) == set(FILES)


@pytest.mark.parametrize("wrapper", ["sum", "contest/day/sum"])
def test_an_ordinary_zip_is_stored_as_it_was_dropped(wrapper):
    content = zipped(under(wrapper, FILES | {"attachments/größe.txt": "1"}), zipfile.ZIP_DEFLATED)

    _, kept = prepare_one(content, name="sum.zip")

    assert kept.sha256 == hashlib.sha256(content.getvalue()).hexdigest()


def test_a_zip_whose_names_a_runner_would_read_otherwise_is_packed_again():
    # A Mac writes UTF-8 without the flag that says so.
    plain = zipped(FILES | {"attachments/grXXe.txt": "1"}, zipfile.ZIP_STORED).getvalue()

    _, kept = prepare_one(io.BytesIO(plain.replace(b"grXXe", "gröe".encode())), name="sum.zip")

    assert "attachments/gröe.txt" in read_by_python_3_11(kept)


def test_the_upgrade_packs_a_stored_package_again_and_its_waiting_jobs_follow(contest):
    stored = packages.add(contest, zipped(FILES), name="sum.zip")
    ordinary = packages.add(contest, zipped(problem("Other"), zipfile.ZIP_DEFLATED), name="other.zip")
    machines.send(stored)
    assert "unusual method (number 93)" in read_by_python_3_11(present_version(stored).package)

    with connection.cursor() as cursor:
        for _ in range(2):
            cursor.execute(import_module("contests.migrations.0074_repack_zstandard").DEFER)
    run_tasks()

    version = present_version(stored)
    assert (version.number, present_version(ordinary).number) == (2, 1)
    assert read_by_python_3_11(version.package) == set(FILES)
    assert Job.objects.get(lane=stored.lane, state="queued").version == version
    equal()


def test_a_package_that_is_packed_again_outdates_no_verdict(contest):
    stored = packages.add(contest, zipped(FILES), name="sum.zip")
    before = present_bases([stored.lane_id])[stored.lane_id]

    repack.defer(version=str(before.version.id))
    run_tasks()

    after = present_bases([stored.lane_id])[stored.lane_id]
    assert after.version != before.version
    assert judge_alike(before, after)


def test_the_library_refuses_such_a_package(contest):
    stored = packages.add(contest, zipped(FILES, zipfile.ZIP_DEFLATED), name="sum.zip")
    operator = factories.logged_in(factories.UserFactory(superuser=True))
    upload = {"package": SimpleUploadedFile("sum.zip", zipped(FILES).read()), "anyway": "on"}

    page = operator.post(reverse("admin:judging_problem_publish", args=[stored.problem_id]), upload)

    assert "uses Zstandard" in words(page)
    assert ProblemVersion.objects.count() == 1


@pytest.mark.parametrize(("method", "taken"), [(zipfile.ZIP_ZSTANDARD, 0), (zipfile.ZIP_LZMA, 2)])
def test_a_team_is_told_at_once_if_runners_cannot_read_its_answers(contest, method, taken):
    [outcome] = drop(contest, zipped(ANSWERS), name="sum.zip")
    assert outcome.task, outcome.reason
    letter = outcome.task.slug
    team = factories.logged_in(factories.ParticipantFactory(activity=contest).user)
    answers = zipped({"1.out": "3\n"}, method).read()

    page = team.post("/contests/cup/submit", {"key": "a", "problem": letter, "file": SimpleUploadedFile("a.zip", answers)})
    called = team.post(f"{API}/activities/cup/problems/{letter}/submissions", **program(answers, name="a.zip", props="{}"))

    assert Submission.objects.filter(author__isnull=False).count() == taken
    if not taken:
        assert "This ZIP file uses Zstandard" in words(page)
        assert (called.status_code, called.json()["code"]) == (422, "submission.unreadable")
