"""Scoring problems of 2025-09 and of its draft: how folders become points, against the rules of the formats."""

import math
import shutil

import pytest

from runners.agent.errors import Invalid
from runners.agent.packages.icpc.package import read_package
from runners.agent.packages.icpc.points import BadPoints, Tally
from runners.agent.packages.icpc.scoring import Folder
from runners.agent.rules.judgement import Judged
from runners.agent.rules.verdicts import Verdict
from tests.runners.agent.icpc import new, written

pytestmark = pytest.mark.quick

AC, WA = Verdict.ACCEPTED, Verdict.WRONG_ANSWER
CHECK = "import sys\nsys.exit(42)\n"
GONE = dict.fromkeys(("data/secret/1.in", "data/secret/1.ans", "data/secret/2.in", "data/secret/2.ans"))


def folders_with(**folders):
    """Folders of `data/secret` with so many tests each."""
    names = [f"data/secret/{folder}/{number}" for folder, count in folders.items() for number in range(1, count + 1)]
    return GONE | {f"{name}.{kind}": "1\n" for name in names for kind in ("in", "ans")}


def scored(tmp_path, files, said=None, *, draft=False, validated=False, all_tests=False):
    """Judge by a package of these files; `said` tells what single tests get. The whole points, those of the folders, and the tests run."""
    files = files | ({"output_validator/v.py": CHECK} if validated else {})
    whole = new("type: scoring\n", **files)
    if draft:
        whole["problem.yaml"] = whole["problem.yaml"].replace("2025-09", "2023-07-draft")
    shutil.rmtree(tmp_path / "package", ignore_errors=True)
    package = read_package(written(tmp_path / "package", whole))
    played = []

    def play(case, over):
        over = over and not all_tests
        verdict, how = (said or {}).get(case.name, (AC, {}))
        played.extend([] if over else [case.name])
        return Judged(case, None if over else verdict, **({} if over else how))

    assert package.points
    tally = Tally(play, package.points)
    total = [tally.of(folder) for folder in package.root_folder.items if isinstance(folder, Folder)][-1]
    return total, {subtask.name: tally.folders[subtask.folder].total for subtask in package.subtasks}, played


def test_a_secret_folder_of_tests_shares_a_hundred_points(tmp_path):
    assert scored(tmp_path, {}, {"secret/2": (WA, {}), "sample/1": (WA, {})})[0] == 50


GROUPS = folders_with(g1=2, g2=2, g3=2) | {
    "data/secret/g1/test_group.yaml": "max_score: 20\n",
    "data/secret/g2/test_group.yaml": "max_score: 30\nscore_aggregation: sum\n",
    "data/secret/g3/test_group.yaml": "max_score: 50\nscore_aggregation: min\nrequire_pass: [sample, secret/g1]\n",
}


@pytest.mark.parametrize(
    ("wrong", "total", "groups"),
    [
        ((), 100, {"secret/g1": 20, "secret/g2": 30, "secret/g3": 50}),
        (("secret/g1/2",), 30, {"secret/g1": 0, "secret/g2": 30, "secret/g3": 0}),
        (("secret/g2/1",), 85, {"secret/g1": 20, "secret/g2": 15, "secret/g3": 50}),
        (("secret/g3/1",), 50, {"secret/g1": 20, "secret/g2": 30, "secret/g3": 0}),
        (("sample/1",), 50, {"secret/g1": 20, "secret/g2": 30, "secret/g3": 0}),
    ],
)
def test_groups_are_won_whole_added_up_or_worth_their_least_test(tmp_path, wrong, total, groups):
    found = scored(tmp_path, GROUPS, dict.fromkeys(wrong, (WA, {})))

    assert found[0] == total
    assert {name: score for name, score in found[1].items() if name != "sample"} == groups


def test_a_group_is_not_run_when_what_it_requires_did_not_pass(tmp_path):
    played = scored(tmp_path, GROUPS, {"secret/g1/1": (WA, {})})[2]

    assert played == ["sample/1", "secret/g1/1", "secret/g2/1", "secret/g2/2"]


@pytest.mark.parametrize(
    ("how", "points"),
    [({}, 50), ({"points": 12.5}, 12.5), ({"points": 0}, 0), ({"part": 0.5}, 25), ({"part": 1}, 50)],
)
def test_a_validator_can_say_what_a_test_is_worth(tmp_path, how, points):
    assert scored(tmp_path, {}, {"secret/1": (AC, how)}, validated=True)[0] == 50 + points


@pytest.mark.parametrize(
    ("verdict", "how"),
    [
        (AC, {"points": 51}),
        (AC, {"points": -1}),
        (AC, {"part": 1.5}),
        (AC, {"points": 1, "part": 1}),
        (WA, {"points": 0}),
        (WA, {"part": 0}),
    ],
)
def test_points_that_the_format_excludes_are_the_jurys_fault(tmp_path, verdict, how):
    with pytest.raises(BadPoints, match="secret/1"):
        scored(tmp_path, {}, {"secret/1": (verdict, how)}, validated=True)


def test_a_group_that_is_won_whole_takes_no_points_of_a_validator(tmp_path):
    with pytest.raises(BadPoints, match="where there are none to give"):
        scored(tmp_path, GROUPS, {"secret/g1/1": (AC, {"points": 1})}, validated=True)


def test_without_a_bound_the_validator_must_give_points(tmp_path):
    files = {"data/secret/test_group.yaml": "max_score: unbounded\n"}

    assert scored(tmp_path, files, dict.fromkeys(("secret/1", "secret/2"), (AC, {"points": 700})), validated=True)[0] == 1400
    for how in ({}, {"part": 0.5}, {"points": math.inf}):
        with pytest.raises(BadPoints):
            scored(tmp_path, files, {"secret/1": (AC, how)}, validated=True)
    with pytest.raises(Invalid, match="an output validator must give them, and there is none"):
        scored(tmp_path, files)


def test_the_draft_says_the_same_in_other_words_and_shares_what_is_left(tmp_path):
    files = folders_with(g1=2, g2=2) | {
        "data/secret/testdata.yaml": "scoring: {score: 60, aggregation: sum}\n",
        "data/secret/g1/testdata.yaml": "scoring: {score: 20, require-pass: sample}\n",
        "data/secret/g2/testdata.yaml": "scoring: {aggregation: sum}\n",
    }

    assert scored(tmp_path, files, draft=True)[:2] == (60, {"sample": 0, "secret/g1": 20, "secret/g2": 40})
    assert scored(tmp_path, files, {"secret/g2/1": (AC, {"points": 0.25})}, draft=True, validated=True)[0] == 45


def test_folders_graded_as_before_are_understood_in_the_draft_too(tmp_path):
    files = {"data/secret/testdata.yaml": "grader_flags: sum\naccept_score: 30\n"}
    package = read_package(written(tmp_path / "package", new("type: scoring\n", **files)))

    assert package.points is None
    assert package.root_folder.bounds(by_validator=False)[1] == 61


@pytest.mark.parametrize(
    ("settings", "said"),
    [
        ({"g1": "max_score: 150\n"}, "data/secret: its folders are worth more together"),
        ({"g1": "max_score: unbounded\n"}, "needs a max_score"),
        ({"g1": "max_score: much\n"}, "max_score: must be a number"),
        ({"g1": "max_score: 10\nscore_aggregation: avg\n"}, "score_aggregation must be pass-fail, sum or min"),
        ({"g1": "max_score: 10\nrequire_pass: secret/g9\n"}, "require_pass: there is no 'secret/g9'"),
    ],
)
def test_points_that_no_submission_could_get_are_a_fault_of_the_package(tmp_path, settings, said):
    files = folders_with(g1=1, g2=1) | {f"data/secret/{name}/test_group.yaml": text for name, text in settings.items()}
    with pytest.raises(Invalid, match=said):
        scored(tmp_path, files)


def test_no_group_has_points_when_secret_requires_a_sample_that_failed(tmp_path):
    files = GROUPS | {"data/secret/test_group.yaml": "require_pass: sample\n"}

    total, groups, played = scored(tmp_path, files, {"sample/1": (WA, {})})

    assert (total, set(groups.values()), played) == (0, {0}, ["sample/1"])


@pytest.mark.parametrize("all_tests", [False, True])
def test_a_chain_of_requirements_holds_also_when_all_tests_are_run(tmp_path, all_tests):
    files = GROUPS | {f"data/secret/g{n}/test_group.yaml": f"max_score: 40\nrequire_pass: secret/g{n - 1}\n" for n in (2, 3)}

    assert scored(tmp_path, files, {"secret/g1/1": (WA, {})}, all_tests=all_tests)[0] == 0


def test_samples_of_the_draft_may_lie_in_a_folder(tmp_path):
    assert scored(tmp_path, {"data/sample/more/1.in": "1", "data/sample/more/1.ans": "1"}, draft=True)[0] == 100


def test_requiring_a_later_group_gets_a_warning(tmp_path):
    files = GROUPS | {"data/secret/g1/test_group.yaml": "max_score: 20\nrequire_pass: secret/g2\n"}

    notes = read_package(written(tmp_path, new("type: scoring\n", **files))).notes

    assert [note.partition(": nobody")[0] for note in notes if "nobody" in note] == ["warning: data/secret/g1"]


def test_a_failed_requirement_bars_groups_at_any_depth(tmp_path):
    files = folders_with(**{"g/a": 1, "g/b": 1}) | {
        "data/secret/testdata.yaml": "scoring:\n  require_pass: sample\n",
        "data/secret/g/testdata.yaml": "scoring:\n  aggregation: sum\n",
        "data/secret/g/a/testdata.yaml": "scoring:\n  score: 40\n",
        "data/secret/g/b/testdata.yaml": "scoring:\n  score: 60\n  require_pass: secret/g/a\n",
    }

    total, groups, _ = scored(tmp_path, files, {"sample/1": (WA, {})}, draft=True)

    assert (total, set(groups.values())) == (0, {0})
