"""Large exports, which a task makes while a page shows the progress."""

import io
import zipfile
from datetime import timedelta
from importlib import import_module

import pytest
from django.core.management import CommandError, call_command
from django.db import connection

from contests.admin.results import everything
from contests.admin.submissions import background_export
from contests.features.contest_api.admin import package as contest_package
from contests.features.similarity.reports import compare_programs
from contests.models.similarity import SimilarityReport
from contests.submissions import export_files
from contests.visibility.access import Role
from tests.factories import StaffFactory
from tests.support.harness.levels import first_in_gate
from tests.support.harness.tasks import run_tasks, waiting_tasks
from tests.support.pages.reading import words
from tests.support.pages.site import logged_in
from tests.support.servers.operating import run

EVERYTHING = "/admin/contest/cup/everything.zip"


@pytest.fixture
def jury(cup, monkeypatch):
    cup.at("running")
    monkeypatch.setattr(background_export, "DIRECT_SUBMISSIONS", -1)
    return cup.browser(Role.JURY)


def files_of(response):
    with zipfile.ZipFile(io.BytesIO(response.getvalue())) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


@first_in_gate("address", [EVERYTHING, "/admin/contest/cup/package.zip"])
def test_a_large_export_has_the_same_files_as_the_direct_one(jury, address):
    direct = files_of(jury.get(address))
    assert waiting_tasks() == []

    for _ in range(2):
        assert "is being made" in words(jury.get(f"{address}?background=start", follow=True))
    assert run_tasks() == 1

    assert "The ZIP is ready" in words(jury.get(f"{address}?background=show"))
    made = files_of(jury.get(f"{address}?background=download"))
    assert made.keys() == direct.keys()
    # The Contest API's documents have the present time.
    assert all(made[name] == direct[name] for name in made if "json" not in name)


def test_an_export_that_waited_through_an_upgrade_finds_its_moved_function(jury, monkeypatch):
    package = "/admin/contest/cup/package.zip"
    with monkeypatch.context() as patch:
        patch.setattr(contest_package.members, "__module__", "contests.admin.results.package")
        jury.get(f"{package}?background=start")

    with connection.cursor() as cursor:
        cursor.execute(import_module("contests.migrations.0060_convert_stored_texts").MOVED_EXPORT)
        cursor.execute(import_module("contests.migrations.0087_moved_features").MOVED_EXPORTS)
    run_tasks()

    assert "contest.json" in files_of(jury.get(f"{package}?background=download"))


def test_a_comparison_that_waited_through_an_upgrade_finds_its_moved_task(cup, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(compare_programs.function, "__module__", "contests.similarity.reports")
        compare_programs.defer(contest_id=str(cup.activity.id))

    with connection.cursor() as cursor:
        cursor.execute(import_module("contests.migrations.0087_moved_features").MOVED_TASKS)
    run_tasks()

    assert SimilarityReport.objects.count() == 1


def test_a_small_export_comes_at_once(cup):
    assert "teams.csv" in files_of(cup.browser(Role.JURY).get(f"{EVERYTHING}?background=start"))


def test_an_export_is_only_for_the_person_who_asked_and_is_deleted_later(jury, monkeypatch):
    jury.get(f"{EVERYTHING}?background=start")
    run_tasks()
    download = f"{EVERYTHING}?background=download"

    colleague = logged_in(StaffFactory(permissions=["judging.view_submission", "judging.view_submissionfile"]))
    assert "This ZIP is not available" in words(colleague.get(download))
    assert logged_in(StaffFactory(permissions=["judging.view_submission"])).get(download).status_code == 403

    run("prune")
    assert files_of(jury.get(download))
    monkeypatch.setattr(export_files, "KEPT_FOR", timedelta(0))
    run("prune")
    assert "This ZIP is not available" in words(jury.get(download))


def test_a_failure_shows_on_the_page_and_in_doctor_until_a_new_export_works(jury, monkeypatch):
    def full_disk(_folders):
        raise OSError(28, "No space left on device")

    with monkeypatch.context() as patch:
        patch.setattr(everything, "sources", full_disk)
        jury.get(f"{EVERYTHING}?background=start")
        run_tasks(failing=True)

    assert "could not be made. The server's disk is full." in words(jury.get(f"{EVERYTHING}?background=download"))
    told = io.StringIO()
    # The contest runs without a runner.
    with pytest.raises(CommandError, match=r"Not in order: judging\.$"):
        call_command("doctor", stdout=told)
    assert "1 task of the queue exports failed in the last day. The server's disk is full." in " ".join(told.getvalue().split())

    jury.get(f"{EVERYTHING}?background=start")
    run_tasks()
    assert "teams.csv" in files_of(jury.get(f"{EVERYTHING}?background=download"))


def test_the_listed_sources_keep_their_filter_in_the_background(cup, jury):
    wanted = cup.judged(cup.otters, "Accepted")
    cup.sent(cup.ravens)
    address = f"/admin/judging/submission/sources.zip?q={wanted.id}"

    jury.get(f"{address}&background=start")
    run_tasks()

    assert files_of(jury.get(f"{address}&background=download")) == {f"{wanted.id}/0-sum.py": b"print(1)\n"}
