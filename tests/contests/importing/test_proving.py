"""A dropped problem is tried by itself, and is not ready while a warning is open. Contests take turns in the background."""

import json
from datetime import timedelta

import pytest
from django.utils import timezone

from contests.importing.drops import turns
from contests.importing.generating.building import build_version
from contests.models import Assignment
from contests.tasks import Queue, attempts
from contests.tasks.library import app, result_of
from judging import queue
from judging.models import Job, Verification
from judging.queue import Report
from runners.agent import PRODUCT, VERSION
from runners.agent.packages.features import FEATURES, RECIPES
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE
from runners.models import Runner
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.queue import report
from tests.support.pages.reading import attributes, texts, words
from tests.support.problems.dropping import archive, drop_from_page, problem, under
from tests.support.problems.foreign_problems import ADD, cms, pairs, polygon
from tests.support.problems.other_systems import hydro, hydro_subtasks, sinol
from tests.support.problems.writing import fields_of

pytestmark = pytest.mark.django_db(transaction=True)
PAGE = "/admin/contest/cup/problems/"
DRIVER = "import pupil"
TASK = cms() | {"statement/statement.pdf": None, "statement/statement.md": "Add."}


@pytest.fixture
def client():
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


@pytest.fixture
def contest():
    return factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))


def dropped(client, contest, files):
    drop_from_page(client, contest, {"sum.zip": archive({name: text for name, text in files.items() if text is not None})})
    run_tasks()
    queue.sweep()
    return client.get(PAGE)


def state(page):
    [badge] = texts(page, "#problem-list tbody .az-badge")
    return badge


def warnings_on(page):
    return " ".join(texts(page, ".az-urgent"))


def judged(client, verdict, **props):
    report(factories.claimed(factories.box(problem_types=("icpc@1",))), Report(verdict=verdict, props=json.dumps(props)))
    queue.sweep()
    return client.get(PAGE)


def mark_as_checked(client, page, within=""):
    form = f"{within} form[action$='/checked'] input"
    fields = dict(zip(attributes(page, form, "name"), attributes(page, form, "value"), strict=True))
    return client.post(f"{PAGE}checked", fields, follow=True)


@pytest.mark.exhaustive
def test_a_problem_is_ready_only_after_its_warnings_were_checked(client, contest):
    page = dropped(client, contest, TASK | {"lib/judge.py": ""})
    assert state(page) == "waits for your answer"
    assert "look like checkers or graders, but the format does not use them: lib/judge.py" in words(page)
    assert "Problem A is doubtful" in words(client.get("/admin/contest/cup/"))

    assert state(mark_as_checked(client, page)) == "ready"

    more = {"lib/judge.py": "", "helper.py": DRIVER, "att/a.txt": "new"}
    assert state(dropped(client, contest, TASK | more)) == "waits for your answer"
    stale = mark_as_checked(client, page)
    assert state(client.get(PAGE)) == "waits for your answer"
    assert "have changed meanwhile" in words(stale)


@pytest.mark.exhaustive
def test_equal_warnings_stand_once_with_one_button(client, contest):
    helper = {"helper.py": DRIVER}
    files = under("a", problem("A") | helper) | under("b", problem("B") | helper)
    page = dropped(client, contest, files | under("c", problem("C") | {"tool.py": DRIVER}))

    sentence, details = texts(page, ".az-warnings p")[0], texts(page, ".az-warnings .az-detail")
    assert sentence.startswith("A, B, C: These programs are not used.")
    assert details == ["A, B: helper.py.", "C: tool.py."]
    assert texts(page, ".az-warnings button") == ["It is right"]
    assert not texts(mark_as_checked(client, page), ".az-warnings")


@pytest.mark.exhaustive
def test_a_button_closes_only_the_warnings_beside_it(client, contest):
    helped = problem("A") | {"helper.py": DRIVER}
    judging = helped | problem("B") | {"judge.py": ""}
    page = dropped(client, contest, under("a", helped) | under("b", judging))
    assert words(page).count("These programs are not used") == 1

    page = mark_as_checked(client, page, within=".az-urgent li:has(button[aria-label$='A, B'])")

    [left] = texts(page, ".az-warnings p")
    assert left.startswith("B: These look like checkers")
    assert not texts(mark_as_checked(client, page), ".az-warnings")


@pytest.mark.exhaustive
def test_the_warning_about_decimals_leads_to_the_allowed_error_which_ends_it(client, contest):
    thirds = {"2.out": "0.333333333\n", "statement.md": "Time limit: 1 s"}
    page = dropped(client, contest, pairs("{}.in", "{}.out") | thirds)
    [address] = attributes(page, ".az-warnings a", "href")

    form = client.get(address)
    assert attributes(form, "[name=comparison] [selected]", "value") == ["numbers"]
    client.post(address, fields_of(form))

    assert state(client.get(PAGE)) == "ready"


def test_a_solution_at_the_top_of_a_package_is_tried(client, contest):
    page = dropped(client, contest, problem("Sum") | {"solve.py": ADD})

    assert "solve.py" not in warnings_on(page)
    assert Verification.objects.get().items.filter(name="other/solve.py").exists()


def test_programs_that_use_files_need_no_trial_of_a_grader(client, contest):
    assert state(dropped(client, contest, TASK | {"task.yaml": cms("")["task.yaml"]})) == "ready"


@first_in_gate(
    ("files", "warning"),
    [
        (hydro("time: 1\n"), "time limit of 1 ms"),
        (hydro_subtasks(first="time: 1,"), "Some tests allow less than 50 ms"),
        (sinol() | {"config.yml": "title: Sum\ntime_limit: 2000\nmemory_limit: 256"}, "memory limit of 1 MB"),
        (problem("Sum", "limits: {time_limit: 1}\ngrader: g.cpp"), "unknown key 'grader', which could matter for judging"),
        (problem("Sum") | {"grader.cpp": "int main() {}"}, "the format does not use them: grader.cpp"),
    ],
)
def test_limits_keys_and_files_of_any_format_get_their_warnings(client, contest, files, warning):
    assert warning in warnings_on(dropped(client, contest, files))


@first_in_gate(("verdict", "after"), [("Accepted", "ready"), ("Wrong answer", "waits for your answer")])
def test_a_solution_without_a_promise_is_tried_and_one_must_be_accepted(client, contest, verdict, after):
    assert state(dropped(client, contest, TASK | {"total_sol.py": ADD})) == "being tried"

    page = judged(client, verdict)

    assert state(page) == after
    assert f"{int(verdict == 'Accepted')} of 1 accepted" in words(page)
    assert ("None of its solutions was accepted" in words(page)) is (after != "ready")


@first_in_gate(
    ("verdict", "findings", "warning"),
    [
        ("Accepted", {"tests": 3, "rejects_garbled": True}, ""),
        ("Accepted", {"tests": 3, "rejects_garbled": False}, "The checker accepts garbled answers"),
        ("Wrong answer", {"tests": 3, "rejects_garbled": True}, "The checker does not accept the jury's own answers"),
        ("Accepted", {"tests": 3, "failure": "a garbled answer to 1"}, "The checker gives no verdict for a garbled answer to 1"),
        ("Runtime error", None, "Its checker has accepted nothing yet"),
    ],
    ids=["right", "lenient", "strict", "crashes", "an older runner"],
)
def test_a_checker_is_tried_also_without_solutions(client, contest, verdict, findings, warning):
    dropped(client, contest, polygon() | {"statement.md": "Add."})

    page = judged(client, verdict, checkerTrial=findings)

    assert warning in warnings_on(page)
    assert (state(page) == "ready") is (not warning)
    assert words(client.get(f"/admin/judging/verification/{Verification.objects.get().id}/change/")).count("the checker itself") == 1


def test_a_trial_from_the_library_keeps_the_doubt_about_a_checker(client, contest):
    solution = '<solutions><solution tag="main"><source path="sum.py" type="python.3"/></solution></solutions>'
    dropped(client, contest, polygon(assets=solution) | {"statement.md": "Add.", "sum.py": ADD})
    lenient = {"tests": 3, "rejects_garbled": False}
    for _ in Job.objects.all():
        judged(client, "Accepted", checkerTrial=lenient)
    first = Verification.objects.get()
    again = {"reason": "once more", "pools": ["default"], "config": first.lane.config}

    client.post(f"/admin/judging/problemversion/{first.version_id}/verify/", again)

    names = [set(trial.items.values_list("name", flat=True)) for trial in Verification.objects.all()]
    assert len(names[0]) == 2
    assert names == [names[0]] * 2
    queue.sweep()
    for _ in names[0]:
        page = judged(client, "Accepted", checkerTrial=lenient | {"rejects_garbled": True})
    assert "The checker accepts garbled answers" in warnings_on(page)


@pytest.mark.exhaustive
def test_the_trial_of_a_replaced_version_ends(client, contest):
    dropped(client, contest, TASK | {"total_sol.py": ADD})
    dropped(client, contest, TASK | {"total_sol.py": f"{ADD}# better"})

    assert list(Verification.objects.order_by("version__number").values_list("state", flat=True)) == ["cancelled", "working"]


def test_only_a_runner_that_knows_recipes_generates_by_one(client, contest):
    files = {name: text for name, text in TASK.items() if not name.startswith(("input/", "output/"))}
    dropped(client, contest, files | {"gen/GEN": "1\n2\n3\n", "gen/generator.py": "print(1, 2)", "sol/solution.py": ADD})

    box = factories.box(problem_types=(GENERATING_TYPE,))
    assert not isinstance(queue.claim(box.id), queue.ClaimedJob)
    Runner.objects.update(product=PRODUCT, version=VERSION, features=sorted(FEATURES - {RECIPES}))
    assert not isinstance(queue.claim(box.id), queue.ClaimedJob)
    assert "needs a newer runner (missing: recipes)" in words(client.get(PAGE))

    Runner.objects.update(features=sorted(FEATURES))
    assert factories.claimed(box).row.id == Job.objects.get().id


@pytest.mark.exhaustive
def test_contests_take_turns_and_short_steps_go_first(client, contest, monkeypatch):
    monkeypatch.setattr(turns, "TURN_SECONDS", 0)
    other = factories.ActivityFactory(slug="other", opens_at=contest.opens_at)
    for name in ("ab", "cd"):
        files = under(name[0], problem(name[0])) | under(name[1], problem(name[1]))
        drop_from_page(client, contest, {f"{name}.zip": archive(files)})
    drop_from_page(client, other, {"x.zip": archive(problem("x"))})
    build_version.defer_first(version=str(contest.id), job=str(contest.id))

    first = attempts.take([Queue.IMPORTS], worker=result_of(app().job_manager.register_worker()))
    assert first.task_name == build_version.name
    attempts.end(first, None)
    run_tasks()

    assert [one.problem.title for one in Assignment.objects.order_by("id")] == list("axbcd")
    assert [one.slug for one in Assignment.objects.filter(round__activity=contest)] == list("ABCD")
