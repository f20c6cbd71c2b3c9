"""A script tries a program, as the buttons on a problem's page do."""

from dataclasses import replace

import pytest

from contests.features.runs.limits import LIMITS
from contests.features.runs.site import result as results
from contests.models import ContestOptions
from judging.notify import Poll
from tests import factories
from tests.factories import UserFactory
from tests.support.apis.tokens import post, program_of
from tests.support.scenes.runs import ADD

RUNS = "activities/school/runs"


def start(script, path=RUNS, **members):
    return post(script, path, **{"problem": "A", "language": "python3", "code": ADD, **members})


def test_a_call_waits_for_the_output_on_own_input(lesson):
    script, poll = program_of(lesson.ada.user), Poll()

    started = start(script, f"{RUNS}?waitSeconds=20", input="20 22")
    waiting = script.get(started["Location"], **{"asgi.scope": {"assize.poll": poll}})
    test = {"status": "Finished", "timeMs": 7, "output": {"text": "<42>\n", "size": 5}}
    lesson.report(lesson.runner.claim(), {"compilation": {"status": "ok"}, "tests": [test]})
    [execution] = script.get(started["Location"]).json()["executions"]

    assert started.status_code == 303
    assert waiting.json() == {"id": started.json()["id"], "state": "queued"}
    assert (str(poll.awaiting), poll.wait_seconds) == (started.json()["id"], 20)
    assert (execution["status"], execution["output"], execution["timeMs"]) == ("Finished", "<42>\n", 7)


def test_a_compilers_message_is_plain_text(lesson):
    script = program_of(lesson.ada.user)
    address = start(script)["Location"]
    compilation = {"status": "failed", "log": "/box/a.py:1: <stdio.h> & co"}
    lesson.report(lesson.runner.claim(), {"sourceName": "a.py", "compilation": compilation})

    result = script.get(address).json()

    assert (result["compilerMessage"], result["executions"]) == ("a.py:1: <stdio.h> & co", [])


def test_the_pages_limits_hold(lesson):
    script = program_of(lesson.ada.user)
    longest = {"code": "#" * LIMITS.run_source_bytes, "input": "\n" * LIMITS.run_input_bytes}

    for member, text in longest.items():
        assert "kB" in start(script, **{member: text + "1"}).json()["detail"]
    assert start(script, language="cobol").json()["code"] == "run.refused"
    assert start(script, problem="Z").status_code == 404
    assert start(script, **longest).status_code == 201
    assert start(script).json()["code"] == "run.unfinished"
    ContestOptions.objects.update(runs=False)
    assert start(program_of(lesson.bob.user)).json()["detail"] == "Runs are switched off here. You can still submit."
    operator = factories.logged_in(factories.UserFactory(superuser=True))
    operator.patch("/api/v1/activities/school", {"runs": True}, content_type="application/json")
    assert start(program_of(lesson.bob.user)).status_code == 201


def test_a_run_is_read_only_by_its_team_or_in_its_name(lesson):
    operator = program_of(UserFactory(superuser=True))
    for_ada, for_bob = (f"activities/school/teams/{team.id}/runs" for team in (lesson.ada, lesson.bob))
    run = start(operator, for_ada).json()["id"]
    lesson.finish()
    ada, bob = (program_of(team.user) for team in (lesson.ada, lesson.bob))

    asked = [(operator, for_ada), (ada, RUNS), (operator, for_bob), (bob, RUNS), (bob, for_ada)]

    assert [script.get(f"/api/v1/{path}/{run}").status_code for script, path in asked] == [200, 200, 404, 404, 403]


def test_an_operator_reads_only_the_runs_that_her_account_started(lesson):
    her, other = UserFactory.create_batch(2, superuser=True)
    for_ada = f"activities/school/teams/{lesson.ada.id}/runs"
    on_page = lesson.start().rpartition("/")[2]
    lesson.finish()
    hers = start(program_of(her), for_ada).json()["id"]

    asked = [(her, hers), (her, on_page), (other, hers)]
    answers = [program_of(user).get(f"/api/v1/{for_ada}/{run}") for user, run in asked]

    assert [answer.status_code for answer in answers] == [200, 404, 404]


@pytest.mark.parametrize(
    ("output", "error", "told"),
    [
        ("# printed\nNone\n", "3\n", ["None", "3\n", ""]),
        ("# error\nKeyError: '<'\n", "3\nKeyError: '<'\n", [None, "3\n", "KeyError: '<'\n"]),
    ],
)
def test_a_functions_call_is_told_as_on_the_page(lesson, monkeypatch, output, error, told):
    script = program_of(lesson.ada.user)
    address = start(script, input="add(1, 2)")["Location"]
    job = lesson.runner.claim()
    read = results.statement_of

    def with_functions(version):
        return replace(read(version), calls_functions=True)

    monkeypatch.setattr(results, "statement_of", with_functions)
    test = {
        "status": "Finished",
        "output": {"text": output, "size": len(output)},
        "error": {"text": error, "size": len(error)},
    }
    lesson.report(job, {"compilation": {"status": "ok"}, "tests": [test]})

    [execution] = script.get(address).json()["executions"]

    assert [execution.get(name) for name in ("returned", "output", "error")] == told
