"""A contest gives slow languages more time. Runners, teams and the jury agree on each limit."""

import json
from datetime import timedelta

import pytest
from django.core.exceptions import ValidationError
from django.db import connection, transaction

from config.shared.database import database_now
from contests.changes.warnings import warnings_of
from contests.importing.contest_copy import copy_contest
from contests.importing.copying import copy_problems
from contests.models import Activity, Assignment
from contests.pools.routing import assign, set_time_factors
from contests.problems import trials
from contests.problems.contest_settings import set_time_limit
from contests.problems.doubts import review_of
from contests.problems.outdated import awaiting_rejudge
from contests.problems.statements import statement_of
from contests.problems.time_factors import factors_in_effect, other_limits, read_factors, written
from contests.schedule import practice
from contests.situations.setup import read_setup
from judging import queue
from judging.files.facts import fill_missing_facts
from judging.models import Job, Lane, present_version
from runners.abilities import features
from runners.agent import PRODUCT, VERSION
from runners.agent.client.claim import Claim
from runners.agent.jobs.kind import HeldJob
from runners.agent.jobs.table import JobKinds
from runners.agent.packages.features import FEATURES, TIME_FACTORS
from runners.agent.packages.icpc.limit_factors import read_limit_factors
from runners.agent.rules.language_table import find_language, languages
from runners.agent.rules.limits import FACTORS, read_allowance
from runners.agent.rules.validation import Reading
from runners.models import Runner
from tests import factories
from tests.factories import ActivityFactory, ProblemFactory, UserFactory, logged_in
from tests.support.apis.tokens import program_of
from tests.support.jobs import ledger
from tests.support.jobs.machines import send
from tests.support.pages.open_forms import OpenForm
from tests.support.runner.judging import never
from tests.support.scenes.runs import ADD, SUM, connected

SETTINGS = "/admin/contest/school/settings/"
PYTHON = {"python": 3}
LIMITS = {"limits": {"timeMs": 1000, "memoryBytes": 1 << 28}}
OWN_FACTOR = SUM | {"assize.yaml": "features: [limit-factors]\nlimit_factors: [{language: python, time: 2}]"}
OWN_LIMIT = {
    "config.yml": json.dumps(LIMITS | {"overrideLimits": {"python": {"timeMs": 2000}}, "groups": [{"group": 1, "points": 1}]}),
    "tests/1a.in": "1 2\n",
    "tests/1a.out": "3\n",
}


def config_of(assignment) -> dict:
    return json.loads(Lane.objects.get(id=assignment.lane_id).config or "{}")


def declare(product, names):
    Runner.objects.update(product=product, version=VERSION, features=features(product, json.dumps({"features": list(names)})))


@pytest.mark.quick
def test_factors_are_read_by_any_name_and_written_back():
    assert read_factors("Python x 3, pypy*1, C++ X 1.25,") == {"python": 3, "pypy3": 1, "cpp": 1.25}
    assert read_factors(" ") == read_factors("Java x 1") == {}
    every = {name: 2.5 for one in languages() for name in (one.id, one.family)}
    assert read_factors(written(every)) == every


@pytest.mark.quick
@pytest.mark.parametrize(
    "text", ["Python 3", "Pyton x 3", "Java x 1,5", "Java x 1 5", "Go x 0.5", "Go x 21", "Go x nan", "js x 2, node x 3"]
)
def test_nothing_is_guessed(text):
    with pytest.raises(ValidationError):
        read_factors(text)


@pytest.mark.quick
@pytest.mark.parametrize(
    ("config", "rules", "time_ms"),
    [
        ({}, [], 3000),
        ({FACTORS: {"java": 3}}, [], 1000),
        ({FACTORS: {"python": 3, "python3": 1.5}}, [], 1500),
        ({"overrideLimits": {"py": {"timeMs": 1200}}}, [], 1200),
        ({"overrideLimits": {"python": {"memoryBytes": 1 << 30}}}, [], 3000),
        ({}, [{"tests": ["a"], "time": 0.5}], 1500),
        ({}, [{"tests": ["a"], "time": 500}], 600_000),
        ({}, [{"language": "python", "time": 2}], 2000),
        ({}, [{"language": "python", "time": 1}], 1000),
        ({}, [{"language": "python", "tests": ["b"], "time": 2}], 1000),
        ({}, [{"language": "python", "time": 1, "memory": 2}], 3000),
        ({}, [{"tests": ["a"], "time": 0.5}, {"language": "python", "tests": ["a"], "time": 0.5, "memory": 2}], 1500),
        ({}, [{"language": "java", "time": 2}], 3000),
    ],
)
def test_a_tests_limit_is_multiplied_unless_the_problem_has_its_own(config, rules, time_ms):
    allowance = read_allowance(LIMITS | {FACTORS: PYTHON} | config, Reading())

    assert read_limit_factors(rules, "", Reading()).limits_of(allowance, find_language("python3"), "a").time_ms == time_ms


@pytest.mark.parametrize("text", ["python x3 java x2", "PYTHON*3; java x 2,"])
def test_a_missing_comma_is_not_called_an_unknown_language(text):
    with pytest.raises(ValidationError, match="a comma between"):
        read_factors(text)


def test_a_groups_limit_is_multiplied():
    allowance = read_allowance(LIMITS | {FACTORS: PYTHON}, Reading())

    assert allowance.limits_of(find_language("pypy3"), {"timeMs": 4000}).time_ms == 12_000


@pytest.mark.parametrize("files", [OWN_FACTOR, OWN_LIMIT], ids=["factor", "limit"])
def test_the_server_knows_a_packages_own_time(lesson, files):
    statement = statement_of(present_version(lesson.add(files)))
    config = {FACTORS: {"python": 3, "java": 4}}

    assert other_limits(statement, config, languages()) == {"2": ["Python 3", "PyPy 3"], "4": ["Java"]}
    assert factors_in_effect(statement, config) == {"java": 4}


@pytest.mark.exhaustive
def test_the_jury_confirms_the_limits_that_teams_then_read(lesson):
    lesson.add(OWN_FACTOR)
    assign(lesson.problem.round, ProblemFactory(problem_type="riddle@1"), slug="C")
    form = {"key": "first", "problem": "A", "language": "python3", "code": ADD}
    assert lesson.browser.post("/contests/school/submit", form).status_code == 302
    jury = logged_in(UserFactory(superuser=True))
    form = OpenForm(jury, SETTINGS)

    assert not form.send(time_factors="python x3", reason="Too slow")
    assert sorted(form.effects) == [
        "No language then has more time in problem C.",
        "Some runners cannot apply factors. Submissions to problems A, B then wait for one that can, in every language.",
        "Submissions whose limit changes are judged again, on hold.",
        "The time limit of problem A is then 3 s in Python 3 and PyPy 3.",
        "The time limit of problem B is then 2 s in Python 3 and PyPy 3.",
    ]
    assert config_of(lesson.problem) == {}
    assert form.send()
    assert OpenForm(jury, SETTINGS).send(title="Other", reason="A typo")
    for page in ("problems/A", "statements"):
        assert "<b>3 s</b> (Python 3, PyPy 3)" in lesson.browser.get(f"/contests/school/{page}", follow=True).text
    waiting = jury.get(f"/admin/judging/job/{Job.objects.get().id}/change/").text
    assert "time for slow languages needs a newer runner (missing: time-factors)" in waiting
    ledger.equal()


@pytest.mark.parametrize("claim", [queue.claim, queue.claim_on_channel])
@pytest.mark.parametrize("product", ["another", PRODUCT])
def test_a_waiting_job_goes_only_to_a_runner_that_applies_factors(lesson, claim, product):
    send(lesson.problem)
    runner = Runner.objects.get().id
    set_time_factors(lesson.contest.id, PYTHON)

    declare(product, FEATURES - {TIME_FACTORS})
    assert not isinstance(claim(runner), queue.ClaimedJob)
    declare(product, FEATURES)
    assert json.loads(claim(runner).config) == {FACTORS: PYTHON}


def test_the_factors_outlast_other_changes_and_leave_no_trace(lesson):
    set_time_factors(lesson.contest.id, PYTHON)
    set_time_limit(lesson.problem, 2)

    assert config_of(lesson.problem) == {"limits": {"timeMs": 2000}, FACTORS: PYTHON}
    assert config_of(lesson.add(SUM)) == {FACTORS: PYTHON}
    for letter, other in enumerate([{"problem_type": "image@1"}, {"problem_type": "output-only@1"}, {"external": True}]):
        assert config_of(assign(lesson.problem.round, ProblemFactory(**other), slug=str(letter))) == {}
    set_time_factors(lesson.contest.id, {})
    assert set(Lane.objects.values_list("config", flat=True)) == {"", '{"limits":{"timeMs":2000}}'}


def test_a_copied_contest_has_them_but_a_copied_problem_follows_its_new_contest(lesson):
    set_time_factors(lesson.contest.id, PYTHON)
    copy = copy_contest(lesson.contest, title="Again", start=database_now() + timedelta(days=1), with_pools=False)
    other = ActivityFactory(organization=None)
    copy_problems(other.id, source=lesson.contest)

    assert config_of(Assignment.objects.get(round__activity=copy)) == {FACTORS: PYTHON}
    assert config_of(Assignment.objects.get(round__activity=other)) == {}


def test_the_practice_before_the_start_follows(lesson):
    Activity.objects.update(opens_at=database_now() + timedelta(days=1))
    set_time_factors(lesson.contest.id, PYTHON)
    problem = Assignment.objects.get(round__activity=practice.enter(lesson.ada))

    assert config_of(problem) == {FACTORS: PYTHON}
    set_time_factors(lesson.contest.id, {})
    assert config_of(problem) == {}


def test_only_verdicts_with_another_limit_are_outdated(lesson):
    for problem, language in ((lesson.problem, "python3"), (lesson.problem, "c"), (lesson.add(OWN_FACTOR), "python3")):
        work = factories.Work(problem.problem, present_version(problem), problem.lane)
        factories.submission(work, author=lesson.ada.id, props=json.dumps({"language": language}))
        lesson.runner.about(lesson.runner.claim(), "report", verdict="Time limit exceeded")
    fill_missing_facts()
    lanes = list(Lane.objects.values_list("id", flat=True))

    set_time_factors(lesson.contest.id, PYTHON)
    assert [sent.lane_id for sent in awaiting_rejudge(lanes)] == [lesson.problem.lane_id]
    set_time_factors(lesson.contest.id, {"java": 2})
    assert awaiting_rejudge(lanes) == []


@pytest.mark.exhaustive
def test_a_script_sets_them_for_the_contest_and_not_for_a_problem(lesson):
    script = program_of(UserFactory(superuser=True))

    def patch(path="", **members):
        return script.patch(f"/api/v1/activities/school{path}", members, content_type="application/json").json()

    assert list(patch(timeFactors="Pyton x 3")["errors"]) == ["timeFactors"]
    question = patch(timeFactors="Python x 3")
    assert patch(timeFactors="Python x 3", confirm=question["confirm"])["timeFactors"] == written(PYTHON)
    assert list(patch("/problems/A", config={FACTORS: {"python": 9}})["errors"]) == ["config"]
    assert patch("/problems/A", config={"allTests": True})["config"] == {"allTests": True}
    assert config_of(lesson.problem) == {"allTests": True, FACTORS: PYTHON}


@pytest.mark.exhaustive
@pytest.mark.languages("python3")
@pytest.mark.parametrize(("factors", "verdict"), [({"java": 9}, "Time limit exceeded"), ({"python": 9}, "Accepted")])
def test_a_slow_program_passes_with_its_factor_also_in_a_run(lesson, tools, factors, verdict):
    slow = f"import time\nwhile time.process_time() < 0.4: pass\n{ADD}"
    declare("another", FEATURES)
    standard = lesson.add(OWN_LIMIT | {"config.yml": OWN_LIMIT["config.yml"].replace("python", "go")})
    set_time_factors(lesson.contest.id, factors)

    def fetch(file, target):
        target.write_bytes(lesson.runner.get(f"runner/files/{file.file_id}").body)

    for problem in (lesson.problem, standard):
        set_time_limit(problem, 0.2)
        send(problem, source=slow)
        job = lesson.runner.claim()
        assert JobKinds(tools).do(HeldJob(Claim.read(job, granted_s=60), fetch), never).report["verdict"] == verdict
        lesson.runner.about(job, "report", verdict=verdict)
    lesson.start(slow)
    assert lesson.work(tools)["tests"][0]["status"] == verdict


def warnings_about(lesson, factors):
    before = read_setup(lesson.contest.id)
    set_time_factors(lesson.contest.id, factors)
    return list(warnings_of(before, read_setup(lesson.contest.id), now=database_now()))


def test_the_preview_names_the_trials_that_no_longer_count(lesson):
    problem = lesson.add(SUM | {"submissions/accepted/add.py": ADD})
    version = present_version(problem)
    trials.begin(problem, version, by="system")

    warnings = warnings_about(lesson, PYTHON)

    assert [one.letter for one in warnings if one.text.startswith("The solutions of")] == ["B"]
    assert review_of(problem.id).trial is None


@pytest.mark.parametrize("external", [False, True])
def test_the_preview_warns_only_of_runners_that_would_get_the_jobs(lesson, external):
    declare("another", FEATURES)
    connected(external=external)

    assert any("cannot apply" in one.text for one in warnings_about(lesson, PYTHON)) != external


def test_a_measurement_has_no_factors(lesson):
    set_time_factors(lesson.contest.id, PYTHON)
    problem = lesson.add(SUM | {"problem.yaml": "name: Sum", "submissions/accepted/add.py": ADD})

    trials.prove(problem, by="system")

    assert config_of(present_version(problem).verifications.get()) == {"limits": {"timeMs": 10_000}}


def test_a_package_cannot_bring_factors_that_only_some_runners_would_apply(lesson):
    config = json.loads(OWN_LIMIT["config.yml"]) | {FACTORS: {"java": 3}}
    statement = statement_of(present_version(lesson.add(OWN_LIMIT | {"config.yml": json.dumps(config)})))

    assert not statement.tests
    assert "use overrideLimits" in statement.package_notes[0]


# Its first two calls make the claim's quick search miss. The third sets factors while the slow search chooses a lane.
CHANGE_DURING_A_CLAIM = """
CREATE TEMPORARY SEQUENCE calls;
DROP FUNCTION judge_withdrawn;
CREATE FUNCTION judge_withdrawn(jsonb, text[]) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    IF nextval('calls') <= 2 THEN
        RETURN true;
    END IF;
    UPDATE judging_lane SET config = '{"contestTimeFactors":{"python":3}}';
    RETURN false;
END $$
"""


def test_factors_that_are_set_during_a_claim_do_not_reach_an_older_runner(lesson):
    send(lesson.problem)

    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute(CHANGE_DURING_A_CLAIM)
        cursor.execute("SELECT answer FROM judge_pick(%s, '45 s', '2 min')", [Runner.objects.get().id])
        assert cursor.fetchall() == [("passed",)]
        transaction.set_rollback(True)
