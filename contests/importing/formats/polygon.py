"""Read a full or standard package of Polygon, the system behind Codeforces."""

import math
import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from xml.etree.ElementTree import Element, ParseError, fromstring

from contests.importing.formats.graders import Streams, include
from contests.importing.formats.polygon_generating import PYTHON_2, USE_FULL_PACKAGE, IncompleteTest, Planner, stated_language
from contests.importing.formats.polygon_statements import read_statements
from contests.importing.formats.problem import Checking, Group, Problem, Solution, Test, in_order_of_needs
from contests.importing.formats.programs import HEADERS, headers_beside, mentions
from contests.importing.formats.recipes import placeholder
from contests.importing.formats.source import Source, Unconvertible, limit, number
from contests.importing.formats.statements import language_code
from contests.importing.formats.writer import MIB, SLOW_OR_ACCEPTED
from runners.agent.packages.features import TESTS_TO_GENERATE

EXPECTED = {
    "main": "accepted",
    "accepted": "accepted",
    "wrong-answer": "wrong_answer",
    "presentation-error": "wrong_answer",
    "time-limit-exceeded": "time_limit_exceeded",
    "time-limit-exceeded-or-accepted": SLOW_OR_ACCEPTED,
    "time-limit-exceeded-or-memory-limit-exceeded": "brute_force",
    "memory-limit-exceeded": "run_time_error",
    "rejected": "rejected",
}
KEYS = frozenset(
    {"cpu-name", "cpu-speed", "input-file", "output-file", "run-count", "treat-points-from-checker-as-percent", "testset"}
    | {"time-limit", "memory-limit", "test-count", "input-path-pattern", "answer-path-pattern", "tests", "groups"}
    | {"checker", "interactor", "validator", "validators", "solutions"}
)
POLYGON_OWN = (
    *("doall.*", "wipe.*", "scripts/*.sh", "scripts/*.bat", "stresses/[0-9]*", "tags"),
    *("files/tests/**/*", "files/towin.*", "files/CrossRun.jar", "files/runexe.exe"),
    *("statements/*/problem-properties.json", "statement*/*/example.[0-9]*"),
)
"""Polygon writes these, and `problem.xml` does not list them."""
CALLS_QUITP = rb"(?m)^(?![ \t]*/?\*)(?:(?!//).){0,500}?\bquitp\s*\("
"""Except in a comment."""


def read(source: Source) -> Problem:
    root = _parse(source)
    judging, testset = _testset(root, source)
    _account_for_listed(root, judging, testset, source)
    checking = _checking(root, judging, source)
    tests, incomplete = _tests(testset, source)
    names = {code: one.get("value", "") for one in root.iterfind("names/name") if (code := language_code(one.get("language", "")))}
    problem = Problem(
        name=names or root.get("short-name") or source.root.name,
        groups=_groups(testset, tests),
        samples=[test for element, test in tests.items() if element.get("sample") == "true"],
        seconds=limit(testset.findtext("time-limit"), "time-limit", 1000),
        memory_mib=limit(testset.findtext("memory-limit"), "memory-limit", MIB),
        checking=checking,
        text_tests=True,
        statements=read_statements(root, source),
        attachments=_files(root.findall("materials/material[@publish='with-statement']"), source),
        solutions=list(_solutions(root, source)),
    )
    graders = [one for one in root.iterfind("files/resources/file") if one.find("assets/asset[@name='solution']") is not None]
    given, written = judging.get("input-file", ""), judging.get("output-file", "")
    streams = Streams("" if given == "stdin" else given, "" if written == "stdout" else written)
    grader_files = _files(graders, source)
    include(problem, source, grader_files, streams=streams)
    if incomplete:
        problem.features.add(TESTS_TO_GENERATE)
        problem.generators = Planner(root, source, incomplete, streams, list(grader_files.values())).files
    if checking:
        _check_partial_points(problem, checking, source)
    return problem


def _parse(source: Source) -> Element:
    text = source.text(source.file("problem.xml"), "cp1251")
    if "<!ENTITY" in text or "<!ATTLIST" in text:
        raise Unconvertible("problem.xml defines entities or attributes, which Polygon never does.")
    try:
        return fromstring(text.strip())
    except ParseError as error:
        raise Unconvertible(f"problem.xml is not readable XML: {error}") from error


def _testset(root: Element, source: Source) -> tuple[Element, Element]:
    """Return the element `judging` and the testset that counts."""
    judging, testset = root.find("judging"), root.find("judging/testset[@name='tests']")
    if judging is None or testset is None:
        raise Unconvertible("problem.xml has no testset called tests.")
    if judging.get("run-count", "1") != "1":
        raise Unconvertible("Problems that run a program twice (run-count) are not supported.")
    source.notes += [f"The testset {one.get('name')} was left out." for one in judging.iterfind("testset") if one is not testset]
    return judging, testset


def _account_for_listed(root: Element, judging: Element, testset: Element, source: Source) -> None:
    """All that `problem.xml` lists has a purpose that Polygon knows."""
    paths = (source.find(element.get("path")) for element in root.iterfind(".//*[@path]"))
    source.explained.update(filter(None, paths))
    for pattern in POLYGON_OWN:
        source.explained.update(source.files(".", pattern))
    keys = {*judging.attrib, *(element.tag for parent in (judging, testset, *root.iterfind("assets")) for element in parent)}
    source.note_ignored("problem.xml", keys - KEYS)


def _files(elements: list[Element], source: Source) -> dict[str, Path]:
    return {path.name: path for path in (source.file(element.get("path")) for element in elements)}


def _tests(testset: Element, source: Source) -> tuple[dict[Element, Test], list[IncompleteTest]]:
    """Return all tests, and those of them that a runner must complete."""
    elements = testset.findall("tests/test")
    count = max(int(number(testset.findtext("test-count", "0"), "test-count")), len(elements))
    source.count_tests(count)
    elements += [Element("test") for _ in range(count - len(elements))]
    examples = _examples(source)
    tests, incomplete = {}, []
    for at, element in enumerate(elements, start=1):
        input_name = _test_path(testset, "input-path-pattern", at)
        given = source.find(input_name)
        if not given and not element.get("cmd"):
            raise Unconvertible(f"{input_name:.200} is missing. It has no generator. {USE_FULL_PACKAGE}")
        answer_name = _test_path(testset, "answer-path-pattern", at)
        # A generator may give another input here than in Polygon, and the old answer would not fit that.
        answer = source.find(answer_name) if given else None
        test = Test(
            input=given or placeholder(source, f"{at}.in", element.get("cmd", "")),
            answer=answer or placeholder(source, f"{at}.ans", element.get("cmd", "")),
            points=number(element.get("points", 0), f"points of test {at}"),
            name=str(at).zfill(len(str(count))),
            shown=next(examples, None) if element.get("sample") == "true" else None,
        )
        tests[element] = test
        if not given or not answer:
            incomplete.append(IncompleteTest(at, element, test, lacks_input=not given, lacks_answer=not answer))
    return tests, incomplete


def _test_path(testset: Element, key: str, position: int) -> str:
    pattern = testset.findtext(key, "").strip()
    if not re.fullmatch(r"[^%]*%(?:0[0-9])?d[^%]*", pattern):
        raise Unconvertible(f"{key} must be like tests/%02d, not {pattern!r:.100}.")
    return pattern % position


def _examples(source: Source) -> Iterator[tuple[Path, Path]]:
    """Yield the samples as the statement prints them."""
    answers = source.files("statements/english", "example.*.a") or source.files(".", "statement*/*/example.*.a")
    for answer in answers:
        if answer.parent == answers[0].parent:
            yield source.file(source.name(answer.with_suffix(""))), answer


def _groups(testset: Element, tests: dict[Element, Test]) -> list[Group]:
    members: dict[str, list[Test]] = {}
    for element, test in tests.items():
        is_free_sample = element.get("sample") == "true" and not test.points
        members.setdefault(element.get("group", "samples" if is_free_sample else ""), []).append(test)
    groups = {name: Group(name, own) for name, own in members.items()}
    for element in testset.iterfind("groups/group"):
        name = element.get("name", "")
        group = groups.get(name, Group(name, []))
        points = number(element.get("points", 0), f"points of group {name:.50}") or group.total
        needs = tuple(one.get("group", "") for one in element.iterfind("dependencies/dependency"))
        if group.tests or points:
            groups[name] = replace(group, points=points if element.get("points-policy") == "complete-group" else None, needs=needs)
    return in_order_of_needs(list(groups.values()))


def _checking(root: Element, judging: Element, source: Source) -> Checking | None:
    checker, interactor = _program(root, "checker", source), _program(root, "interactor", source)
    if not checker and not interactor:
        source.notes.append("No checker came with the problem. Output is compared word by word.")
        return None
    listed = (source.find(one.get("path")) for one in root.iterfind("files/resources/file"))
    resources = [path for path in listed if path and path.suffix in {*HEADERS, ".py"}]
    resources += [header for program in (checker, interactor) if program for header in headers_beside(program, source)]
    percent = judging.get("treat-points-from-checker-as-percent") == "true"
    return Checking("testlib", checker, interactor, tuple(resources), percent=percent)


def _program(root: Element, role: str, source: Source) -> Path | None:
    asset, element = root.find(f"assets/{role}"), root.find(f"assets/{role}/source")
    if asset is None:
        return None
    if element is None or asset.get("type", "testlib") != "testlib" or element.get("type") in PYTHON_2:
        raise Unconvertible(f"The {role} must be a testlib program with a source in C, C++ or Python 3.")
    return source.file(element.get("path"))


def _check_partial_points(problem: Problem, checking: Checking, source: Source) -> None:
    """Say how a checker's points are understood, where the package leaves that open."""
    programs = (checking.checker, checking.interactor)
    gives_points, gives_parts = (any(mentions(one, call) for one in programs) for call in (CALLS_QUITP, rb"\b_pc\s*\("))
    if gives_parts and problem.total:
        source.warn("checker's percent", "The checker's _pc(n) is taken as n percent of a test's points. Check that it means that.")
    if gives_points and not checking.percent:
        if not problem.total:
            problem.groups = [_unbounded(group, problem.samples) for group in problem.groups]
            source.notes.append("The tests have no points, so a program gets the checker's.")
            source.notes.append("As in Polygon, a test that the checker accepts without quitp earns no points.")
        source.notes.append("The checker's quitp(x) is taken as x points for the test, or for its group if that is scored as a whole.")
    needed = {name for group in problem.groups for name in group.needs}
    if (gives_points or gives_parts) and any(group.total for group in problem.groups if group.name in needed):
        source.warn("partial pass", "A group with a part of its points counts as passed: it does not lower the groups that depend on it.")


def _unbounded(group: Group, samples: list[Test]) -> Group:
    if all(test in samples for test in group.tests):
        return group
    tests = [replace(test, points=math.inf) for test in group.tests]
    return replace(group, tests=tests, points=None if group.points is None else math.inf)


def _solutions(root: Element, source: Source) -> Iterator[Solution]:
    for solution in root.iterfind("assets/solutions/solution"):
        for element in solution.iterfind("source"):
            tag, name, kind = solution.get("tag", ""), element.get("path", ""), element.get("type", "")
            path = source.find(name)
            if path and tag in EXPECTED and kind not in PYTHON_2:
                yield Solution(path, EXPECTED[tag], stated_language(kind))
            else:
                why = "missing" if not path else "in Python 2" if kind in PYTHON_2 else f"tagged {tag:.50}"
                source.notes.append(f"The solution {name:.200} was left out: it is {why}.")
