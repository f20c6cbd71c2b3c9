"""What an import finds reaches the list of problems as records, beside the sentences of earlier releases."""

import json
from datetime import timedelta
from importlib import import_module

import pytest
import yaml
from django.apps import apps
from django.urls import reverse
from django.utils import timezone

from contests.admin.problems.rows import rows_of
from contests.importing.formats import writer
from contests.importing.problems.folders import digests
from contests.importing.problems.listing import Entry
from contests.importing.problems.preparing import _add_time_limit
from contests.models import Activity, Assignment, VersionOrigin
from contests.models.problems import CheckedWarnings
from contests.problems import review
from contests.problems.contest_settings import set_time_limit
from contests.problems.measured_limits import set_measured_limits
from contests.problems.naming_tests import in_order, with_numbered_tests
from contests.schedule.kinds import KINDS
from judging import queue
from judging.models import ProblemVersion, VerificationItem
from judging.queue import Report
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.jobs import queue as verbs
from tests.support.pages.reading import elements, words
from tests.support.problems.dropping import drop, problem, under
from tests.support.problems.foreign_problems import ADD, converted, pairs, tps
from tests.support.problems.writing import Form
from tests.support.problems.written_problems import files
from tests.support.scenes.operators import client

__all__ = ["client"]

pytestmark = pytest.mark.django_db
LIST = "/admin/contest/cup/problems/"
EDIT = f"{LIST}A/edit?language=en"
SUM = pairs("{}.in", "{}.out")
LABELLED = {"statement.md": "Time limit: 2 s\n\nAdd."}
STORY = "In the quiz show, the time limit is 30 seconds for each question."
OAK = problem("Oak") | {"data/secret/2.in": "2 2\n", "data/secret/2.ans": "4\n"}
NAMED = pairs("0{}.in", "0{}.out", 2) | {"sample1.in": "0 1\n", "sample1.out": "1\n"} | LABELLED


@pytest.fixture
def contest():
    return factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))


def press(client, page, button):
    [form] = elements(page, f"form[action$='{button}']")
    fields = {field["name"]: field["value"] for field in form.select("input")}
    return client.post(form["action"], fields, follow=True)


def inputs():
    return [name.removeprefix("data/") for name in sorted(files()) if name.endswith(".in")]


@first_in_gate("kind", ["", "class"])
def test_a_limit_in_the_story_is_proposed_and_one_click_settles_it(client, contest, kind):
    if kind:
        KINDS[kind].create_options(contest)

    page = drop(client, contest, sum=SUM | {"statement.md": STORY})

    assert f'Proposed: 30 s, since its statement says: "{STORY}"' in words(page)
    assert rows_of(contest)[0].needs_limit
    press(client, page, "accept-limits")
    [row] = rows_of(contest)
    assert (row.chart.limit, row.urgent_notes) == (30, [])


@pytest.mark.exhaustive
def test_a_story_proposes_no_limit_that_the_jurys_solutions_miss(client, contest):
    box = factories.box(problem_types=["icpc@1"])
    drop(client, contest, sum=SUM | {"statement.md": "Its time limit is 100 ms.", "sol.py": ADD})
    measuring = rows_of(contest)[0].chart.proposal
    assert (measuring.seconds, measuring.reason[:9]) == (None, "Measuring")
    assert "Its time limit is 100 ms." in measuring.reason
    queue.sweep()
    job = queue.claim(box.id)
    report = Report(verdict="Accepted", props=json.dumps({"timeMs": 700}))
    queue.report(job.row.id, report, token=job.row.token, runner=box.id)
    queue.sweep()

    [row] = rows_of(contest)
    assert (row.needs_limit, row.chart.proposal.seconds) == (True, 2)
    assert "Its time limit is 100 ms." in row.chart.proposal.reason


@pytest.mark.exhaustive
@pytest.mark.parametrize("kind", ["", "class"])
def test_an_automatic_limit_gives_way_to_a_new_suggestion(client, contest, kind):
    box = factories.box(problem_types=["icpc@1"])
    folder = SUM | {"statement.md": "Add."}
    if kind:
        KINDS[kind].create_options(contest)
        drop(client, contest, sum=folder)
    else:
        drop(client, contest, sum=folder | {"sol.py": ADD})
        queue.sweep()
        job = queue.claim(box.id)
        report = Report(verdict="Accepted", props=json.dumps({"timeMs": 700}))
        queue.report(job.row.id, report, token=job.row.token, runner=box.id)
        queue.sweep()
        set_measured_limits()
    assert rows_of(contest)[0].chart.limit == 2

    folder["statement.md"] = "# Sum (Time limit: 5 s)"
    drop(client, contest, sum=folder)

    [row] = rows_of(contest)
    assert (row.needs_limit, row.chart.proposal.seconds) == (True, 5)
    set_time_limit(row.task, 2)
    drop(client, contest, sum=folder | {"9.in": "5 5\n", "9.out": "10\n"})
    assert rows_of(contest)[0].chart.limit == 2


@pytest.mark.exhaustive
def test_a_limit_that_is_typed_in_an_edit_settles_the_suggestion(client, contest):
    drop(client, contest, sum=SUM | {"statement.md": STORY})

    Form(client, EDIT).fill(time_limit="3").save()

    [row] = rows_of(contest)
    assert (row.chart.limit, row.urgent_notes) == (3, [])


def test_another_limit_in_the_contests_list_is_a_new_warning(tmp_path):
    package, _ = converted(tmp_path, SUM | LABELLED)
    entries = [Entry(file="problems.yaml", time_limit=seconds) for seconds in ("3", "30")]

    [first], [second] = (_add_time_limit(package.root, entry) for entry in entries)

    assert first.endswith("gives a time limit of 3 s. The package's own 2 s is used.")
    assert not review.is_checked(second.finding, review._digests_of(first.finding))


@pytest.mark.exhaustive
def test_the_sentences_and_digests_of_an_earlier_release_still_work(client, contest):
    drop(client, contest, sum=SUM | LABELLED | {"2.out": "0.333333\n", "lib/judge.py": ""})
    before = rows_of(contest)[0].urgent_notes
    VersionOrigin.objects.update(findings={})
    import_module("contests.migrations.0060_convert_stored_texts").record_warnings(apps, None)
    digests = [review.digest_of(before[1])]
    CheckedWarnings.objects.create(assignment=Assignment.objects.get(), digests=digests)

    [row] = rows_of(contest)
    assert (row.warnings, row.urgent_notes) == (before, before[:1])
    assert "Set the Allowed error of A" in words(client.get(LIST))
    Form(client, EDIT).fill(comparison="numbers").save()
    assert rows_of(contest)[0].warnings == before[1:]


def test_a_checked_warning_stays_checked_when_it_is_reworded(client, contest, monkeypatch):
    page = drop(client, contest, oak=OAK | {"problem.yaml": "name: Oak\ngrading_mode: strict"})
    press(client, page, "checked")

    monkeypatch.setattr(review, "COULD_MATTER", " is ignored.")

    [row] = rows_of(contest)
    assert row.warnings == ["problem.yaml:2: unknown key 'grading_mode' is ignored."]
    assert row.urgent_notes == []


@first_in_gate(
    ("more", "warning"),
    [
        ({"data/secret/2.ans": "1234567890\n" * 10**6}, "output limit of 8 MB: secret/2."),
        ({"data/secret/1.ans": "5\n"}, "same input but other answers: sample/1 and secret/1."),
        ({"data/secret/1.ans": " 3 \n"}, ""),
    ],
    ids=["large answer", "contradiction", "other spaces"],
)
def test_a_problem_that_nobody_can_solve_is_not_ready(client, contest, more, warning):
    drop(client, contest, oak=OAK | more)

    [row] = rows_of(contest)
    assert [warning in text for text in row.urgent_notes] == [True] * bool(warning)
    assert (row.warning == "1 warning") is bool(warning)


@pytest.mark.exhaustive
def test_a_problem_that_nobody_can_solve_is_named_until_it_is_mended(client, contest):
    named, start = "No program can pass these tests", reverse("admin:contests_activity_start_now", args=[contest.id])
    drop(client, contest, oak=OAK | {"data/secret/1.ans": "5\n"})

    assert named in words(client.get(LIST))
    assert f"Problem A is not ready: waits for your answer. {named}" in words(client.get(start))
    Activity.objects.update(opens_at=timezone.now() - timedelta(minutes=1))
    assert f"Problem A is doubtful. {named}" in words(client.get(reverse("jury_overview", args=["cup"])))

    Activity.objects.update(opens_at=contest.opens_at)
    drop(client, contest, oak=OAK)
    assert named not in words(client.get(start))


def test_an_accepted_program_disproves_that_warning(client, contest):
    drop(client, contest, oak=OAK | {"data/secret/1.ans": "5\n"})
    [row] = rows_of(contest)
    factories.submission(factories.Work(row.task.problem, row.version, row.task.lane))

    verbs.report(verbs.claimed(factories.box(problem_types=["icpc@1"]).id))

    assert rows_of(contest)[0].urgent_notes == []


@pytest.mark.parametrize(
    ("given", "answer", "names"),
    [
        ("big {}.in", "big {}.out", ["big_08", "big_09", "big_10"]),
        ("in/{}", "out/{}", ["08", "09", "10"]),
        ("case{}/input.txt", "case{}/output.txt", ["case08", "case09", "case10"]),
    ],
)
def test_tests_keep_their_names_and_their_order(tmp_path, given, answer, names):
    package, _ = converted(tmp_path, pairs(given, answer, 8))

    assert [case.input.stem for case in package.cases] == names
    assert [case.input.read_text() for case in package.cases] == [SUM[f"{at}.in"] for at in "123"]


def test_names_that_do_not_sort_get_their_positions():
    assert in_order(["small", "big", "big"]) == ["1-small", "2-big", "3-big"]


@pytest.mark.parametrize(
    ("stems", "names"),
    [(["tests/1", "tests/big/1"], ["1", "2-big"]), (["tests/easy/A", "tests/hard/a"], ["1-A", "2-a"])],
)
def test_names_that_are_empty_or_differ_only_in_case_get_their_positions(tmp_path, stems, names):
    tests = {stem + ending: stem for stem in stems for ending in (".in", ".out")}

    package, _ = converted(tmp_path, tests)

    assert [case.input.stem for case in package.cases] == names


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("pattern", "first", "names"),
    [("00{}", 1, "002 003 004"), ("0{}", 1, "02 03 04"), ("{}", 7, "8 9 9_001")],
)
def test_removing_and_adding_rows_renames_no_test(client, contest, pattern, first, names):
    drop(client, contest, sum=pairs(f"{pattern}.in", f"{pattern}.out", first) | LABELLED)
    form = Form(client, EDIT)
    del form.fields["test"][0]

    form.row(3, input="5 5", output="10").save()

    assert inputs() == [f"secret/{name}.in" for name in names.split()]


@pytest.mark.exhaustive
def test_an_edit_keeps_the_names_and_tries_the_solutions_again(client, contest):
    factories.box(problem_types=["icpc@1"])
    drop(client, contest, sum=NAMED | {"solution.py": ADD})
    form = Form(client, EDIT)
    assert "Test 4 04" in words(form.page)

    form.row(4, output="7").save()

    assert inputs() == ["sample/sample1.in", "secret/02.in", "secret/03.in", "secret/04.in"]
    assert files()["data/secret/04.ans"] == b"7\n"
    tried = VerificationItem.objects.filter(verification__version__number=2)
    assert [item.name for item in tried] == ["accepted/solution.py"]
    assert rows_of(contest)[0].warning == "being tried"


def test_a_folder_that_an_earlier_release_numbered_is_unchanged(client, contest, monkeypatch):
    with monkeypatch.context() as released:
        released.setattr(writer, "names_of_inputs", lambda paths: list("123")[: len(paths)])
        drop(client, contest, sum=NAMED)
    VersionOrigin.objects.update(has_numbered_tests=True)
    assert inputs() == ["sample/1.in", "secret/1.in", "secret/2.in", "secret/3.in"]

    assert "Unchanged" in words(drop(client, contest, sum=NAMED))
    assert ProblemVersion.objects.count() == 1


def test_the_numbered_digest_follows_the_names_in_limit_factors(tmp_path, monkeypatch):
    cases = [{"input": f"t{at}.in", "output": f"t{at}.out", "time": f"{at}s"} for at in (1, 2, 3)]
    folder = under("testdata", pairs("t{}.in", "t{}.out")) | {"problem.yaml": "title: Sum\npid: S1"}
    folder["testdata/config.yaml"] = yaml.safe_dump({"subtasks": [{"score": 100, "cases": cases}]})
    (tmp_path / "new").mkdir()
    (tmp_path / "old").mkdir()
    new, _ = converted(tmp_path / "new", folder)
    monkeypatch.setattr(writer, "names_of_inputs", lambda paths: list("123")[: len(paths)])
    old, _ = converted(tmp_path / "old", folder)

    assert "/t1" in (new.root / "assize.yaml").read_text()
    assert with_numbered_tests(digests(new.root), new.root) == digests(old.root)


@pytest.mark.parametrize(
    "promise",
    [
        {"verdict": "correct", "except": {"full": "incorrect"}},
        {"verdict": "incorrect", "except": {"small": "correct"}},
    ],
)
def test_a_solution_of_tps_must_solve_the_subtasks_that_it_promises(tmp_path, promise):
    solution = {"solutions.json": json.dumps({"half.py": promise}), "solution/half.py": "print(0)"}

    package, _ = converted(tmp_path, tps() | solution)

    described = yaml.safe_load((package.root / "submissions/submissions.yaml").read_text())
    assert described["rejected/half.py"]["secret/1-small"] == {"score": 30}
    assert "secret/2-full" not in described["rejected/half.py"]


def test_a_no_break_space_in_the_settings_is_named(client, contest):
    task = {"task.yaml": "name: sum\ntitle:\u00a0Sum\ntime_limit: 1\n"}

    assert "line 2 has a no-break space" in words(drop(client, contest, sum=task))
