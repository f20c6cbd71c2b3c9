"""The subtasks that a runner reports add up to the score, whatever the package's folders do."""

import itertools
import math
import random

import pytest

from runners.agent.engines.icpc.results import with_results
from runners.agent.errors import Invalid
from runners.agent.packages.expected import Demand
from runners.agent.packages.icpc.expected import glob
from runners.agent.packages.icpc.package import read_package
from runners.agent.rules.details import details, judgement_of
from runners.agent.rules.judgement import Judged, Judgement, RunLimits
from runners.agent.rules.verdicts import Verdict
from tests.runners.agent.icpc import LEGACY, NEW, written

pytestmark = pytest.mark.quick

ROOT = "on_reject: continue\ngrader_flags: ignore_sample"
ADDS = "on_reject: continue\ngrader_flags: always_accept"


def package_of(root, tests, settings, *, new=False, kind="scoring", **files):
    """Return a package with these tests, and with these settings by folder."""
    files |= {"problem.yaml": f"{NEW if new else LEGACY}type: {kind}\n"}
    files |= {f"data/{test}.{ending}": "1\n" for test in ["sample/1", *tests.split()] for ending in ("in", "ans")}
    files |= {f"data/{folder}/{'test_group' if new else 'testdata'}.yaml": text for folder, text in settings.items()}
    return read_package(written(root, files))


def judged(package, failing="", *, all_tests=False):
    def play(case, over):
        if over and not all_tests:
            return Judged(case, None)
        return Judged(case, Verdict.WRONG_ANSWER) if case.name in failing.split() else Judged(case, Verdict.ACCEPTED, share=1)

    return with_results(Judgement("icpc", Verdict.ACCEPTED, package.max_score, RunLimits(1, 1)), package, play)


def scores(judgement):
    return [group.score for group in judgement.groups]


NESTED = {
    ".": ROOT,
    "sample": "accept_score: 0\ngrader_flags: sum",
    "secret": ADDS,
    "secret/a": "accept_score: 30\ngrader_flags: min",
    "secret/b": "accept_score: 70\ngrader_flags: min",
}
TWO = "secret/a/1 secret/b/1"
LEAST = {"secret": "score_aggregation: min", "secret/a": "max_score: 100", "secret/b": "max_score: 100"}


def test_a_folder_that_takes_the_least_of_its_folders_is_one_subtask(tmp_path):
    package = package_of(tmp_path, "secret/a/1 secret/b/x/1 secret/b/y/1", NESTED)

    found = [(one.name, one.points, len(one.tests)) for one in package.subtasks]
    assert found == [
        ("sample", 0, 1),
        ("secret/a", 30, 1),
        ("secret/b", 70, 2),
    ]
    assert scores(judged(package)) == [0, 30, 70]
    document = details(judged(package, "secret/b/y/1"))
    assert [(one["status"], one["score"]) for one in document["groups"]] == [("Accepted", 0), ("Accepted", 30), ("Wrong answer", 0)]
    assert [test["group"] for test in document["tests"]] == ["sample", "secret/a", "secret/b", "secret/b"]


def test_an_ignored_sample_keeps_its_place_and_gives_nothing(tmp_path):
    package = package_of(tmp_path, TWO, NESTED | {"sample": "grader_flags: sum"})

    assert (judged(package).score, scores(judged(package))) == (100, [0, 30, 70])


def test_an_average_of_groups_is_one_subtask(tmp_path):
    group = "accept_score: 100\ngrader_flags: min"
    package = package_of(tmp_path, TWO, NESTED | {"secret": f"{ADDS} avg", "secret/a": group, "secret/b": group})

    assert (scores(judged(package)), scores(judged(package, "secret/a/1"))) == ([0, 100], [0, 50])


def test_the_least_of_two_groups_of_the_new_format_is_one_subtask(tmp_path):
    package = package_of(tmp_path, TWO, LEAST, new=True)

    assert (scores(judged(package)), scores(judged(package, "secret/b/1"))) == ([0, 100], [0, 0])


def test_tests_beside_folders_are_a_subtask_after_them(tmp_path):
    package = package_of(tmp_path, f"secret/1 secret/2 {TWO}", NESTED)

    assert [(one.name, one.points) for one in package.subtasks] == [("sample", 0), ("secret/a", 30), ("secret/b", 70), ("secret", 2)]
    assert scores(judged(package, "secret/2 secret/a/1")) == [0, 0, 70, 1]


def test_a_rejected_submission_has_no_points_in_any_subtask(tmp_path):
    judgement = judged(package_of(tmp_path, TWO, NESTED | {"secret": "grader_flags: sum"}), "secret/b/1")

    assert (judgement.verdict, judgement.score, scores(judgement)) == ("Wrong answer", 0, [0, 0, 0])
    assert "no points" in judgement.reason


def test_a_root_that_does_not_add_is_the_only_subtask_and_samples_stay_samples(tmp_path):
    document = details(judged(package_of(tmp_path, TWO, NESTED | {".": "grader_flags: max", "sample": "accept_score: 1"})))

    assert [(group["group"], group["score"]) for group in document["groups"]] == [("data", 100)]
    assert [test["group"] for test in document["tests"]] == ["sample", "data", "data"]


def test_the_greater_of_worthless_samples_and_the_secret_tests_keeps_its_subtasks(tmp_path):
    package = package_of(tmp_path, TWO, NESTED | {".": "grader_flags: max"})

    assert scores(judged(package, "secret/a/1")) == [0, 0, 70]


PER_TEST = {"secret/g": "max_score: 100\nscore_aggregation: sum", "secret/g/1": "max_score: 33", "secret/g/2": "max_score: 67"}


def test_a_package_can_declare_that_a_folder_which_adds_is_one_subtask(tmp_path):
    declared = {"assize.yaml": "subtasks: [secret/g]"}
    package = package_of(tmp_path, "secret/g/1/1 secret/g/2/1", PER_TEST, new=True, **declared)

    document = details(judged(package, "secret/g/1/1"))

    assert [(group["score"], group["maxScore"]) for group in document["groups"]] == [(0, 0), (67, 100)]
    assert [(test["score"], test["maxScore"]) for test in document["tests"]] == [(0, 0), (0, 33), (67, 67)]
    assert not any("assize.yaml" in note for note in package.notes)


@pytest.mark.parametrize("text", ["subtasks: [secret/h]", "subtasks: secret/g", "subtask: []", "subtasks: [[]]", "[1]", "{"])
def test_a_wrong_declaration_is_a_fault(tmp_path, text):
    with pytest.raises(Invalid, match=r"assize\.yaml"):
        package_of(tmp_path, "secret/g/1/1 secret/g/2/1", PER_TEST, new=True, **{"assize.yaml": text})


def test_the_jurys_promise_about_a_folder_is_checked_whether_or_not_it_is_a_subtask(tmp_path):
    judgement = judgement_of(details(judged(package_of(tmp_path, TWO, LEAST, new=True), "secret/b/1")), "")

    def broken(folder, score):
        return Demand(tests=glob(folder), scores=((score, score),)).broken(judgement)

    assert broken("secret/a", 100) == broken("secret", 0) == []
    assert broken("secret/a", 0) == ["promised 0 points, and 100 it got"]


@pytest.mark.parametrize("failing", ["sample/1", "secret/a/1"])
def test_failing_a_test_without_points_keeps_the_points_but_is_not_accepted(tmp_path, failing):
    package = package_of(tmp_path, TWO, {"secret/a": "max_score: 0", "secret/b": "max_score: 100"}, new=True)

    judgement = judged(package, failing)

    assert (judgement.verdict, judgement.score, judged(package).verdict) == ("Partial", 100, "Accepted")


def test_a_pass_fail_problem_gives_its_point_by_the_whole_verdict(tmp_path):
    plain = package_of(tmp_path / "plain", TWO, {}, kind="pass-fail")
    lenient = package_of(tmp_path / "lenient", TWO, {".": "on_reject: continue\ngrader_flags: accept_if_any_accepted"}, kind="pass-fail")

    rejected, accepted = judged(plain, "sample/1", all_tests=True), judged(lenient, "secret/a/1")

    assert (rejected.verdict, rejected.score, scores(rejected)) == ("Wrong answer", 0, [0, 0])
    assert (accepted.verdict, accepted.score, scores(accepted)) == ("Accepted", 1, [0, 1])


@pytest.mark.parametrize(("each", "total"), [(0.1, 0.3), (33.3333333, 100)])
def test_a_sum_that_misses_the_end_of_its_range_by_rounding_is_the_full_score(tmp_path, each, total):
    package = package_of(tmp_path, "secret/1 secret/2 secret/3", {".": ROOT, "secret": f"accept_score: {each}\nrange: 0 {total}"})

    assert (judged(package).verdict, judged(package).score, package.max_score) == ("Accepted", total, total)


def test_the_default_grader_inherits_flags_from_a_folder_with_a_custom_one(tmp_path):
    settings = {"secret": "grading: custom\ngrader_flags: min own", "secret/a": "grading: default"}
    package = package_of(tmp_path, "secret/a/1 secret/a/2", settings, **{"graders/g.py": "print('AC 1')"})

    assert [folder.grading.scores for folder in package.root_folder.folders if folder.name == "secret/a"] == ["min"]


@pytest.mark.parametrize(
    ("tests", "settings", "note"),
    [
        (TWO, {}, ""),
        (f"{TWO} secret/a/1-big", {}, "data/secret/a/1: is judged before secret/a/1-big"),
        (TWO, {".": "grader_flags: ignore_sample"}, "data: ignore_sample needs on_reject: continue"),
        (TWO, {"secret": "grader_flags: sum"}, "warning: data/secret: a submission that fails one subtask gets no points"),
    ],
)
def test_grading_that_may_surprise_the_author_is_noted(tmp_path, tests, settings, note):
    notes = [one for one in package_of(tmp_path, tests, NESTED | settings).notes if one.startswith(("data", "warning"))]

    assert [one[: len(note)] for one in notes] == ([note] if note else [])


def test_a_package_that_sets_up_no_grading_gets_only_a_note(tmp_path):
    notes = package_of(tmp_path, TWO, {}).notes

    assert [one[:25] for one in notes if "fails one subtask" in one] == ["data/secret: a submission"]


@pytest.mark.parametrize(("source", "is_warned"), [("print('AC 1')", False), ("print 'AC 1'", True)])
def test_a_grader_in_python_2_is_named(tmp_path, source, is_warned):
    package = package_of(tmp_path, TWO, {"secret": "grading: custom"}, **{"graders/g.py": source})

    assert any(one.startswith("warning: g.py: is written in Python 2") for one in package.notes) == is_warned


@pytest.mark.parametrize(("kind", "is_warned"), [("pass-fail", True), ("pass-fail\nvalidation: default", False)])
def test_an_unused_validator_is_no_doubt_if_the_author_has_chosen_the_default(tmp_path, kind, is_warned):
    notes = package_of(tmp_path, TWO, {}, kind=kind, **{"output_validators/v.py": "exit(42)"}).notes

    assert [one.startswith("warning") for one in notes if "validation is default" in one] == [is_warned]


def legacy_settings(chance):
    verdicts = chance.choice(["worst_error", "first_error", "always_accept", "accept_if_any_accepted"])
    flags = f"{verdicts} {chance.choice(['sum', 'sum', 'min', 'max', 'avg'])} {chance.choice(['', 'ignore_sample'])}"
    return f"grader_flags: {flags}\non_reject: {chance.choice(['break', 'continue'])}\naccept_score: {chance.choice([0, 1, 7.5])}"


def new_settings(chance):
    return f"score_aggregation: {chance.choice(['sum', 'sum', 'min', 'pass-fail'])}\nrequire_pass: {chance.choice(['[]', '[]', 'sample'])}"


@pytest.mark.parametrize("new", [False, True])
def test_subtasks_add_up_in_any_package_and_hold_each_test_once(tmp_path, new):
    tests = ["secret/1", "secret/a/1", "secret/b/1", "secret/b/x/1", "secret/b/y/1"]
    folders = ["secret", "secret/a", "secret/b", "secret/b/x", "secret/b/y", *([] if new else [".", "sample"])]
    for seed in range(12):
        chance = random.Random(seed)
        settings = {folder: (new_settings if new else legacy_settings)(chance) for folder in folders}
        package = package_of(tmp_path / str(seed), " ".join(tests), settings, new=new)
        assert sorted(test.number for subtask in package.subtasks for test in subtask.tests) == list(range(1, 7))
        for failing in itertools.combinations(["", " ", "sample/1", *tests], 2):
            judgement = judged(package, " ".join(failing), all_tests=chance.random() < 0.5)
            assert math.isclose(sum(scores(judgement)), judgement.score), (seed, failing)
