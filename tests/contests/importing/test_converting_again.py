"""The overview names the problems that a release converted wrongly, and the jury converts their originals again."""

import io
import json
import zipfile
from dataclasses import replace
from datetime import timedelta
from importlib import import_module

import pytest
from django.db import connection
from django.urls import reverse
from django.utils import timezone

from contests.importing import startup
from contests.importing.formats import Format
from contests.importing.formats.unit_tests.layout import LAYOUT_FILE
from contests.importing.problems import converting_again
from contests.importing.problems.preparing import CONVERTED
from contests.models import Activity, VersionOrigin
from contests.problems import packages
from contests.problems.doubts import review_of
from contests.problems.stored_findings import stored_findings
from contests.standings.compute import Scoring
from judging.errors import StorageUnavailable
from judging.files.blobs import open_file
from judging.models import Lane, Problem, present_version
from tests.factories import ActivityFactory, ParticipantFactory, StaffFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import attributes, words
from tests.support.problems.dropping import archive, drop, prepare_one, problem
from tests.support.problems.foreign_problems import cms, dmoj, dmoj_tests
from tests.support.problems.other_systems import fps, hydro
from tests.support.problems.writing import Form
from tests.support.scenes.contests import API, program

pytestmark = pytest.mark.django_db

OVERVIEW = "/admin/contest/cup/"
WRONG = "Problem A was converted wrongly."
PRETEST = dmoj_tests("pretest_test_cases: [{1, points: 20}]\ntest_cases: [{points: 100, batched: [{2}, {3}]}]")


@pytest.fixture
def contest():
    contest = ActivityFactory(slug="cup", scoring=Scoring.SUBTASKS, opens_at=timezone.now() - timedelta(hours=1))
    ParticipantFactory(activity=contest)
    return contest


@pytest.fixture
def director():
    return logged_in(StaffFactory(is_superuser=True))


def converted_by_a_release(contest, original):
    """Store a problem with this original as revision 1 left it. Only the time limit of its own package matters here."""
    package, kept = prepare_one(io.BytesIO(archive(problem("Sum", "limits: {time_limit: 3}"))), name="sum.zip")
    package = replace(package, original=packages.keep(io.BytesIO(archive(original)), name="sum.zip"))
    assignment = packages.add_stored(contest, package, kept, after_start=True)
    VersionOrigin.objects.update(revision=1)
    return assignment


def dialog_of(assignment):
    return reverse("admin:contests_assignment_convert_again", args=[assignment.id])


@pytest.mark.exhaustive
def test_the_original_becomes_a_new_version(contest, director):
    assignment = converted_by_a_release(contest, PRETEST)
    Problem.objects.update(title="Renamed")
    sent = logged_in(contest.participants.get().user).post(f"{API}/activities/cup/problems/A/submissions", **program())
    overview = director.get(OVERVIEW)

    assert sent.status_code == 201
    assert f"{WRONG} Pretests earn points" in words(overview)
    assert dialog_of(assignment) in attributes(overview, "a[hx-get]", "hx-get")
    assert "Wrong until now: Pretests earn points" in words(director.get(dialog_of(assignment)))
    assert present_version(assignment).number == 1

    after = director.post(dialog_of(assignment), follow=True)

    version = present_version(assignment)
    assert (version.number, version.facts.max_score, version.facts.time_limit_ms, version.problem.title) == (2, 100, 3000, "Renamed")
    assert (version.origin.revision, version.origin.original.name) == (4, "sum.zip")
    assert "was converted again" in words(after)
    assert WRONG not in words(director.get(OVERVIEW))
    assert "does not need another conversion" in words(director.post(dialog_of(assignment)))
    assert present_version(assignment) == version


def test_a_known_mistake_is_a_doubt_before_anybody_opens_a_page(contest):
    assignment = converted_by_a_release(contest, PRETEST)

    startup._examine_conversions()
    run_tasks()

    [doubt] = [one for one in review_of(assignment.id).doubts if one.kind == "wrong conversion"]
    assert "Pretests earn points" in doubt.sentence


def test_a_statement_whose_encoding_an_earlier_release_guessed_stays(contest, director):
    original = cms() | {"statement/statement.md": "Żółć".encode("cp1250")}
    package, kept = prepare_one(io.BytesIO(archive(cms() | {"statement/statement.md": "Żółć"})), name="sum.zip")
    package = replace(package, original=packages.keep(io.BytesIO(archive(original)), name="sum.zip"), digest="earlier")
    assignment = packages.add_stored(contest, package, kept, after_start=True)
    VersionOrigin.objects.update(revision=1, mistakes=["JAVA_MAIN"])

    converting_again.convert_again(assignment)

    version = present_version(assignment)
    with open_file(version.package) as content, zipfile.ZipFile(content) as stored:
        assert stored.read("statement/problem.en.md").decode() == "Żółć"
    assert not any("UTF-8" in note for note in version.origin.notes)


def test_the_dialog_warns_that_the_original_lacks_an_edit(contest, director):
    assignment = converted_by_a_release(contest, PRETEST)
    warning = "What was changed with Edit is not in the original."
    assert warning not in words(director.get(dialog_of(assignment)))

    Form(director, f"{OVERVIEW}problems/A/edit").fill(text="A typo less.").save()

    assert warning in words(director.get(dialog_of(assignment)))


def test_a_contest_that_has_not_begun_is_told_too(contest, director):
    converted_by_a_release(contest, PRETEST)
    Activity.objects.update(opens_at=timezone.now() + timedelta(days=1))

    assert WRONG in words(director.get(OVERVIEW))


def test_a_judge_is_told_but_cannot_convert(contest):
    assignment, judge = converted_by_a_release(contest, PRETEST), logged_in(StaffFactory(role="judge"))

    overview = judge.get(OVERVIEW)

    assert WRONG in words(overview)
    assert dialog_of(assignment) not in attributes(overview, "a[hx-get]", "hx-get")
    assert judge.post(dialog_of(assignment)).status_code == 403


def test_an_original_that_is_now_refused_is_named_with_the_reason(contest, director):
    assignment = converted_by_a_release(contest, dmoj("checker: c.py") | {"c.py": "def check(a, b, case, **more): pass"})

    for page in (director.get(OVERVIEW), director.get(dialog_of(assignment)), director.post(dialog_of(assignment))):
        assert "c.py needs parts of DMOJ that are not supported: case." in words(page)
    assert present_version(assignment).number == 1


def test_a_problem_that_is_judged_the_same_is_examined_once_and_not_named(contest, director, monkeypatch):
    converted_by_a_release(contest, cms())

    assert WRONG not in words(director.get(OVERVIEW))
    assert VersionOrigin.objects.get().mistakes == []

    monkeypatch.setattr(converting_again, "open_file", lambda original: pytest.fail("read again"))

    assert "Convert again" not in words(director.get(f"{OVERVIEW}problems/A/", follow=True))


def test_a_problem_that_is_converted_today_is_not_named(contest, director):
    drop(director, contest, sum=PRETEST)

    assert WRONG not in words(director.get(OVERVIEW))
    assert VersionOrigin.objects.values_list("revision", "mistakes").get() == (4, None)


@first_in_gate(("scoring", "is_named"), [(Scoring.SUBTASKS, True), (Scoring.BEST, False)])
def test_split_subtasks_are_named_only_where_subtasks_combine(contest, director, scoring, is_named):
    converted_by_a_release(contest, dmoj_tests("test_cases: [{1, points: 50}, {2, points: 50}]"))
    Activity.objects.update(scoring=scoring)

    assert (WRONG in words(director.get(OVERVIEW))) == is_named


def test_an_original_is_examined_later_if_the_storage_is_away(contest, director, monkeypatch):
    converted_by_a_release(contest, PRETEST)

    def away(original):
        raise StorageUnavailable

    with monkeypatch.context() as patched:
        patched.setattr(converting_again, "open_file", away)
        assert director.get(OVERVIEW).status_code == 200

    assert WRONG in words(director.get(OVERVIEW))


def converted_by_0_10_0(contest, original, system):
    assignment = converted_by_a_release(contest, original)
    VersionOrigin.objects.update(revision=2, notes=[f"{system}: converted to an ICPC package."])
    return assignment


def test_the_second_revision_is_blamed_only_for_its_own_mistakes(contest, director):
    converted_by_0_10_0(contest, PRETEST, "DMOJ problem")

    assert WRONG not in words(director.get(OVERVIEW))


def test_the_overview_names_a_task_whose_lines_did_not_count(contest, director):
    converted_by_0_10_0(contest, cms() | {"output/output0.txt": "1 2\n3 4\n"}, "CMS task")

    assert f"{WRONG} A line break in the output counts as a space" in words(director.get(OVERVIEW))


FPS_GRID = fps("<test_input>1</test_input><test_output>1 2\n3 4</test_output>")
HYDRO_GRID = {"testdata/1.out": "1 2\n3 4\n"}


@pytest.mark.parametrize(
    ("system", "original", "revision", "mistakes"),
    [
        ("FPS problem", FPS_GRID, 2, []),
        ("FPS problem", FPS_GRID, 3, ["KIND_OF_SPACE"]),
        ("FPS problem", fps(), 3, []),
        ("Hydro problem", hydro() | HYDRO_GRID, 2, []),
        ("Hydro problem", hydro() | HYDRO_GRID, 3, []),
        ("Hydro problem", hydro("checker_type: strict"), 2, ["LINE_ENDS"]),
        ("Hydro problem", hydro("checker_type: strict"), 3, ["LINE_ENDS"]),
        ("CMS task", cms() | {"output/output0.txt": "1 2\n3 4\n"}, 3, []),
    ],
)
def test_a_stored_comparison_is_a_doubt_if_it_rejects_what_its_system_accepts(contest, *, system, original, revision, mistakes):
    assignment = converted_by_0_10_0(contest, original, system)
    VersionOrigin.objects.update(revision=revision)

    wrong = converting_again.wrong_conversion(assignment)

    assert [mistake.name for mistake in (wrong.mistakes if wrong else ())] == mistakes
    assert any(one.kind == "wrong conversion" for one in review_of(assignment.id).doubts) == bool(mistakes)


def test_the_upgrade_does_not_hold_a_problem_whose_conversion_is_the_same_today(contest):
    assignment = converted_by_0_10_0(contest, cms(), "CMS task")
    VersionOrigin.objects.update(revision=3)
    Lane.objects.update(hold="")

    converting_again.examine_conversion(assignment=str(assignment.id))

    assert VersionOrigin.objects.get().mistakes == []
    assert Lane.objects.get().hold == ""


def test_the_upgrade_has_only_problems_of_hustoj_and_hydro_examined_again(contest):
    migration = import_module("contests.migrations.0084_conversion_revision_4")
    converted_by_a_release(contest, FPS_GRID)

    for system, kept in ((Format.CMS, ["LINES_IGNORED"]), (Format.FPS, None), (Format.HYDRO, None)):
        VersionOrigin.objects.update(notes=[f"{system}{CONVERTED}"], mistakes=["LINES_IGNORED"])
        with connection.cursor() as cursor:
            cursor.execute(migration.EXAMINE_AGAIN)
        assert VersionOrigin.objects.get().mistakes == kept


UNIT_TESTS = {"test_taxi.py": "import taxi\ndef test_report():\n    taxi.run()\n    assert open('report.txt').read()", "report.txt": "1"}
LAYOUT = {"tests": ["test_taxi.py"], "expected": ["taxi.py"]}
GIVEN = {"given": {"report.txt": "report.txt"}}


@pytest.mark.parametrize(
    ("system", "original", "kinds"),
    [
        ("CMS task", cms("score_mode: max_tokened_last"), ["last submission"]),
        ("Unit tests", UNIT_TESTS | {LAYOUT_FILE: json.dumps(LAYOUT)}, ["given unasked"]),
        ("Unit tests", UNIT_TESTS | {LAYOUT_FILE: json.dumps(LAYOUT | GIVEN)}, ["given unasked"]),
        ("Unit tests", UNIT_TESTS | {LAYOUT_FILE: json.dumps(LAYOUT | GIVEN | {"unconfirmed": []})}, []),
    ],
    ids=["CMS", "0.8.0", "0.9.0", "0.10.0"],
)
def test_a_stored_problem_gets_the_warning_that_its_release_left_out(contest, director, system, original, kinds):
    converted_by_0_10_0(contest, original, system)

    for _ in range(2):
        director.get(OVERVIEW)

    findings = stored_findings(VersionOrigin.objects.get()).values()
    assert [finding.kind for finding in findings if finding.gravity == "warning"] == kinds


def test_stored_unit_tests_get_the_driver_that_fails_a_value_that_equals_everything(contest, director):
    assignment = converted_by_0_10_0(contest, UNIT_TESTS | {LAYOUT_FILE: json.dumps(LAYOUT | GIVEN | {"unconfirmed": []})}, "Unit tests")
    assert f"{WRONG} A program passes the unit tests by returning" in words(director.get(OVERVIEW))

    converting_again.convert_again(assignment)

    with open_file(present_version(assignment).package) as content, zipfile.ZipFile(content) as stored:
        assert b"EQUALS_EVERYTHING" in stored.read("include/python/__main__.py")
        assert stored.read("include/python/assize_tests/report.txt") == b"1"
    assert WRONG not in words(director.get(OVERVIEW))
