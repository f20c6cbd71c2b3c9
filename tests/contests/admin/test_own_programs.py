"""A problem with a checker, an interactor or a grader is ready only when that program was seen to work."""

import pytest

from contests.models import Assignment
from contests.problems import trials
from judging import queue
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import attributes, texts, words
from tests.support.problems.dropping import drop, problem
from tests.support.problems.statements import image

PAGE = "/admin/contest/cup/problems/"
OAK = problem("Oak") | {"problem.pdf": image("PDF")}
CHECKED = OAK | {"problem.yaml": "name: Oak\nvalidation: custom\n", ".timelimit": "2", "output_validators/v/v.cpp": "broken"}
STANDARD = {
    "config.yml": "limits: {timeMs: 2000, memoryBytes: 67108864}\ngroups: [{group: 1, points: 100}]\n"
    "checker: {source: c.py, language: python3}\n",
    "checker/c.py": "print(0.0)",
    "tests/1a.in": "1",
    "statement.pdf": image("PDF"),
}
PROGRAMS = {
    "checker": CHECKED,
    "interactor": CHECKED | {"problem.yaml": "validation: custom interactive\n", "data/sample/1.interaction": "<1\n>2\n"},
    "grader": OAK | {"include/cpp/grader.cpp": "broken"},
}


@pytest.fixture(autouse=True)
def _running(cup, monkeypatch):
    cup.at("running")
    # As if an earlier release had added the problems, without a trial.
    monkeypatch.setattr(trials, "prove", lambda *_, **__: None)


def last_row(client):
    return texts(client.get(PAGE), "#problems tbody tr")[-1]


def judge_next(verdict):
    box = factories.box(problem_types=["icpc@1", "standard-io@1"])
    queue.sweep()
    job = factories.claimed(box)
    queue.report(job.row.id, queue.Report(verdict=verdict), token=job.row.token, runner=box.id)
    queue.sweep()


@first_in_gate("name", PROGRAMS)
def test_a_program_that_never_ran_is_not_ready(cup, client, name):
    page = drop(client, cup.activity, B=PROGRAMS[name])

    assert f"{name} not tried" in last_row(client)
    assert f"Its {name} has accepted nothing yet" in words(page)
    assert "Try all" in words(page), "A checker is given the answers, the others an empty program."


@pytest.mark.exhaustive
def test_trying_all_from_the_list_makes_it_ready(cup, client):
    page = drop(client, cup.activity, B=CHECKED | {"submissions/accepted/sum.py": "print(3)"})
    assert "checker not tried" in last_row(client)
    assert f"{PAGE}try" in attributes(page, "#problems form", "action")

    client.post(f"{PAGE}try")
    judge_next("Accepted")  # the trial of the checker itself
    judge_next("Accepted")

    assert "ready" in last_row(client)


@pytest.mark.exhaustive
def test_a_checker_that_accepts_by_its_exit_code_must_also_reject(cup, client):
    drop(client, cup.activity, B=STANDARD)
    task = Assignment.objects.get(slug="B")

    for verdict, is_ready in (("Accepted", False), ("Wrong answer", True)):
        factories.submission(factories.Work(task.problem, task.problem.versions.get(), task.lane))
        judge_next(verdict)

        assert ("ready" in last_row(client)) is is_ready
        assert ("has rejected nothing yet" in words(client.get(PAGE))) is not is_ready
