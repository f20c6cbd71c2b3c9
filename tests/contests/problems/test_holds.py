"""A doubtful problem gives no verdict until the jury has answered, and a new one waits for its trial."""

import io
import zipfile
from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone

from contests import publishing
from contests.importing.copying import copy_problems
from contests.models import Activity, Assignment, ContestOptions
from contests.problems import holds
from contests.problems.contest_settings import set_time_limit
from contests.problems.doubts import review_of
from contests.problems.statements import statement_of
from contests.situations.settled import Cause, settlement_of
from judging import queue
from judging.models import Hold, Job, Verification, VerificationItem, present_version
from judging.rules.states import Priority
from judging.transactions import one_transaction
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.ledger import equal
from tests.support.jobs.machines import alerts, reference_runner
from tests.support.jobs.queue import report
from tests.support.pages.reading import attributes, texts, words
from tests.support.pages.site import pdf
from tests.support.problems.dropping import drop_from_page, problem
from tests.support.problems.foreign_problems import ADD, pairs
from tests.support.problems.held_problems import (
    MISSPELT,
    SOLVED,
    added,
    box,
    claim,
    cup,
    dialog,
    is_of_team,
    jury,
    replace_zip,
    say_it_is_right,
    send,
    tried,
)

__all__ = ["box", "cup", "jury"]
pytestmark = pytest.mark.django_db(transaction=True)
PAGE = "/admin/contest/cup/problems/"
CHECKED = problem("Sum", "limits: {time_limit: 2}\nvalidation: custom") | {"output_validators/v/v.py": "exit(42)"}
FOLDER = pairs("{}.in", "{}.out") | {"statement.md": "Add.\n\nTime limit: 1 s"}
NOTES = pairs("{}.in", "{}.out") | {".timelimit": "1", "notes.md": "The trick is to add them."}


def state(jury):
    return texts(jury.get(PAGE), "#problem-list tbody .az-badge")


DOUBTFUL = {
    "a misspelt key": (MISSPELT, "unknown key 'validator_flag'"),
    "an allowed error": (
        FOLDER | {"2.out": "0.333333\n", "statement.md": "An absolute error of 1e-4 is allowed.\n\nTime limit: 1 s"},
        "exactly the digits",
    ),
    "any answer": (FOLDER | {"statement.md": "If there are several, print any of them.\n\nTime limit: 1 s"}, "only one answer"),
    "a test without an answer": (FOLDER | {"7.in": "1 1\n"}, "7.in"),
    "text with CR LF": (problem("Sum") | {"data/secret/1.in": "one two\r\n"}, "Windows line ends"),
    "a checker that is not used": (problem("Sum") | {"lib/checker.py": "import sys"}, "lib/checker.py"),
}


@first_in_gate("case", list(DOUBTFUL))
def test_a_doubtful_problem_gives_no_verdict_until_the_jury_says_that_it_is_right(jury, cup, box, case):
    files, doubt = DOUBTFUL[case]
    task = added(jury, cup, files)
    receipt = send(task)
    queue.sweep()
    assert claim(box) is None
    assert state(jury) == ["waits for your answer"]
    assert doubt in words(jury.get(dialog(task)))

    say_it_is_right(jury, task)

    assert claim(box).row.id == receipt.job
    assert state(jury) != ["waits for your answer"]


@pytest.mark.parametrize(("scoring", "is_held"), [("icpc", False), ("subtasks", True)])
def test_a_doubt_about_points_holds_only_where_points_count(jury, cup, box, scoring, is_held):
    Activity.objects.update(scoring=scoring)

    send(added(jury, cup, FOLDER | {"statement.md": "Time limit: 1 s\n\n## Subtasks\n\n1. (40 points) Small numbers."}))

    assert (claim(box) is None) == is_held


def test_a_statement_as_a_binary_pdf_is_no_text_in_another_encoding(jury, cup):
    binary = pdf("Add.").replace(b"\n", b"\n%\xe2\xe3\xcf\xd3\n", 1)

    task = added(jury, cup, problem("Sum") | {"problem_statement/problem.en.pdf": binary})

    assert list(statement_of(present_version(task)).pdfs) == ["en"]


def test_the_row_the_overview_and_the_alert_name_the_doubt_and_lead_to_the_dialog(jury, cup, box):
    task = added(jury, cup, MISSPELT)
    send(task)

    assert [alert for alert in alerts() if "Problem A is doubtful" in alert]
    for address in (PAGE, "/admin/contest/cup/", reverse("health")):
        page = jury.get(address)
        assert "validator_flag" in words(page)
        assert dialog(task) in page.text


def test_the_list_before_the_start_names_the_doubt(jury, box):
    coming = factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    task = added(jury, coming, MISSPELT)

    page = jury.get("/admin/contest/cup/")

    assert "validator_flag" in words(page)
    assert dialog(task) in page.text


def test_a_submission_does_not_wait_while_many_others_get_the_corrected_version(jury, cup, box, monkeypatch):
    monkeypatch.setattr(holds, "MOST_IN_A_REQUEST", 1)
    task = added(jury, cup, MISSPELT)
    first, _ = send(task), send(task)
    replace_zip(jury, task, problem("Sum"))
    # Only while a trial is awaited does a submission look at the hold.
    queue.keep_hold(task.lane_id, Hold.TRIAL)

    with CaptureQueriesContext(connection) as statements:
        send(task)

    assert sum("judge_write(" in statement["sql"] for statement in statements) == 1
    assert claim(box) is None
    queue.sweep()
    held = claim(box)
    assert (held.row.submission, held.row.version) == (first.submission, present_version(task).id)


def test_after_a_correction_the_waiting_submission_is_judged_by_the_new_version(jury, cup, box):
    task = added(jury, cup, MISSPELT)
    receipt = send(task)

    replace_zip(jury, task, problem("Sum"))
    assert claim(box) is None
    queue.sweep()

    held = claim(box)
    assert (held.row.submission, held.row.version) == (receipt.submission, present_version(task).id)
    equal()


def test_the_dialog_answers_no_doubt_that_it_did_not_show(jury, cup, box):
    task = added(jury, cup, MISSPELT)
    [seen] = attributes(jury.get(dialog(task)), "[name=seen]", "value")
    replace_zip(jury, task, MISSPELT | {"lib/checker.py": "import sys"})

    jury.post(dialog(task), {"seen": seen})

    assert state(jury) == ["waits for your answer"]


def test_the_jury_s_own_program_is_judged_while_teams_wait(jury, cup, box):
    task = added(jury, cup, MISSPELT)
    send(task)
    source = io.BytesIO(ADD.encode())
    source.name = "a.py"

    jury.post(reverse("admin:contests_assignment_try_solution", args=[task.id]), {"solution": source, "language": "python3"})

    assert not is_of_team(claim(box))
    assert claim(box) is None


def test_submissions_wait_for_the_first_accepted_solution_and_not_for_the_others(jury, cup, box):
    others = {"submissions/accepted/b.cpp": "int main() { }", "submissions/wrong_answer/c.cpp": "int main() {  }"}
    task = added(jury, cup, SOLVED | others)
    receipt = send(task)
    assert not [alert for alert in alerts() if "problem" in alert.lower()]

    tried(box, "Accepted")

    assert claim(box).row.id == receipt.job


def test_an_awaited_trial_goes_before_later_submissions_to_other_problems(jury, cup, box):
    send(added(jury, cup, SOLVED))
    other = factories.ActivityFactory(slug="other", opens_at=cup.opens_at)
    send(added(jury, other, problem("Other")))

    assert not is_of_team(claim(box))


def test_a_solution_that_cannot_change_a_missing_limit_does_not_overtake_other_teams(jury, cup, box):
    solutions = {"submissions/accepted/a.cpp": "int main() {}", "submissions/wrong_answer/b.cpp": "int main() { }"}
    send(added(jury, cup, problem("Sum", "") | solutions))
    queue.sweep()

    items = VerificationItem.objects.filter(name__endswith=".cpp").order_by("name")

    assert [Job.objects.get(id=item.job).priority for item in items] == [Priority.CONTEST, Priority.JURY]


def test_an_accepted_solution_that_fails_holds_the_problem(jury, cup, box):
    task = added(jury, cup, SOLVED)
    send(task)

    tried(box, "Wrong answer")

    assert claim(box) is None
    assert "accepted/a.cpp gets Wrong answer" in words(jury.get(dialog(task)))


@pytest.mark.parametrize(("finding", "is_held"), [({"rejects_garbled": False}, True), ({"accepts_nothing": True}, False)])
def test_a_checker_that_accepts_garbage_holds_and_weak_tests_do_not(jury, cup, box, finding, is_held):
    task = added(jury, cup, CHECKED)
    send(task)

    tried(box, "Accepted", checkerTrial={"tests": 2, "rejects_garbled": True} | finding)

    assert (claim(box) is None) == is_held
    assert any("Look at v.py" in one.sentence for one in review_of(task.id).doubts) == is_held


@first_in_gate(("solution", "expected"), [("mine.py", "proved"), ("mine.cpp", "doubtful")])
def test_a_solution_that_passes_in_the_drivers_language_proves_the_name_of_the_source(jury, cup, box, solution, expected):
    files = {"include/python3/main.py": "import twice, sortedcontainers", f"submissions/accepted/{solution}": ADD}
    task = added(jury, cup, problem("Sum", "limits: {time_limit: 2}") | files)

    tried(box, "Accepted")

    assert review_of(task.id).state == expected


def test_another_time_limit_does_not_end_a_doubt_about_a_wrong_answer(jury, cup, box):
    task = added(jury, cup, SOLVED | {"submissions/time_limit_exceeded/slow.cpp": "int main() { }"})
    send(task)
    tried(box, "Wrong answer")

    with one_transaction():
        set_time_limit(task, 5)
    for _ in range(2):
        queue.sweep()

    assert state(jury) == ["waits for your answer"]
    tried(box, "Accepted")
    assert is_of_team(claim(box))


def test_a_guess_that_no_runner_can_try_is_a_doubt(jury, cup):
    only_python = reference_runner("judge-1", languages=("python3",), missing_languages=("cpp",)).box
    task = added(jury, cup, FOLDER | {"solution.cpp": "int main() {}", "helper.py": "import pupil"})
    send(task)

    queue.sweep()

    assert state(jury) == ["waits for your answer"]
    assert not [held for held in iter(lambda: claim(only_python), None) if is_of_team(held)]


def test_a_guess_is_no_doubt_once_a_solution_was_accepted(jury, cup, box):
    task = added(jury, cup, FOLDER | {"solution.py": ADD, "helper.py": "import pupil"})
    send(task)
    assert state(jury) != ["waits for your answer"]

    tried(box, "Accepted")

    assert is_of_team(claim(box))


def test_a_trial_that_no_runner_could_ever_do_holds_nothing(jury, cup):
    only_python = reference_runner("judge-1", languages=("python3",), missing_languages=("cpp",)).box

    receipt = send(added(jury, cup, SOLVED))

    assert claim(only_python).row.id == receipt.job


def test_a_problem_that_is_being_judged_is_not_stopped_and_the_overview_asks(jury, cup, box):
    task = added(jury, cup, problem("Sum"))
    send(task)
    report(claim(box))

    replace_zip(jury, task, MISSPELT)
    receipt = send(task)

    assert claim(box).row.id == receipt.job
    assert "its verdicts may be wrong" in words(jury.get("/admin/contest/cup/"))


def test_the_verdicts_of_a_doubtful_problem_are_not_settled_until_the_jury_answers(jury, cup, box):
    task = added(jury, cup, SOLVED | {"submissions/accepted/b.cpp": "int main() { }"})
    send(task)
    tried(box, "Accepted")
    report(claim(box))
    assert not settlement_of(cup, now=timezone.now()).unsettled

    tried(box, "Wrong answer")
    [cells] = settlement_of(cup, now=timezone.now()).unsettled.values()
    assert list(cells.values()) == [Cause.DOUBTFUL]

    say_it_is_right(jury, task)
    assert not settlement_of(cup, now=timezone.now()).unsettled


def test_a_doubt_that_is_found_after_the_final_results_unsettles_nothing(jury, cup, box, settings, monkeypatch):
    settings.PUBLISH_PROVED = False
    monkeypatch.setattr("contests.publishing.new_publication.takes_submissions", lambda _contest: False)
    send(added(jury, cup, SOLVED | {"submissions/accepted/b.cpp": "int main() { }"}))
    tried(box, "Accepted")
    report(claim(box))
    publishing.publish(cup.id, by="user:1", reason="Over.")

    tried(box, "Wrong answer")

    assert "its verdicts may be wrong" in words(jury.get("/admin/contest/cup/"))
    assert not settlement_of(cup, now=timezone.now()).unsettled


def test_an_answer_lasts_for_later_versions_and_copies(jury, cup, box):
    task = added(jury, cup, MISSPELT)
    say_it_is_right(jury, task)
    replace_zip(jury, task, MISSPELT | {"data/secret/2.in": "2 2\n", "data/secret/2.ans": "4\n"})
    copy = factories.ActivityFactory(slug="copy", opens_at=timezone.now() + timedelta(days=1))

    copy_problems(copy.id, source=cup)

    for slug in ("cup", "copy"):
        assert "waits for your answer" not in words(jury.get(f"/admin/contest/{slug}/problems/"))


def test_a_copy_for_other_runners_is_tried_by_itself(jury, cup, box):
    added(jury, cup, SOLVED)
    tried(box, "Accepted")
    copy = factories.ActivityFactory(slug="copy", pools=["lab"], opens_at=timezone.now() + timedelta(days=1))

    copy_problems(copy.id, source=cup)
    run_tasks()

    assert Verification.objects.filter(lane__pools=["lab"]).exists()


@pytest.mark.parametrize("is_answered", [False, True])
def test_an_exported_problem_keeps_its_doubts_and_its_answers(jury, cup, is_answered):
    task = added(jury, cup, FOLDER | {"7.in": "1 1\n", "2.in": "one two\u00a0"})
    if is_answered:
        say_it_is_right(jury, task)
    with zipfile.ZipFile(io.BytesIO(jury.get("/admin/contest/cup/package.zip").getvalue())) as exported:
        files = {name: exported.read(name) for name in exported.namelist()}
    other = factories.ActivityFactory(slug="other", opens_at=timezone.now() + timedelta(days=1))

    imported = added(jury, other, files)

    asked = words(jury.get(dialog(imported)))
    assert ("7.in" in asked, "special space" in asked) == (not is_answered, not is_answered)


def test_a_guessed_statement_is_hidden_until_the_jury_answers_and_holds_no_verdict(jury, cup, box):
    task = added(jury, cup, NOTES)
    team = factories.logged_in(factories.ParticipantFactory(activity=cup).user)
    addresses = [reverse("problem", args=["cup", "A"]), reverse("statements", args=["cup"])]
    run_tasks()
    send(task)

    assert is_of_team(claim(box))
    assert not [address for address in addresses if "The trick" in team.get(address).text]
    assert "The trick" in jury.get(reverse("jury_preview_frame", args=["cup", "A"])).text

    say_it_is_right(jury, task)

    assert all("The trick" in team.get(address).text for address in addresses)


@pytest.mark.parametrize(("level", "is_held"), [("exam", True), ("failed test", False)])
def test_unit_tests_hold_their_problem_only_in_an_exam(jury, cup, level, is_held):
    ContestOptions.objects.update_or_create(activity=cup, defaults={"feedback": level})
    drop_from_page(jury, cup, {"test_taxi.py": b"from taxi import fare\ndef test_fare():\n    assert fare(1) == 5\n"})
    run_tasks()
    task = Assignment.objects.get()

    send(task)
    queue.sweep()

    task.lane.refresh_from_db()
    assert (task.lane.hold == Hold.DOUBT) == is_held
    assert ("fake a pass" in words(jury.get(dialog(task)))) == is_held
