"""Make a problem of unit tests: each input names one test, and an included driver runs it."""

import json
import re
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from contests.importing.formats.account import JURY_WORD, has_judging_code, is_like_jury_program
from contests.importing.formats.problem import Files, Group, Problem, Test
from contests.importing.formats.programs import shipped
from contests.importing.formats.source import Source, Unconvertible, beginning, files_below
from contests.importing.formats.statements import SECRET_HEADING, named_statements, statement
from contests.importing.formats.unit_tests.choosing import chosen_tests, code_of_tests, hidden_tests, tested_names, warn_of_differences
from contests.importing.formats.unit_tests.collecting import UnitTest
from contests.importing.formats.unit_tests.layout import (
    LAYOUT_FILE,
    Hidden,
    Layout,
    Role,
    is_test_file,
    layout_among,
    lies_apart,
    role_by_name,
)
from contests.importing.formats.unit_tests.libraries import libraries_for
from contests.importing.formats.unit_tests.modules import Import, Modules, strings_in, text_of
from contests.importing.formats.unit_tests.roles import Exercise
from contests.problems.guesses import TRIED, guess
from contests.problems.mistakes import Mistake
from contests.problems.naming_tests import names_of_unit_tests, safe_name
from runners.agent.packages.features import TEST_NAMES
from runners.agent.rules.findings import finding_of, listed

USUAL_SECONDS = 5
MAX_INCLUDED = 200
"""Each test's sandbox gets them all."""
MAX_CANDIDATES = 5
GRADESCOPE_SCRIPTS = ("run_autograder", "make_autograder")
GIVEN_UNASKED = (
    "Every submission gets {files}, but nobody was asked. If pupils or their programs must write such a file, "
    "choose Replace ZIP and tick Ask again what each file is."
)
INSTRUCTIONS = re.compile(r"(?:readme|instructions?|assignment|exercise)\.(?:md|pdf)", re.IGNORECASE)


def read(source: Source) -> Problem:
    files = source.tree(".")
    layout = layout_among(files)
    source.used.add(files[LAYOUT_FILE])
    if layout.given is None:
        layout = replace(layout, given=_given_by_0_8_0(Exercise(Modules(files), layout), layout))
    # Only the releases that asked about every given file write this key.
    if '"unconfirmed"' not in text_of(files[LAYOUT_FILE]):
        _warn_of_unasked_files(layout, source)
    modules = layout.modules(files)
    _mark_harmless(modules, layout, source)
    tests = chosen_tests(modules, layout, source)
    hidden = dict.fromkeys(hidden_tests(modules, layout) if layout.hidden == Hidden.POINTS else ())
    layout = replace(layout, tests=sorted({test.file for test in tests}))
    code, absent = code_of_tests(modules, layout)
    included = sorted({*code, *(layout.given or ())})
    downloads = [*layout.downloads, *(name for name in _helpers_of(modules, layout.starter, layout) if name in included)]
    # A file that lies in two places counts once.
    if len({modules.files[name] for name in included}) > MAX_INCLUDED:
        raise Unconvertible(f"Its tests come with more than the limit of {MAX_INCLUDED} files.")

    libraries = libraries_for(tests, {name: modules.tree(name) for name in code}, absent + _imports_of_programs(modules, layout))
    # A runner sends the message of the first failed test, and that must not be a hidden one.
    tests.sort(key=lambda test: test in hidden)
    taken = {"conftest.py", *(Path(name).name for name in included), *(f"{one.top}.py" for one in absent)}
    decorators = [(test, *decorator) for test in tests for decorator in test.decorators]
    hiding_errors = [(test, mark) for test, name, mark in decorators if name == "hide_errors"]
    settings = {
        "expected": layout.expected,
        "included": included,
        "imported": sorted({one.top for one in absent}),
        "ignored": sorted(taken - {Path(name).name for name in layout.expected}),
        # A syntax error must not cost the tests of another file.
        "compiles_first": len(layout.expected) == 1,
        "shows_printed": True,
        "libraries": libraries,
        "hidden": [test.id for test in hidden],
        "messages": {test.id: " ".join(strings_in(mark)) or "The test failed." for test, mark in hiding_errors},
    }
    driver: Files = {f"assize_tests/{name}": modules.files[name] for name in included}
    driver["assize_tests.json"] = json.dumps(settings, indent=2)
    driver["__main__.py"] = shipped("unit_driver.py")
    source.mended.add(Mistake.EQUALS_EVERYTHING)

    problem = Problem(
        source.root.name,
        _groups(tests, source),
        usual_seconds=USUAL_SECONDS,
        usual_statement=_short_statement(modules, layout),
        states_subtasks=True,
        states_points=True,
        # Otherwise `return True` and `return False` could earn all points between them.
        is_one_subtask=True,
        features={TEST_NAMES},
        comparison=tuple(libraries),
        included={"python": driver},
        statements=_statements(source),
        attachments={name: modules.files[name] for name in downloads},
        other_files=_solutions(modules, layout, included, source),
    )
    # Alerts have a failing validator's name, but not its words.
    validator = safe_name("-".join(["that-needs", *libraries])) if libraries else "unit-tests"
    problem.other_files[f"output_validator/{validator}.py"] = shipped("unit_validator.py")
    for name, version in layout.starter.items():
        source.used.add(modules.files[version])
        problem.other_files[f"attachments/templates/python3/{Path(name).name}"] = text_of(modules.files[version])
    _add_notes(source, layout, included, libraries, [test.function.name for test in hidden])
    warn_of_differences(modules, code, source, uses_pytest="pytest" in libraries)
    return problem


def _given_by_0_8_0(exercise: Exercise, layout: Layout) -> dict[str, str]:
    """It gave the data files, and each module that runs and that pupils do not write."""
    names = [name for files in exercise.files_of_rows.values() for name in files if not lies_apart(name)]
    needed = [name for name in names if name in exercise.reached or not name.endswith(".py")]
    return {name: name for name in (*needed, *layout.downloads) if layout.answers().get(name, Role.GIVEN) == Role.GIVEN}


def _warn_of_unasked_files(layout: Layout, source: Source) -> None:
    """0.8.0 and 0.9.0 gave data files and `__init__.py` without a question."""
    unasked = [name for name in layout.given or () if not name.endswith(".py") or Path(name).name == "__init__.py"]
    if unasked:
        source.warn("given unasked", GIVEN_UNASKED, sorted(unasked))


def tests_without_input(package: Path) -> list[str]:
    """Return the tests that were added to a package after its conversion. They never run."""
    folder = package / "include/python/assize_tests"
    if not folder.is_dir():
        return []
    files = {str(path.relative_to(folder)): path for path in files_below(folder)}
    named = {beginning(path).strip() for path in package.glob("data/**/*.in")}
    layout = Layout([name for name, path in files.items() if is_test_file(path)], [])
    with suppress(Unconvertible):
        modules = Modules(files)
        tests = set(chosen_tests(modules, layout, Source(folder, folder))) - set(hidden_tests(modules, layout))
        return sorted(test.function.name for test in tests if test.id not in named)
    return []


def _mark_harmless(modules: Modules, layout: Layout, source: Source) -> None:
    """The tests import the code that they need. Of the rest, only a grader gets a warning."""
    # An exercise can be about a `password_checker`.
    known = (*GRADESCOPE_SCRIPTS, *(Path(name).stem for name in (*layout.tests, *layout.expected)))
    for path in modules.files.values():
        may_judge = is_like_jury_program(Path(path.name)) or has_judging_code(path)
        is_known = any(JURY_WORD.search(stem) and stem in path.name for stem in known)
        if is_known or not may_judge:
            source.explained.add(path)


def _imports_of_programs(modules: Modules, layout: Layout) -> list[Import]:
    """Return what the starter code and the given files import from elsewhere. A right program needs that too."""
    given = layout.given or {}
    sources = [name for name in (*given, *layout.starter.values()) if name.endswith(".py")]
    _, absent = modules.follow(sources, expected=layout.expected)
    folders = {part for name in (*modules.files, *layout.expected) for part in Path(name).parts[:-1]}
    return [one for one in absent if one.top not in folders]


def _groups(tests: list[UnitTest], source: Source) -> list[Group]:
    # A weight of 0 takes its own test out of the grade, and says nothing about the others.
    usual_points = 0 if any(test.weight for test in tests) else 1
    free = [test.function.name for test in tests if test.weight is None]
    if len(free) == len(tests):
        source.notes.append("Each test gives one point.")
    elif free:
        gift = "one point each" if usual_points else "no points"
        source.notes.append(f"These tests have no weight, and give {gift}: {listed(free)}.")
    names = names_of_unit_tests([test.id for test in tests])
    groups = []
    for at, (test, name) in enumerate(zip(tests, names, strict=True), start=1):
        given = source.scratch / f"{at}.in"
        given.write_text(f"{test.id}\n", encoding="utf-8")
        points = usual_points if test.weight is None else test.weight
        groups.append(Group(str(at), [Test(given, None, name=name)], points))
    return groups


def _helpers_of(modules: Modules, versions: dict[str, str], layout: Layout) -> list[str]:
    """Return the further files that the starter code or the solution imports."""
    never = {*layout.expected, *versions.values(), *layout.model.values(), *layout.starter.values(), *layout.tests}
    reached, _ = modules.follow(versions.values(), expected=never)
    moved = {name: name.partition("/")[2] for name in reached if lies_apart(name) and name.partition("/")[2] in modules.files}
    names = [moved.get(name, name) for name in reached if name not in never]
    return [name for name in names if name not in never]


def _solutions(modules: Modules, layout: Layout, included: list[str], source: Source) -> Files:
    """Return the model solution. Unless the teacher or its name declares it one, the other candidates are tried too."""
    files: Files = {}

    def add(place: str, own: dict[str, str]) -> str:
        # It brings along the helpers that pupils neither write nor get.
        helpers = [name for name in _helpers_of(modules, own, layout) if name not in included]
        versions = {name: name for name in helpers if name in modules.files} | own
        is_one_file = len(versions) == len(layout.expected) == 1
        for name, version in versions.items():
            below = ".py" if is_one_file else f"/{Path(name).name}"
            files[f"submissions/{place}{below}"] = modules.files[version]
        return f"{place}.py" if is_one_file else place

    is_declared = any(version in layout.declared or role_by_name(version, name) is Role.SOLUTION for name, version in layout.model.items())
    if layout.model:
        text = "The model solution is: {files}."
        note = guess(text, layout.model.values(), solution=add("accepted/model", layout.model))
        source.notes.append(finding_of(note).sentence if is_declared else note)
    for name in [] if is_declared else _other_candidates(modules, layout, included):
        solution = add(f"other/{safe_name(name.removesuffix('.py'))}", {layout.expected[0]: name})
        source.notes.append(guess(TRIED, [name], solution=solution))
    # The ICPC format would mean PyPy.
    languages = [f"{folder}/*: {{language: python3}}\n" for folder in sorted({Path(name).parts[1] for name in files})]
    return files | {"submissions/submissions.yaml": "".join(languages)} if files else {}


def _other_candidates(modules: Modules, layout: Layout, included: list[str]) -> list[str]:
    """Return the unused, finished sources that have all that the tests use of the one file that pupils write."""
    wanted = tested_names(modules, layout) - {"main"}
    if len(layout.expected) > 1 or not wanted:
        return []
    undeclared = [name for name in layout.unused if name not in layout.declared]
    unused = [name for name in undeclared if name in modules.files and name.endswith(".py") and name not in included]
    found = [name for name in unused if modules.has_written(name, wanted)]
    return found[:MAX_CANDIDATES]


def _statements(source: Source) -> Files:
    """Without these, the general rules look for one. An autograder's README is for the staff."""
    files = source.files(".")
    if named := named_statements(files, source, "en"):
        return named
    documents = [path for path in files if INSTRUCTIONS.fullmatch(path.name)]
    public = [path for path in documents if not SECRET_HEADING.search(beginning(path))]
    if not public or source.find("run_autograder"):
        return {}
    document = min(public, key=lambda path: path.name.lower())
    source.notes.append(f"{document.name} is taken as the statement.")
    return statement(document, "en", source)


def _short_statement(modules: Modules, layout: Layout) -> str:
    files = [f"`{Path(name).name}`" for name in layout.expected]
    names = [f"`{name}`" for name in sorted(tested_names(modules, layout))]
    text = f"Write {', '.join(files)}."
    return f"{text} The tests use {', '.join(names)}." if names else text


def _add_notes(source: Source, layout: Layout, included: list[str], libraries: list[str], hidden: list[str]) -> None:
    lists = {
        "Pupils write": layout.expected,
        "Pupils get as starter code": list(layout.starter.values()),
        "Each submission is tested with your own": included,
        "The runners' python3 needs": libraries,
        "Not run": [name for name in ("setup.sh", "run_autograder") if source.find(name)],
        "These tests show only their points": hidden,
    }
    source.notes += [f"{words}: {listed(names)}." for words, names in lists.items() if names]
