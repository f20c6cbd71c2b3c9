"""Read a task of TPS, the IOI's Task Preparation System: its folder after `tps gen`, or its export for CMS."""

import filecmp
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from contests.importing.formats.cms_rules import connect_stubs, note_scoring, summed_tests, use_checker, use_communication
from contests.importing.formats.graders import Streams, include
from contests.importing.formats.mistakes import Mistake
from contests.importing.formats.problem import Group, Problem, Solution, Test
from contests.importing.formats.programs import HEADERS, family_of, mentions
from contests.importing.formats.source import Source, Unconvertible, limit, mapping, number, sequence
from contests.importing.formats.statements import named_statements
from contests.importing.formats.writer import MIB, safe_name
from runners.agent.packages.features import CMS_ANSWER_NAMES

NOT_GENERATED = "The tests are not generated yet. Run `tps gen` and bring the task with its folder tests."
EXPECTED = {
    "model_solution": "accepted",
    "correct": "accepted",
    "time_limit": "time_limit_exceeded",
    "memory_limit": "run_time_error",
    "runtime_error": "run_time_error",
    "time_limit_and_runtime_error": "brute_force",
    "incorrect": "rejected",
    "failed": "rejected",
    "partially_correct": "partially_accepted",
}
LISTED_PARAMETERS = {
    "batch": ("compilation", "io", "evaluation"),
    "communication": ("num_processes", "compilation", "user_io"),
    "outputonly": ("evaluation",),
}
"""By task type: what the members of `task_type_params` mean in version 2 of the export."""


def read(source: Source) -> Problem:
    task = source.settings("problem.json")
    is_export = "task_type" in task
    kind = str(task.get("task_type") or task.get("type") or "Batch")
    if kind.lower() not in LISTED_PARAMETERS:
        raise Unconvertible(f"The task type {kind:.50} is not supported. Batch, Communication and OutputOnly are.")
    communicates, output_only = kind.lower() == "communication", kind.lower() == "outputonly"
    if task.get("has_manager") and not communicates:
        raise Unconvertible(f"A manager (has_manager) is supported only in the task type Communication, not in {kind}.")
    problem = Problem(
        name=str(task.get("title") or task.get("name") or source.root.name),
        groups=_groups(source, output_only=output_only),
        seconds=limit(task.get("time_limit"), "time_limit"),
        memory_mib=limit(task.get("memory_limit"), "memory_limit", MIB if is_export else 1),
        output_only=output_only,
        statements=named_statements(source.files("statement") + source.files("statements"), source),
        attachments=_attachments(source),
        solutions=list(_solutions(source)),
    )
    _add_programs(problem, task | _export_parameters(task, kind.lower()), source, communicates=communicates)
    problem.samples = _samples(problem, source)
    if output_only:
        _ask_for_answers(problem, source)
    note_scoring(problem, source, score_mode=task.get("score_mode", "max_subtask"), precision=task.get("score_precision", 2))
    return problem


def _ask_for_answers(problem: Problem, source: Source) -> None:
    """Give teams the inputs of an output-only task, and take their answers under the names of both TPS and CMS."""
    tests = [test for group in problem.groups for test in group.tests]
    problem.attachments |= {f"tests/{test.name}.in": test.input for test in tests if test.input}
    problem.features.add(CMS_ANSWER_NAMES)
    source.mended.add(Mistake.ANSWER_NAMES)
    source.notes.append("Teams call the answer to the test NAME either output_NAME.txt or NAME.out.")
    if renamed := next((test.name for test in tests if safe_name(test.name) != test.name), None):
        source.notes.append(f"warning: Some tests got other names, which their answers must have: {renamed:.100} is {safe_name(renamed)}.")


def _export_parameters(task: dict[str, Any], kind: str) -> dict[str, Any]:
    """Return an export's parameters, with `task_type_parameters_Batch_compilation` shortened to `compilation`."""
    said = task.get("task_type_params") or {}
    try:
        parameters = json.loads(said) if isinstance(said, str) else said
    except (ValueError, RecursionError) as error:
        raise Unconvertible(f"task_type_params is not readable JSON: {error}") from error
    if isinstance(parameters, list):
        return _listed_parameters(parameters, LISTED_PARAMETERS[kind])
    return {key.split("_", 4)[-1]: value for key, value in mapping(parameters, "task_type_params").items()}


def _listed_parameters(values: list[Any], names: tuple[str, ...]) -> dict[str, Any]:
    """Return the parameters of version 2 under the names of version 1."""
    if len(values) != len(names):
        raise Unconvertible(f"task_type_params must list {', '.join(names)}, but it has {len(values)} members.")
    parameters = dict(zip(names, values, strict=True))
    if "evaluation" in parameters:
        parameters["has_checker"] = parameters["evaluation"] == "comparator"
    if "io" in parameters:
        if not isinstance(parameters["io"], list) or len(parameters["io"]) != 2:
            raise Unconvertible("The second member of task_type_params must list the names of the input and the output file.")
        parameters["io_0_inputfile"], parameters["io_1_outputfile"] = parameters["io"]
    return parameters


def _add_programs(problem: Problem, task: dict[str, Any], source: Source, *, communicates: bool) -> None:
    # An export has the folder only if the checker is used. A communication task's own folder can have a leftover.
    may_have_checker = "task_type" in task or not communicates
    has_checker = task.get("has_checker", may_have_checker and bool(source.files("checker")))
    checker = source.file("checker/checker.cpp") if has_checker else None
    if communicates:
        manager = source.find("graders/manager.cpp") or source.file("grader/manager.cpp")
        use_communication(problem, manager, source, processes=task.get("num_processes", 1), checker=checker)
    else:
        use_checker(problem, checker, source)
    if problem.output_only:
        return
    has_grader = task.get("has_grader", task.get("compilation") != "alone")
    files = source.files("grader", "*/*") + source.files("graders") if has_grader else []
    names = {"grader", "stub", str(task.get("grader_name"))}
    graders = [path for path in files if path.stem in names and family_of(path)]
    graders += [path for path in files if graders and path.suffix in HEADERS]
    module = str(task.get("code" if "task_type" in task else "name"))
    if communicates:
        streams = connect_stubs(problem, graders, source, user_io=task.get("user_io"))
    else:
        streams = Streams(str(task.get("io_0_inputfile") or ""), str(task.get("io_1_outputfile") or ""))
    include(problem, source, {path.name: path for path in graders}, module=module, streams=streams)


def _groups(source: Source, *, output_only: bool) -> list[Group]:
    names = [path.stem for path in source.files("tests", "*.in")]
    if not names:
        raise Unconvertible(NOT_GENERATED)
    groups = []
    for name, subtask in _subtasks(source).items():
        tests = [_test(test, source) for test in dict.fromkeys(map(str, sequence(subtask.get("testcases"))))]
        points = number(subtask.get("score"), f"The score of subtask {name:.50}")
        if tests or points:
            groups.append(Group(name, tests, points))
    if sum(len(group.tests) for group in groups) > len(names):
        source.notes.append("A test that belongs to several subtasks is stored once for each.")
    return groups or summed_tests([_test(name, source) for name in names], 100 / len(names), source, output_only=output_only)


def _test(name: str, source: Source) -> Test:
    source.count_tests(1)
    given = source.file(f"tests/{name}.in", NOT_GENERATED)
    return Test(given, source.file(f"tests/{name}.out", NOT_GENERATED), name=given.stem)


def _subtasks(source: Source) -> dict[str, dict[str, Any]]:
    """Return the subtasks in order, each with its `score` and `testcases`."""
    if not source.find("subtasks.json"):
        return {path.stem: source.settings(source.name(path)) for path in source.files("subtasks", "*.json")}
    said = mapping(source.settings("subtasks.json").get("subtasks"), "subtasks in subtasks.json")
    subtasks = {name: mapping(subtask, f"The subtask {name:.50}") | {"testcases": []} for name, subtask in said.items()}
    lines = source.text(source.file("tests/mapping", NOT_GENERATED)).splitlines()
    for name, *tests in filter(None, map(str.split, lines)):
        if name not in subtasks:
            raise Unconvertible(f"tests/mapping names the subtask {name:.50}, which subtasks.json lacks.")
        subtasks[name]["testcases"] += tests
    return dict(sorted(subtasks.items(), key=lambda item: number(item[1].get("index", 0), f"The index of subtask {item[0]:.50}")))


def _samples(problem: Problem, source: Source) -> list[Test]:
    """A secret grader's tests often hold a password, so they are shown only if teams get the same files anyway."""
    tests = next((group.tests for group in problem.groups if group.name.endswith("samples") and not group.total), [])
    files = [path for test in tests for path in (test.input, test.answer) if path]
    is_public = all(any(filecmp.cmp(path, other, shallow=False) for other in problem.attachments.values()) for path in files)
    if is_public or not (problem.included or problem.arguments):
        return tests
    source.notes.append("The sample tests are written for the secret grader, so they are not shown beside the statement.")
    return []


def _attachments(source: Source) -> dict[str, Path]:
    files = source.tree("public") | source.tree("attachments")
    files.pop("files", None)
    for name in [name for name, path in files.items() if mentions(path, rb"BEGIN SECRET")]:
        source.notes.append(f"{source.name(files.pop(name))} is not offered to teams: it has a secret part. Run `tps make-public`.")
    return files


def _solutions(source: Source) -> Iterator[Solution]:
    for file in source.files("solutions", "*/*"):
        yield Solution(file, EXPECTED.get(file.parent.name, "other"))
    for name, entry in (source.settings("solutions.json") if source.find("solutions.json") else {}).items():
        said = mapping(entry, f"{name:.100} in solutions.json")
        exceptions = mapping(said.get("except") or {}, f"except of {name:.100}")
        verdicts = {EXPECTED.get(str(verdict), "other") for verdict in (said.get("verdict"), *exceptions.values())}
        failures = sorted(verdicts - {"accepted"}) or ["accepted"]
        solves = tuple(group for group, verdict in exceptions.items() if verdict == "correct")
        if path := source.find(f"solution/{name}"):
            yield Solution(path, failures[0] if len(failures) == 1 else "rejected", solves=solves)
        else:
            source.notes.append(f"The solution {name:.200} was left out: it is missing.")
