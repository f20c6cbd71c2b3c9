"""Replace a package's placeholders with the files of a runner's ZIP. The ZIP can supply nothing but those."""

import json
import math
import shutil
from dataclasses import replace
from pathlib import Path, PurePosixPath
from typing import Any

import yaml

from contests.importing.formats.plain import SAMPLE
from contests.importing.formats.writer import MAX_OUTPUT_MIB, MIB
from contests.problems.naming_tests import safe_name
from runners.agent.errors import Invalid
from runners.agent.packages.archive import MAX_ENTRIES, refusing
from runners.agent.packages.features import RECIPES, SHARED_FOLDER, TESTS_TO_GENERATE
from runners.agent.packages.icpc.generating_plan import FOLDER, MAX_PLAN_BYTES, REPORT_NAME, Plan, PlannedTest, read_plan
from runners.agent.packages.icpc.own_file import OWN_FILE
from runners.agent.packages.icpc.package import NEW_FOLDER
from runners.agent.packages.zip_reader import Archive, open_archive
from runners.agent.rules.findings import listed, warning
from runners.agent.rules.sizes import size_fault
from runners.agent.rules.yaml_documents import parse_yaml
from runners.agent.text import printable

EMPTY_ANSWER = "The solution printed nothing for {detail}. Only a program that prints nothing passes there."
REPLACED = "As in Rime, a generator has replaced earlier tests of the same name:"
SECRET_SAMPLES = "These generated tests are named like samples, but teams do not see them:"
MAX_WARNINGS = 20
WARNING_CHARACTERS = 600


def fill_in_tests(root: Path, result: Path) -> list[str]:
    """Make the package at `root` what the full package would have been converted to. Return notes. Raises Invalid."""
    plan = read_plan(root)
    with refusing(), open_archive(result, max_entries=MAX_ENTRIES) as archive:
        found, warnings = _read_report(archive, plan)
        plan = replace(plan, tests=[*plan.tests, *found])
        warnings += _open_folders(root, plan, found)
        warnings += _notes_on_secret_samples(found)
        _write_tests(root, archive, plan.places)
    _allow_largest_answer(root, plan)
    _remove_plan(root)
    return [*warnings, *_notes_on_empty_answers(root, plan), *_notes_on_samples(root, plan)]


def _read_report(archive: Archive, plan: Plan) -> tuple[list[PlannedTest], list[str]]:
    """Return the tests that the runner has found, and its warnings."""
    entry = next((entry for entry in archive.entries if entry.orig_filename == REPORT_NAME), None)
    if entry is None:
        if plan.open_folders:
            raise Invalid("tests", [f"The runner's ZIP lacks {REPORT_NAME}"])
        return [], []
    try:
        report = json.loads(archive.read(entry, limit=MAX_PLAN_BYTES))
        found = [_found_test(document, plan) for document in report["found"]]
        said = [" ".join(str(text).split()) for text in report["warnings"][:MAX_WARNINGS]]
    except (ValueError, TypeError, LookupError, RecursionError) as error:
        raise Invalid("tests", [f"The runner's {REPORT_NAME} cannot be read: {error!s:.200}"]) from error
    texts = [printable(text, WARNING_CHARACTERS) for text in said]
    return found, [warning("generating", "{detail}", detail=text) for text in texts]


def _found_test(document: Any, plan: Plan) -> PlannedTest:
    """A runner can only choose among the plan's open folders, and give a plain name."""
    folders = [PurePosixPath(folder.placeholder).parent for folder in plan.open_folders if folder.placeholder in document["folders"]]
    name = safe_name(str(document["name"]))
    if not folders or not name:
        raise ValueError("a test has no folder or no name")
    inputs = [f"{folder}/{name}.in" for folder in folders]
    answers = [f"{folder}/{name}.ans" for folder in folders] if plan.solution else []
    return PlannedTest(int(str(document["number"])), "", inputs, answers, command=[str(document["name"])], from_file="")


def _open_folders(root: Path, plan: Plan, found: list[PlannedTest]) -> list[str]:
    """Replace each open folder's one placeholder by those of the tests that were found. Return notes."""
    if sum(len(test.inputs) for test in found) > MAX_ENTRIES // 2:
        raise Invalid("tests", [f"There are more than the limit of {MAX_ENTRIES // 2:,} tests"])
    if len({test.number for test in plan.tests}) < len(plan.tests):
        raise Invalid("tests", ["Two tests have the same number"])
    placeholders = [root / folder.placeholder for folder in plan.open_folders]
    for path in placeholders:
        path.unlink(missing_ok=True)
        path.with_suffix(".ans").unlink(missing_ok=True)
    replaced = set()
    for test in found:
        for path in (root / name for name in test.inputs):
            if path.exists():
                # Rime's generators write over what is in their folder. Two names that only became equal here are two tests.
                if not plan.writers or path.stem != test.command[0]:
                    raise Invalid("tests", [f"Two tests are called {path.stem}"])
                replaced.add(path.stem)
            path.touch()
            path.with_suffix(".ans").touch()
    for folder in (path.parent for path in placeholders):
        if folder.name != "sample" and not any(folder.glob("*.in")):
            raise Invalid("tests", [f"No test was generated for {folder.relative_to(root)}"])
    return [f"{REPLACED} {listed(sorted(replaced))}."] if replaced else []


def _notes_on_secret_samples(found: list[PlannedTest]) -> list[str]:
    shown = {test.number for test in found if _is_sample(test)}
    secret = [test.command[0] for test in found if test.number not in shown]
    names = list(filter(SAMPLE.search, secret))
    return [f"{SECRET_SAMPLES} {listed(names)}."] if names else []


def _is_sample(test: PlannedTest) -> bool:
    return any("data/sample/" in name for name in test.inputs)


def _write_tests(root: Path, archive: Archive, places: dict[str, list[str]]) -> None:
    entries = {entry.orig_filename: entry for entry in archive.entries}
    if missing := sorted(places.keys() - entries.keys()):
        raise Invalid("tests", [f"The runner's ZIP lacks {missing[0]}"])
    if len(archive.entries) > len(places) + (REPORT_NAME in entries):
        raise Invalid("tests", ["The runner's ZIP has other files than the tests"])
    sizes = [(path, entries[name].file_size) for name, paths in places.items() for path in paths]
    if fault := size_fault(sizes):
        raise Invalid("tests", [fault])
    for name, (first, *copies) in places.items():
        # The placeholders of one test can be links to one file.
        for path in (first, *copies):
            (root / path).unlink(missing_ok=True)
        with (root / first).open("wb") as file:
            file.writelines(archive.pieces(entries[name]))
        for copy in copies:
            shutil.copyfile(root / first, root / copy)


def _allow_largest_answer(root: Path, plan: Plan) -> None:
    """The conversion allows a program twice the largest answer, but knew only the placeholders."""
    largest = max(((root / test.answers[0]).stat().st_size for test in plan.tests if test.answers), default=0)
    needed = min(math.ceil(2 * largest / MIB), MAX_OUTPUT_MIB)
    path = root / "problem.yaml"
    document = parse_yaml(path.read_bytes(), path.name)
    limits = document.get("limits", {})
    if needed > limits.get("output", needed):
        limits["output"] = needed
        path.write_text(yaml.safe_dump(document, allow_unicode=True, sort_keys=False), encoding="utf-8")


def _remove_plan(root: Path) -> None:
    """A package that has its tests needs neither the plan nor its features."""
    shutil.rmtree(root / FOLDER)
    path = root / OWN_FILE
    document = parse_yaml(path.read_bytes(), OWN_FILE)
    document["features"] = [feature for feature in document["features"] if feature not in {TESTS_TO_GENERATE, RECIPES, SHARED_FOLDER}]
    left = {key: value for key, value in document.items() if value}
    if left:
        path.write_text(yaml.safe_dump(left, allow_unicode=True, sort_keys=False), encoding="utf-8")
    else:
        path.unlink()


def _notes_on_empty_answers(root: Path, plan: Plan) -> list[str]:
    """A solution that forgets to print would make every right program wrong. An interactor or a checker may need no answer."""
    if (root / NEW_FOLDER).exists():
        return []
    answers = {test.number: root / test.answers[0] for test in plan.tests if test.answers}
    empty = [f"test {number}" for number, path in answers.items() if _is_blank(path)]
    return [warning("empty answers", EMPTY_ANSWER, detail=listed(empty))] if empty else []


def _is_blank(path: Path) -> bool:
    return path.stat().st_size < MIB and not path.read_bytes().strip()


def _notes_on_samples(root: Path, plan: Plan) -> list[str]:
    """The statement's samples were computed in Polygon, so they show a solution that behaves differently here."""
    if plan.interactor:
        return []
    text = "The generated answer of test {detail} differs from the statement's. "
    text += "Unless both are right, use the full package."
    numbers = [str(test.number) for test in plan.tests if _contradicts_statement(root, test)]
    return [warning("other sample", text, detail=number) for number in numbers]


def _contradicts_statement(root: Path, test: PlannedTest) -> bool:
    """A statement may print another input than the test's, and then has another answer too."""
    answers = [root / name for name in test.answers]
    return any(_is_as_printed(answer.with_suffix(".in")) and not _is_as_printed(answer) for answer in answers)


def _is_as_printed(path: Path) -> bool:
    """Return True if the statement prints this file of a test, with the same words."""
    printed = path.with_name(f"{path.name}.statement")
    return printed.is_file() and printed.read_bytes().split() == path.read_bytes().split()
