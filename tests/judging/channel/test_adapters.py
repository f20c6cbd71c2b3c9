"""How output becomes a verdict."""

import json

import pytest

from judging.channel.messages import document
from judging.queue.channel.adapters import Unreadable, Verdict, verdict_of
from judging.rules.limits import Limits
from judging.rules.run_output import Iteration

pytestmark = pytest.mark.quick


def judged(*iterations, adapter="json"):
    return verdict_of(document(list(iterations)), adapter=adapter, limits=Limits())


def said(verdict, **more):
    return json.dumps({"verdict": verdict, **more})


def test_a_verdict_carries_scores_and_documents():
    found = judged(Iteration(0, said("Partial", score=40, maxScore=100.0, extra={"a": 1}, props={"timeMs": 12})))

    assert found == Verdict("Partial", 40.0, 100.0, '{"a":1}', '{"timeMs":12}')


def test_files_come_by_path_before_stdout():
    files = {"b.json": said("from b"), "a.json": said("from a"), "a.txt": "no JSON"}

    assert judged(Iteration(0, said("from stdout"), None, files)).verdict == "from a"


def test_an_object_without_a_verdict_is_passed_over():
    files = {"a.json": '{"verdict": null}', "b.json": '{"score": 1}', "c.json": "[]", "d.json": "{"}

    assert judged(Iteration(0, said("from stdout"), None, files)).verdict == "from stdout"


def test_a_verdict_is_found_however_its_name_is_written():
    assert judged(Iteration(0, r'{"\u0076erdict": "Accepted"}')).verdict == "Accepted"


def test_the_last_line_of_stdout_will_do():
    assert judged(Iteration(0, f"compiling\nrunning\n{said('Accepted')}\n")).verdict == "Accepted"


def test_a_later_iteration_is_asked_when_the_first_says_nothing():
    assert judged(Iteration(0, "nothing"), Iteration(0, said("Accepted"))).verdict == "Accepted"


def test_nothing_found_is_said():
    with pytest.raises(Unreadable, match="no JSON object with a verdict"):
        judged(Iteration(0, "nothing"), Iteration(1))


@pytest.mark.parametrize(
    "bad",
    [
        '{"verdict": 5}',
        '{"verdict": "Accepted", "score": "many"}',
        '{"verdict": "Accepted", "score": 1e999}',
        '{"verdict": "A", "extra": []}',
    ],
)
def test_the_first_verdict_counts_even_when_it_breaks_the_rules_of_a_report(bad):
    with pytest.raises(Unreadable):
        judged(Iteration(0, bad), Iteration(0, said("Accepted")))


def test_exit_codes_decide_when_they_are_asked():
    assert judged(Iteration(0), Iteration(0), adapter="exit-code") == Verdict("Accepted")
    assert judged(Iteration(0), Iteration(3), adapter="exit-code") == Verdict("Runtime error")


@pytest.mark.parametrize("adapter", ["json", "exit-code"])
def test_a_run_without_results_never_finished(adapter):
    with pytest.raises(Unreadable, match="never finished: its time ran out, or its machine did not start"):
        judged(adapter=adapter)


def test_a_document_that_is_none_is_said():
    with pytest.raises(Unreadable):
        verdict_of(b"{", adapter="json", limits=Limits())


@pytest.mark.parametrize(
    ("stdout", "verdict"),
    [
        (said("Accepted\n"), "Accepted"),
        (said("Compilation  Error"), "Compilation error"),
        (said("almost NaN "), "almost NaN "),
        ("\ufeff" + said("Accepted"), "Accepted"),
        (f"{said('Wrong answer')}\n{said('Accepted')}", "Accepted"),
        ('Running\r\n{\r\n  "verdict": "Accepted"\r\n}\r\n', "Accepted"),
        (said("Accepted", tests=5, message=[]), "Accepted"),
        (said("Accepted", tests=[{"verdict": "Accepted", "score": float("nan")}]), "Accepted"),
        ('{"verdict": "Accepted", "message": "well", "props": {"a": 1e999}}', "Accepted"),
    ],
)
def test_ordinary_output_is_read(stdout, verdict):
    assert judged(Iteration(1, stdout)).verdict == verdict


def test_what_is_not_kept_is_named():
    found = judged(Iteration(0, said("Accepted", metrics={"f1": float("nan")}, max_score=5)))

    assert (found.verdict, found.metrics, found.max_score) == ("Accepted", "", None)
    assert "f1 is not a finite number" in found.failure_reason
    assert "call it maxScore" in found.failure_reason


def test_a_fault_in_the_object_is_named_and_not_quoted():
    with pytest.raises(Unreadable, match="trailing comma") as raised:
        judged(Iteration(0, 'Running\n{"verdict": "secret",}'))

    assert "secret" not in str(raised.value)


@pytest.mark.parametrize("code", [137, 139, -9])
def test_a_killed_container_accepts_nothing(code):
    assert judged(Iteration(code, said("Wrong answer"))).verdict == "Wrong answer"
    with pytest.raises(Unreadable, match="killed by a signal"):
        judged(Iteration(code, said("accepted")))


def test_named_tests_join_the_props():
    tests = [{"name": "sums", "verdict": "Accepted"}]

    props = json.loads(judged(Iteration(0, said("Accepted", tests=tests, props={"a": 1}))).props)

    assert (props["a"], props["judgeDetails"]["tests"][0]["shownName"]) == (1, "sums")


@pytest.mark.parametrize("adapter", ["json", "exit-code"])
def test_each_adapter_keeps_the_judges_digest(adapter):
    found = judged(Iteration(0, said("Accepted", judgeDigest="a" * 64)), adapter=adapter)

    assert found.runner_version == "+judge." + "a" * 16
