"""The jury's accepted solution is accepted when a team sends it without choosing a Python."""

import json

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import DatabaseError, transaction

from contests.importing.copying import copy_assignment
from contests.models import Assignment, ContestOptions
from contests.problems import trials
from contests.problems.contest_settings import set_time_limit
from contests.visibility.access import Role
from judging import queue
from judging.models import Result, Submission, Thread, Verification, VerificationItem
from tests import factories
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import attributes, words
from tests.support.problems.tried_problems import Bench

PLAIN, WITH_NUMPY = "print(3)", "import numpy\nprint(3)"
SOLUTION = {"accepted/s.py": PLAIN}
SLOW_IN_CPYTHON = {("accepted/s.py", "python3"): 5}
PROBLEMS = "/admin/contest/cup/problems/"
SAID = "Python programs run in PyPy 3"


@pytest.fixture
def client(cup):
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


@pytest.fixture
def bench(cup, client):
    cup.at("running")
    return Bench(cup, client)


def prefers_pypy():
    return Assignment.objects.get(slug="B").prefers_pypy


def last_language():
    return json.loads(Submission.objects.filter(author__isnull=False).latest("number").props)["language"]


def by_api(cup, source=PLAIN, **fields):
    file = SimpleUploadedFile("s.py", source.encode())
    answer = cup.browser(Role.TEAM).post("/api/v1/activities/cup/problems/B/submissions", {"file": file, **fields})
    assert answer.status_code == 201, answer.content
    return last_language()


def on_the_page(cup, source=PLAIN, **fields):
    file = SimpleUploadedFile("s.py", source.encode())
    assert cup.browser(Role.TEAM).post("/contests/cup/submit", {"file": file, "problem": "B", "key": "1", **fields}).status_code == 302
    return last_language()


def test_a_solution_that_passes_only_in_pypy_makes_that_the_default(bench, cup):
    bench.add(SOLUTION)
    bench.work(SLOW_IN_CPYTHON)

    item = VerificationItem.objects.get()
    assert (item.state, item.language, item.passed_in) == ("kept", "pypy3", ["pypy3"])
    assert by_api(cup) == "pypy3"


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("send", "source", "fields", "language"),
    [
        (on_the_page, PLAIN, {}, "pypy3"),
        (on_the_page, PLAIN, {"language": "python3", "proposed": "python3"}, "pypy3"),
        (on_the_page, WITH_NUMPY, {"language": "pypy3"}, "pypy3"),
        (on_the_page, PLAIN, {"language": "python3"}, "python3"),
        (by_api, WITH_NUMPY, {}, "pypy3"),
        (by_api, WITH_NUMPY, {"language": "pypy3"}, "pypy3"),
        (by_api, PLAIN, {"language": "python3"}, "python3"),
    ],
)
def test_a_program_gets_the_default_and_a_named_language_stands(bench, send, source, fields, language):
    bench.add(SOLUTION, settings="")
    bench.work(SLOW_IN_CPYTHON)

    assert send(bench.cup, source, **fields) == language


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("solutions", "times", "expected"),
    [
        (SOLUTION, {}, False),
        (SOLUTION, {("accepted/s.py", "pypy3"): 5}, False),
        (SOLUTION | {"submissions.yaml": "accepted: {language: python3}"}, SLOW_IN_CPYTHON, True),
        (SOLUTION | {"accepted/a.c": "int main() {}", "accepted/n.py": WITH_NUMPY}, SLOW_IN_CPYTHON, True),
        (SOLUTION | {"time_limit_exceeded/t.py": PLAIN}, {"time_limit_exceeded/t.py": 5}, False),
    ],
)
def test_pages_show_the_default_and_a_pass_in_either_python_is_as_expected(bench, client, solutions, times, expected):
    bench.add(solutions)
    bench.work(times)

    assert set(VerificationItem.objects.values_list("state", flat=True)) == {"kept"}
    page = bench.cup.browser(Role.TEAM).get("/contests/cup/problems/B", follow=True)
    assert attributes(page, "[name=language] > option[value^=py]", "value") == ["pypy3" if expected else "python3"]
    assert (SAID in words(page)) is expected
    assert (SAID in words(client.get(f"{PROBLEMS}B/preview/"))) is expected
    assert "fails in the Python" not in words(client.get(PROBLEMS))


def judge_trial_and_teams(bench, times):
    """Return the language that runners were given for each of the teams' programs, in their order."""
    given = {}
    for _ in range(6):
        while (pair := bench.next_item())[0]:
            claimed, item = pair
            name, language = (item.name, item.language) if item else ("", "")
            if item is None:
                given[claimed.row.submission] = json.loads(claimed.props)["language"]
            bench.judge(claimed, 0.003, times.get((name, language), 0.003))
            queue.sweep()
        queue.sweep()
    sent = Submission.objects.filter(author__isnull=False).order_by("number")
    return [given.get(one.id) for one in sent]


@pytest.mark.parametrize(
    ("times", "default"),
    [
        ({("accepted/t.py", "python3"): 5}, "pypy3"),
        pytest.param({}, "python3", marks=pytest.mark.exhaustive),
    ],
)
def test_a_program_that_waits_for_the_first_trial_gets_the_default_that_it_decides(bench, cup, times, default):
    bench.add({"accepted/a.c": "int main() {}", "accepted/t.py": PLAIN})
    by_api(cup)
    by_api(cup, language="python3")
    on_the_page(cup, "print(4)", language="python3", proposed="python3")

    assert judge_trial_and_teams(bench, times) == [default, "python3", default]
    assert on_the_page(cup, "print(5)", language="python3", proposed="python3") == default


@pytest.mark.exhaustive
def test_the_default_is_decided_before_a_waiting_program_also_if_the_limit_is_inferred(bench, cup):
    bench.add(SOLUTION, "")
    by_api(cup)

    assert judge_trial_and_teams(bench, SLOW_IN_CPYTHON) == ["pypy3"]


@pytest.mark.exhaustive
def test_a_repeated_request_is_the_same_submission_after_the_default_has_changed(bench, cup):
    bench.add(SOLUTION)

    def send():
        file = SimpleUploadedFile("s.py", PLAIN.encode())
        path = "/api/v1/activities/cup/problems/B/submissions"
        return cup.browser(Role.TEAM).post(path, {"file": file}, headers={"Idempotency-Key": "1"}).json()["id"]

    first = send()
    bench.work(SLOW_IN_CPYTHON)

    assert (send(), last_language()) == (first, "pypy3")


@pytest.mark.exhaustive
def test_a_program_in_another_language_cannot_ask_for_the_default_python(bench, cup):
    bench.add(SOLUTION)
    by_api(cup, props='{"language": "c", "defaultLanguage": true}')

    assert judge_trial_and_teams(bench, SLOW_IN_CPYTHON) == ["c"]


@pytest.mark.exhaustive
def test_a_runner_without_pypy_does_not_get_an_amended_program(bench, cup):
    bench.add(SOLUTION)
    by_api(cup)
    sent = Submission.objects.get(author__isnull=False)
    queue.amend({sent.id: '{"language":"pypy3"}'}, reason="a test")

    assert Thread.objects.get(id=sent.thread_id).head_needs["language"] == "pypy3"
    with pytest.raises(DatabaseError, match="stays as it is"), transaction.atomic():
        Submission.objects.filter(id=sent.id).update(props='{"language":"c"}')


@pytest.mark.exhaustive
def test_a_program_that_a_runner_has_had_is_not_amended(bench, cup):
    bench.add(SOLUTION)
    by_api(cup)
    bench.work()
    queue.amend({Submission.objects.get(author__isnull=False).id: '{"language":"c"}'}, reason="a test")

    assert last_language() == "python3"


@pytest.mark.exhaustive
def test_solutions_that_need_different_pythons_make_a_new_problem_doubtful(bench, client):
    bench.add(SOLUTION | {"accepted/t.py": PLAIN})
    bench.work(SLOW_IN_CPYTHON | {("accepted/t.py", "pypy3"): 5})

    review = client.get("/api/v1/activities/cup/problems/B").json()
    assert review["fault"] == "waits for your answer"
    assert "passes in the other: accepted/t.py." in review["warnings"][0]


@pytest.mark.exhaustive
def test_a_contest_without_pypy_tries_only_cpython(bench, cup):
    ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"languages": ["python3"]})
    bench.add(SOLUTION)
    bench.work(SLOW_IN_CPYTHON)

    assert VerificationItem.objects.values_list("state", "language").get() == ("broken", "python3")
    assert not prefers_pypy()


@pytest.mark.exhaustive
@pytest.mark.parametrize("has_verdict", [False, True])
def test_a_new_limit_changes_the_default_only_until_a_team_has_a_verdict(bench, cup, client, has_verdict):
    assignment = bench.add(SOLUTION)
    times = {("accepted/s.py", "python3"): 1.5}
    bench.work(times)
    if has_verdict:
        by_api(cup)
        bench.work()

    OpenForm(client, f"/admin/contests/assignment/{assignment.id}/adjust/").save(seconds=1)
    bench.work(times)

    assert prefers_pypy() is not has_verdict
    assert ("fails in the Python that teams get by default" in words(client.get(PROBLEMS))) is has_verdict


@pytest.mark.exhaustive
def test_the_default_goes_with_a_copy_and_ends_with_its_cause(bench):
    assignment = bench.add(SOLUTION)
    bench.work(SLOW_IN_CPYTHON)
    part = factories.RoundFactory(activity=factories.ActivityFactory())
    copy_assignment(Assignment.objects.get(id=assignment.id), part, letter="X", position=1, external_id="oak")

    set_time_limit(assignment, 9)
    trials.prove(Assignment.objects.get(id=assignment.id), by="system")
    bench.work(SLOW_IN_CPYTHON)

    assert not prefers_pypy()
    assert Assignment.objects.get(slug="X").prefers_pypy


@pytest.mark.exhaustive
def test_a_trial_of_an_earlier_release_is_repeated_in_both_pythons(bench, client):
    bench.add(SOLUTION)
    bench.work()
    promise = json.loads(VerificationItem.objects.get().promise)
    older_promise = json.dumps({name: promise[name] for name in ("unclear", "demands")})
    VerificationItem.objects.update(promise=older_promise, first_job=None, language="pypy3", passed_in=[])
    Verification.objects.update(pythons=None)
    review = client.get("/api/v1/activities/cup/problems/B").json()
    assert (review["warnings"], review["state"]) == ([], "being tried")

    client.post(f"{PROBLEMS}try")
    bench.work(SLOW_IN_CPYTHON)

    assert prefers_pypy()


@pytest.mark.parametrize(
    ("fields", "score", "languages"),
    [
        ({}, 0, ["pypy3", "python3"]),
        pytest.param({}, 1, ["pypy3"], marks=pytest.mark.exhaustive),
        pytest.param({"language": "pypy3"}, 0, ["pypy3"], marks=pytest.mark.exhaustive),
    ],
)
def test_a_runner_that_tries_only_pypy_leaves_a_crash_to_python_3(bench, client, fields, score, languages):
    bench.add(SOLUTION)
    bench.work(SLOW_IN_CPYTHON)
    by_api(bench.cup, WITH_NUMPY, **fields)
    sent = Submission.objects.get(author__isnull=False)

    given = []
    while claimed := bench.next_item()[0]:
        given.append(json.loads(claimed.props)["language"])
        bench.report(claimed, queue.Report(verdict="Runtime error", score=score, max_score=2))
        needs = Thread.objects.get(id=sent.thread_id).head_needs
        assert len(given) == len(languages) or needs["language"] == "python3"

    assert given == languages
    assert Result.objects.get(submission_id=sent.id).verdict == "Runtime error"
    shown = words(client.get("/admin/contest/cup/submissions/"))
    assert ("Python 3" in shown.rpartition("Language")[2]) is (len(languages) > 1)


@pytest.mark.exhaustive
def test_a_solution_that_goes_on_to_python_3_suits_either_default(bench, client):
    bench.add(SOLUTION | {"accepted/n.py": WITH_NUMPY})
    for _ in range(4):
        while (pair := bench.next_item())[0]:
            claimed, item = pair
            tried = (item.name, json.loads(claimed.props)["language"])
            if tried == ("accepted/n.py", "pypy3"):
                bench.report(claimed, queue.Report(verdict="Runtime error"))
            else:
                bench.judge(claimed, 0.003, SLOW_IN_CPYTHON.get(tried, 0.003))
        queue.sweep()

    item = VerificationItem.objects.get(name="accepted/n.py")
    assert (item.state, item.language, prefers_pypy()) == ("kept", "python3", True)
    assert "fails in the Python" not in words(client.get(PROBLEMS))
