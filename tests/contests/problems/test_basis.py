"""A result keeps its basis, and is outdated only if that is unlike the present one."""

import io
import json
from importlib import import_module
from types import SimpleNamespace

import pytest
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from contests.features.opinions.faults import comparable
from contests.importing.copying import copy_problems
from contests.models import Assignment
from contests.pools.routing import configure, pin
from contests.problems.basis import StoredBasis, judge_alike, present_bases, read_bases
from contests.problems.outdated import outdated_of
from contests.situations.settled import settlement_of
from contests.submissions.submit import submit
from judging import queue
from judging.files.facts import fill_missing_facts, read_facts
from judging.files.problem_versions import add_version
from judging.models import Rejudging, Result, Submission, VersionDigests, present_version
from judging.queue import Report
from judging.transactions import one_transaction
from tests import factories
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.ledger import damage, equal
from tests.support.jobs.queue import report
from tests.support.problems.dropping import archive, drop, problem
from tests.support.problems.own_types import Course

ICPC = problem("Sum") | {"statement/problem.en.md": "Add two nubmers."}
CHECKED = problem("Sum", "validation: custom") | {"output_validators/v/v.py": "exit(42)"}
DRIVEN = ICPC | {"include/python3/main.py": "import importlib", "submissions/accepted/one.py": ""}
SETTINGS = {"limits": {"timeMs": 1000, "memoryBytes": 1 << 28}, "groups": [{"group": 1, "points": 1}]}
STANDARD = {"config.yml": json.dumps(SETTINGS), "tests/1a.in": "1 2\n", "tests/1a.out": "3\n"}
MODEL = {"modelSolution": {"source": "model.py", "language": "python3"}}
OWN_CHECKER = {"config.yml": json.dumps(SETTINGS | {"checker": {"source": "solutions/c.py", "language": "python3"}})}
PROGRAM = {"source": "generators/model.py", "languages": ["python3"], "graders": []}
PLAN = {
    "tests": [{"number": 1, "group": "", "inputs": ["data/secret/1.in"], "answers": ["data/secret/1.ans"], "command": [], "from_file": ""}],
    "generators": {},
    "validators": [],
    "solution": PROGRAM,
    "interactor": None,
    "resources": [],
    "input_file": "",
    "output_file": "",
    "tidies_inputs": False,
}
COMPUTED = ICPC | {
    "assize.yaml": "features: [tests-to-generate]",
    "generators/assize-plan.json": json.dumps(PLAN),
    "generators/model.py": "print(3)",
}

HARMLESS = {
    "statement": (ICPC, {"statement/problem.en.md": "Add two numbers."}),
    "title": (ICPC, problem("Total")),
    "author and comment": (ICPC, problem("Sum", "# Old\nauthor: The jury\nlimits: {time_limit: 2}")),
    "DOMjudge's title": (ICPC, {"domjudge-problem.ini": "name = Total"}),
    "solution": (ICPC, {"submissions/accepted/b.py": "print(3)"}),
    "attachment": (ICPC, {"attachments/starter.py": "pass"}),
    "input validator": (ICPC, {"input_validators/v.py": "exit(42)"}),
    "description of a test": (ICPC, {"data/secret/1.desc": "Small"}),
    "standard statement": (STANDARD, {"statement.en.md": "Add."}),
    "standard model": (STANDARD, {"config.yml": json.dumps(SETTINGS | MODEL), "model.py": "print(3)"}),
}
DECISIVE = {
    "answer": (ICPC, {"data/secret/1.ans": "4\n"}),
    "sample": (ICPC, {"data/sample/1.in": "2 1\n"}),
    "further test": (ICPC, {"data/secret/2.in": "2 2\n", "data/secret/2.ans": "4\n"}),
    "time limit": (ICPC, problem("Sum", "limits: {time_limit: 3}")),
    "DOMjudge's time limit": (CHECKED, {".timelimit": "3"}),
    "tolerance": (ICPC, problem("Sum", "limits: {time_limit: 2}\nvalidator_flags: float_tolerance 1e-4")),
    "a group's tolerance": (ICPC, {"data/secret/testdata.yaml": "output_validator_flags: float_tolerance 1e-4"}),
    "checker": (CHECKED, {"output_validators/v/v.py": "exit(43)"}),
    "included file": (ICPC, {"include/cpp/sum.h": "int sum();"}),
    "solution that names the source": (DRIVEN, {"submissions/accepted/two.py": ""}),
    "solution that computes the answers": (COMPUTED, {"generators/model.py": "print(4)"}),
    "standard answer": (STANDARD, {"tests/1a.out": "4\n"}),
    "standard points": (STANDARD, {"config.yml": json.dumps(SETTINGS | {"groups": [{"group": 1, "points": 2}]})}),
    "checker among solutions": (STANDARD | OWN_CHECKER | {"solutions/c.py": "a"}, {"solutions/c.py": "b"}),
}


def digest(files):
    problem_type = "standard-io@1" if "config.yml" in files else "icpc@1"
    return read_facts(io.BytesIO(archive(files)), problem_type).judging_digest


@pytest.mark.parametrize(("files", "change"), HARMLESS.values(), ids=HARMLESS)
def test_what_changes_no_verdict_is_no_part_of_the_basis(files, change):
    assert digest(files | change) == digest(files)


@pytest.mark.parametrize(("files", "change"), DECISIVE.values(), ids=DECISIVE)
def test_what_can_change_a_verdict_is_part_of_the_basis(files, change):
    assert digest(files | change) != digest(files)


class Lesson:
    """A running contest with one dropped problem."""

    def __init__(self):
        self.jury = factories.logged_in(factories.UserFactory(superuser=True))
        self.contest = factories.ActivityFactory(slug="cup", scoring="best")
        self.box = factories.box(problem_types=("icpc@1",))
        drop(self.jury, self.contest, sum=ICPC)
        queue.sweep()

    @property
    def problem(self):
        return Assignment.objects.get(round__activity=self.contest)

    def claimed(self, language="python3"):
        source = factories.stored_file(b"print(3)")
        files = (queue.SourceFile("source", "a.py", source.id, source.sha256),)
        team = factories.ParticipantFactory(activity=self.contest)
        submit(team, self.problem, files=files, props=json.dumps({"language": language}), key=None)
        return factories.claimed(self.box)

    def judged(self, language="python3"):
        held = self.claimed(language)
        report(held, Report(verdict="Accepted", score=1, max_score=1))
        return held.row.submission

    def replace_zip(self, files):
        before = present_version(self.problem).number
        zipped = io.BytesIO(archive(files))
        zipped.name = "sum.zip"
        self.jury.post(f"/admin/contests/assignment/{self.problem.id}/replace/", {"package": zipped, "reason": "A fix", "anyway": "on"})
        run_tasks()
        assert present_version(self.problem).number == before + 1

    def configure(self, **config):
        configure(self.problem, config=json.dumps(config) if config else "")


@pytest.fixture
def lesson(transactional_db):
    return Lesson()


def outdated():
    return {sent.id for sent in outdated_of(Submission.objects.all())}


@pytest.mark.parametrize("is_shared", [False, True])
def test_a_corrected_typo_empties_no_grade_and_begins_no_rejudging(lesson, is_shared):
    lesson.judged()
    if is_shared:
        copy_problems(factories.ActivityFactory(organization=lesson.contest.organization).id, source=lesson.contest)

    lesson.replace_zip(ICPC | problem("Total") | {"statement/problem.en.md": "Add two numbers."})
    queue.sweep()

    assert outdated() == set()
    assert settlement_of(lesson.contest, now=timezone.now()).unsettled == {}
    assert not Rejudging.objects.exists()


def test_a_corrected_answer_outdates_a_verdict_until_the_old_tests_are_back(lesson):
    sent = lesson.judged()
    first = present_version(lesson.problem)

    lesson.replace_zip(ICPC | {"data/secret/1.ans": "4\n"})
    assert outdated() == {sent}

    pin(lesson.problem.id, first)
    assert outdated() == set()


def test_packages_of_an_earlier_release_are_read_for_their_digests(lesson):
    sent = lesson.judged()
    lesson.replace_zip(ICPC | {"statement/problem.en.md": "Add two numbers."})
    VersionDigests.objects.all().delete()
    assert outdated() == {sent}

    assert fill_missing_facts() == 2

    assert outdated() == set()


def test_a_result_keeps_the_configuration_that_its_runner_was_told(lesson):
    lesson.configure(limits={"timeMs": 3000})
    held = lesson.claimed()
    lesson.configure(limits={"timeMs": 4000})

    report(held)

    assert StoredBasis.of(Result.objects.get()) == (held.row.version, held.config, "")
    assert outdated() == {held.row.submission}
    lesson.configure(limits={"timeMs": 3000})
    assert outdated() == set()
    equal()


@pytest.mark.parametrize(
    ("config", "languages"),
    [
        ({"allTests": True, "languages": ["c", "python3"]}, []),
        ({"limits": {"timeMs": 2000}}, []),
        ({"overrideLimits": {"python": {"timeMs": 5000}}}, ["python3"]),
        ({"limits": {"timeMs": 5000}}, ["python3", "c"]),
    ],
    ids=["no effect", "the package's own limit", "one language", "all languages"],
)
def test_pages_and_second_opinions_agree_on_what_a_configuration_outdates(lesson, config, languages):
    sent = {language: lesson.judged(language) for language in ("python3", "c")}

    lesson.configure(**config)

    assert outdated() == {sent[language] for language in languages}
    assert {result.submission_id for result in comparable(Result.objects.all())} == set(sent.values()) - outdated()


def test_the_bases_of_many_problems_cost_three_statements(lesson):
    lesson.judged()
    stored = StoredBasis.of(Result.objects.get())
    for _ in range(3):
        copy_problems(factories.ActivityFactory().id, source=lesson.contest)
    lanes = list(Assignment.objects.values_list("lane", flat=True))

    with CaptureQueriesContext(connection) as statements:
        then = read_bases([stored])[stored]
        alike = [judge_alike(then, now, "python3") for now in present_bases(lanes).values()]

    assert (alike, len(statements)) == ([True] * 4, 3)


@pytest.fixture
def golf(transactional_db):
    course = Course(scoring="best")
    course.add(word="piano")
    return course


@pytest.mark.parametrize("change", [{"props": '{"par":3}'}, {"content": b'["a"] '}], ids=["properties", "file"])
def test_for_an_own_judge_everything_counts(golf, change):
    golf.send()
    golf.judge()
    version = present_version(Assignment.objects.get())
    package = factories.package(change["content"]) if "content" in change else version.package

    with one_transaction():
        add_version(version.problem_id, package=package, props=change.get("props", ""))

    assert len(outdated()) == 1


def test_the_migration_finds_each_configuration_in_the_ledger_although_that_hides_own_settings(golf):
    for number, config in enumerate(['{"word":"piano"}', '{"word":"forte"}', '{"word":"piano","limits":{"timeMs":5}}']):
        configure(Assignment.objects.get(), config=config)
        golf.send(f"a{number}")
        golf.judge()
    golf.send("still running")
    running = factories.claimed(factories.box(problem_types=(Assignment.objects.get().lane.problem_type,)))
    configure(Assignment.objects.get(), config='{"word":"piano","allTests":true}')
    before = outdated()
    damage("UPDATE judging_result SET config = 'lost'; UPDATE judging_delivery SET config = 'lost'")

    with transaction.atomic():
        import_module("judging.migrations.0044_result_basis").fill_in(None, SimpleNamespace(connection=connection))

    assert (outdated(), len(before)) == (before, 2)
    report(running)
    assert json.loads(Result.objects.get(job=running.row.id).config) == json.loads(running.config)
    equal()


def keep_current(judges_like=None):
    """Run the migration, as if an edit had noted that the newest version judges like this package."""
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("ALTER TABLE contests_versionorigin ADD COLUMN judges_like text")
        newest = present_version(Assignment.objects.get())
        cursor.execute("UPDATE contests_versionorigin SET judges_like = %s WHERE version_id = %s", [judges_like, newest.id])
        import_module("contests.migrations.0075_result_basis").keep_current(None, SimpleNamespace(connection=connection))
        cursor.execute("ALTER TABLE contests_versionorigin DROP COLUMN judges_like")


def test_the_migration_keeps_a_verdict_current_over_an_edit_although_no_package_can_be_read(lesson):
    sent = lesson.judged()
    first = present_version(lesson.problem)
    lesson.replace_zip(ICPC | {"statement/problem.en.md": "Add two numbers."})
    VersionDigests.objects.all().delete()

    keep_current()
    assert outdated() == {sent}
    keep_current(judges_like=first.package.sha256)
    assert outdated() == set()
    equal()


def test_the_migration_keeps_a_verdict_current_over_other_properties(golf):
    golf.send()
    golf.judge()
    version = present_version(Assignment.objects.get())
    with one_transaction():
        add_version(version.problem_id, package=version.package, props='{"par":3}')

    keep_current()

    assert outdated() == set()
