"""Read a problem of DMOJ. Its site keeps the title, the statement and the limits, so the folder has none."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from contests.importing.formats.dmoj_checkers import Settings, add_checking
from contests.importing.formats.plain import find_pairs, guessed_statements, named_solutions
from contests.importing.formats.problem import Group, Problem, Test
from contests.importing.formats.programs import family_of, include
from contests.importing.formats.source import Source, Unconvertible, limit, mapping, number, sequence
from runners.agent.errors import Invalid
from runners.agent.packages.archive import unpack

UNSUPPORTED = {
    "generator": "generate the tests and list their files instead",
    "symlinks": "programs get no further files here",
    "output_only": "DMOJ's answers cannot be sent here",
    "input_format": "list the tests instead",
    "output_format": "list the tests instead",
}
FOR_ALL_TESTS = ("checker", "custom_judge", "interactive", "signature_grader", "binary_data", "file_io")
CASE_KEYS = frozenset({"in", "out", "points", "batched", "dependencies", *FOR_ALL_TESTS})
KEYS = CASE_KEYS | {"archive", "test_cases", "pretest_test_cases", "case_points", "time_limit"}


def read(source: Source) -> Problem:
    top = _checked(source.settings("init.yml"), source)
    archive = Source(source.scratch, source.scratch, source.notes)
    if top.get("archive"):
        source.used.add(packed := source.file(top["archive"]))
        try:
            unpack(packed, archive.root)
        except Invalid as error:
            raise Unconvertible(f"{source.name(packed)}: {error.faults[0]}") from error
    problem = Problem(
        name=source.root.name,
        groups=list(_groups(top, source, archive)),
        seconds=limit(top.get("time_limit"), "time_limit"),
        text_tests=not top.get("binary_data"),
        final_newline=True,
        statements=guessed_statements(source.files("."), source),
        solutions=named_solutions([*source.files("."), *source.files("solutions")], source),
    )
    archive.note_unused()
    source.notes.append("DMOJ keeps no title and no samples with a problem. It is named after its folder, and no test is shown.")
    add_checking(problem, top, source)
    if not problem.checking and not all(test.answer for group in problem.groups for test in group.tests):
        raise Unconvertible("A test has no answer (out), and there is no checker.")
    if top.get("unbuffered"):
        source.notes.append("Programs must flush their output themselves. Say so in the statement.")
    files = mapping(top.get("file_io") or {}, "file_io")
    include(problem, source, _graders(top, source), streams=(str(files.get("input", "")), str(files.get("output", ""))))
    return problem


def _checked(settings: Settings, source: Source) -> Settings:
    for key, value in settings.items():
        if key in UNSUPPORTED and value:
            raise Unconvertible(f"{key} is not supported: {UNSUPPORTED[key]}.")
        if key.endswith("+"):
            raise Unconvertible(f"The dynamic key {key:.50} is Python code, which is not run here. Write its value instead.")
    source.note_ignored("init.yml", settings.keys() - KEYS)
    return settings


def _inherited(entry: Any, above: Settings, source: Source) -> Settings:
    """Return the settings of a test or a batch over those that it inherits."""
    own = _checked(mapping(entry, "Each of test_cases"), source)
    for key in FOR_ALL_TESTS:
        if key in own and own[key] != above.get(key, "standard" if key == "checker" else False):
            raise Unconvertible(f"A test has its own {key}. Only one for all tests is supported, at the top of init.yml.")
    return {key: value for key, value in above.items() if key != "batched"} | own


def _groups(top: Settings, source: Source, archive: Source) -> Iterator[Group]:
    """Yield a group for each batch and each single test. One without points must pass for all later ones to count."""
    entries = top.get("test_cases")
    if not isinstance(entries, list):
        entries = _unlisted(top | _checked(mapping(entries or {}, "test_cases"), source), archive if top.get("archive") else source)
    gate: tuple[str, ...] = ()
    batches: dict[str, str] = {}
    for at, entry in enumerate([*sequence(top.get("pretest_test_cases")), *entries], start=1):
        case = _inherited(entry, top, source)
        members = [_inherited(one, case, source) for one in sequence(case["batched"])] if "batched" in case else [case]
        source.count_tests(len(members))
        if any("batched" in one for one in members):
            raise Unconvertible("A batch is inside another batch.")
        tests = [Test(_data(one.get("in"), source, archive), _data(one.get("out"), source, archive)) for one in members]
        needs = (*gate, *(batches.get(str(one), f"batch {one}") for one in sequence(case.get("dependencies"))))
        group = Group(str(at), tests, number(case.get("points"), f"points of test case {at}"), needs)
        yield group
        if "batched" in case:
            batches[str(len(batches) + 1)] = group.name
        if not group.points:
            gate = (group.name,)


def _unlisted(settings: Settings, folder: Source) -> list[Settings]:
    """Find the tests by their names: `sum.3.in` stands alone, and `sum.2.1.in` is in batch 2."""
    batches: dict[str, list[Settings]] = {}
    for given, answer in find_pairs(folder.files(".", "**/*"), folder):
        batch = re.search(r"(?:^|\W)([0-9]+)[^0-9\s]+[0-9]+[^0-9\s]*$", folder.name(given))
        batches.setdefault(batch[1] if batch else folder.name(given), []).append({"in": folder.name(given), "out": folder.name(answer)})
    points = sequence(settings.get("case_points")) or [settings.get("points", 1)] * len(batches)
    if len(points) != len(batches):
        raise Unconvertible(f"case_points has {len(points)} numbers for {len(batches)} tests and batches.")
    return [{"batched": tests, "points": worth} for tests, worth in zip(batches.values(), points, strict=True)]


def _data(name: Any, source: Source, archive: Source) -> Path | None:
    """Return a test's file. Unpacking strips the folder that wraps a whole archive."""
    if name is None:
        return None
    path = source.find(name) or archive.find(name, str(name).partition("/")[2]) or source.file(name)
    archive.used.add(path)
    return path


def _graders(top: Settings, source: Source) -> dict[str, Path]:
    """DMOJ compiles the grader in the submission's language, so one in C serves C++ too."""
    if not top.get("signature_grader"):
        return {}
    said = mapping(top["signature_grader"], "signature_grader")
    entry, header = source.file(said.get("entry", "entry")), source.file(said.get("header", "header"))
    source.notes.append(f"Unlike on DMOJ, submissions must include {header.name} themselves and must have no main function.")
    return {"grader.cpp": entry, header.name: header} | ({"grader.c": entry} if family_of(entry) == "c" else {})
