"""The house's rules that a machine can check. The floors are contracts of import-linter, in pyproject.toml."""

import re
import subprocess
import sys
import tomllib
from graphlib import TopologicalSorter
from pathlib import Path

import grimp
import pytest
from django.apps import AppConfig

from config.features import FEATURES
from config.shared.registry import PANELS

PROJECT = Path(__file__).resolve().parents[3]
LINTER = tomllib.loads((PROJECT / "pyproject.toml").read_text())["tool"]["importlinter"]
OURS = LINTER["root_packages"]
SOURCES = sorted(path for name in OURS for path in (PROJECT / name).rglob("*.py") if "migrations" not in path.relative_to(PROJECT).parts)


@pytest.fixture(scope="module")
def imports():
    """Our modules, each with those of ours that it imports."""
    graph = grimp.build_graph(*OURS, exclude_type_checking_imports=True, cache_dir=None)
    return {module: graph.find_modules_directly_imported_by(module) - {module} for module in graph.modules if ".migrations" not in module}


def module_of(path: Path) -> str:
    """Return the name by which others import a file."""
    return ".".join(path.relative_to(PROJECT).with_suffix("").parts).removesuffix(".__init__")


def is_within(module, package):
    return f"{module}.".startswith(f"{package}.")


def feature_of(module):
    return next((feature for feature in FEATURES if is_within(module, feature)), None)


def test_the_contracts_of_imports_are_kept():
    linter = Path(sys.executable).with_name("lint-imports")

    linted = subprocess.run([linter, "--no-cache"], cwd=PROJECT, capture_output=True, text=True, check=False)

    assert linted.returncode == 0, linted.stdout


def test_no_files_import_each_other_in_a_circle(imports):
    TopologicalSorter(imports).prepare()


def test_each_part_of_contests_has_a_floor_or_is_a_feature(imports):
    [floors] = [contract["layers"] for contract in LINTER["contracts"] if contract.get("containers") == ["contests"]]

    core = [module for module in imports if module.startswith("contests.") and not feature_of(module)]

    unplaced = [module for module in core if not any(is_within(module, f"contests.{floor}") for floor in floors)]

    assert sorted(unplaced) == ["contests.features", "contests.visibility"]


def test_only_features_that_declare_it_import_a_feature(imports):
    needs = {name: AppConfig.create(name).needs for name in FEATURES}
    TopologicalSorter(needs).prepare()
    strangers = []
    for module, imported in imports.items():
        own = feature_of(module)
        met = set(map(feature_of, imported)) - {None}
        # The demo plays a contest with all of them.
        if not is_within(module, "contests.demo"):
            strangers += [f"{module} imports {feature}" for feature in met - {own, *needs.get(own, ())}]

    assert strangers == []


NAMES_OF = {
    "comments": r"features[./]comments|comments/|LineComment|linecomment|line_comments|comment_|_comment\b|\bdiscussion|[Cc]ommented",
    "runs": r"features[./]runs|\bruns/|RUN_TYPE|RunLane|\bRun\.objects|runs_of|for_runs|start_run|options\.runs|\brun_(input|wait)",
    "similarity": r"features[./]similarity|similarity/|SimilarityReport|jury_similar|[\"']similar[\"']|[Ss]imilar programs",
}
"""How code, templates and scripts would name a feature. The plain words also mean other things.

Any other feature is looked for by its package and its folders.
"""
EXCEPTIONS = {
    "solutions": {"contests/importing/problems/joining.py"},  # A folder in a dropped package.
    "toolchains": {"config/operations/backup/archive.py"},  # The folder beside the daily backups.
    "publishing": {"contests/standings/anchored.py"},  # A comment, which says where the server does the same.
}
# The runner is a program of its own, and an importer reads comments in other people's files.
MAY_NAME = re.compile(r"config/features\.py|.*/(models|migrations|locale|vendor)/|runners/agent/|contests/importing/(formats|teams)/")


@pytest.mark.parametrize("app", FEATURES)
def test_no_file_outside_a_features_folders_names_it(app):
    """The demo and the features that declare a need of it may."""
    feature = app.rpartition(".")[2]
    needing = [name.rpartition(".")[2] for name in FEATURES if app in AppConfig.create(name).needs]
    own = {feature, *needing} if feature in NAMES_OF else {feature, "demo", *needing}
    names = re.compile(NAMES_OF.get(feature, rf"(contests|features)[./]{feature}\b|[\"']{feature}/"))
    folders = ("config", "contests", "judging", "runners", "templates")
    files = [path for folder in folders for path in (PROJECT / folder).rglob("*") if path.suffix in {".py", ".html", ".js", ".css", ".sql"}]
    named = {path.relative_to(PROJECT).as_posix(): path for path in files}
    outside = {name: path for name, path in named.items() if name.replace("features/", "").split("/")[1] not in own}

    naming = [name for name, path in outside.items() if not MAY_NAME.match(name) and names.search(path.read_text())]

    assert set(naming) == EXCEPTIONS.get(feature, set())


def test_every_panel_has_a_place_and_every_place_a_panel():
    templates = "".join(path.read_text() for path in (PROJECT / "templates").rglob("*.html"))

    assert {panel.place for panel in PANELS} == set(re.findall(r'{% panels "([^"]+)"', templates))


def test_pages_streams_and_apis_leave_exams_to_the_core():
    """They get a team's submissions from contests/visibility/secrecy.py, and boards from contests/scoreboard/."""
    deciding = re.compile(r"shows_results|withheld_parts|access\.withheld|Feedback\.EXAM")
    of_the_core = re.compile(r"contests\.(visibility$|visibility\.(access|hidden_twins|secrecy)|scoreboard|schedule|situations)\b")
    in_contests = [path for path in SOURCES if module_of(path).startswith("contests.")]
    above = [path for path in in_contests if not of_the_core.match(module_of(path))]
    for_teams = [path for path in above if "admin" not in module_of(path).split(".")]

    assert [path for path in above if deciding.search(path.read_text())] == []
    reads_all = re.compile(r"^from contests.visibility.lookups import (\([^)]*|.*)\bsubmissions_in\b", re.MULTILINE)
    for_operators_too = [PROJECT / "contests/api/rejudgings.py", PROJECT / "contests/api/submissions.py"]
    assert [path for path in for_teams if reads_all.search(path.read_text())] == for_operators_too


def test_the_server_does_not_import_the_sandbox(imports):
    """A contract would not see what a package's `__init__.py` brings along."""
    server = [imported for module, imported in imports.items() if not module.startswith("runners.agent")]
    used = sorted({name for imported in server for name in imported if name.startswith("runners.agent")})
    code = f"import sys, {', '.join(used)}; print(*sys.modules)"
    loaded = subprocess.check_output([sys.executable, "-c", code], cwd=PROJECT, text=True).split()

    assert "runners.agent.packages.formats" in loaded
    assert "runners.agent.sandbox" not in loaded


def test_nothing_happens_by_signal():
    # `post_migrate` is the one way to do something after each `migrate`.
    signals = re.compile(r"django\.dispatch|django\.(core|db\.models)(\.| import .*\b)signals\b(?! import post_migrate$)", re.MULTILINE)

    assert [path for path in SOURCES if signals.search(path.read_text())] == []


def test_tests_import_nothing_from_a_conftest_or_another_test():
    pattern = re.compile(r"^\s*from tests\S*\.(conftest|test_\w+) import", re.MULTILINE)

    assert [path.name for path in (PROJECT / "tests").rglob("*.py") if pattern.search(path.read_text())] == []


def test_every_feature_has_a_quick_test():
    parts = {*FEATURES, "contests.erasing", "config.backup"}
    tests = PROJECT / "tests"
    quick = [file for file in tests.rglob("test_*.py") if re.search(r"mark\.quick", file.read_text())]

    assert parts - {".".join(file.parent.relative_to(tests).parts) for file in quick} == set()
