"""Tell which files of an exercise pupils write, and which are its starter code and its solution."""

import ast
import re
import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

from contests.importing.formats.source import Unconvertible
from contests.importing.formats.unit_tests.modules import (
    DEFINITIONS,
    FUNCTIONS,
    Modules,
    is_placeholder,
    last_name,
    strings_in,
    text_of,
)

LAYOUT_FILE = "assize-unit-tests.json"
TEST_WORD = re.compile(r"^(?i:(?:unit)?tests?)[-_]?|(?:[-_](?:unit)?t|[-_]?T)ests?$")
SOLUTION_WORD = re.compile(r"(?i)solutions?|soln?|model|reference|ref|answers?|solved|\w*l(?:ö|oe)sung")
STARTER_WORD = re.compile(r"(?i)starters?|skeleton|template|stubs?|handout|scaffold|framework")
FILLERS = frozenset({"", "code", "file", "files", "src", "sample", "example", "my", "teacher"})
HELPER_WORD = re.compile(r"(?i)helper|util|common|support|fixture|test")
TO_DO = re.compile(r"TODO|FIXME|(?i:your code)")
STAND_INS = frozenset({"pytest", "gradescope_utils"})
USUAL_LIBRARIES = "numpy pandas scipy matplotlib sklearn sympy networkx PIL yaml hypothesis mock"
"""Nobody needs to be asked whether pupils write these."""

UNCLEAR = [True, False]
MAX_CANDIDATES = 6
NO_FILE = (
    "Its tests import no file that pupils could write. Keep the solution in a file of its own, "
    "and import it in the tests, as in: from leap import is_leap."
)


@dataclass(frozen=True, slots=True)
class Layout:
    """The answers to a drop's questions. They are kept with the original, as `LAYOUT_FILE`."""

    tests: list[str]
    expected: list[str]
    """The files that pupils write."""

    model: dict[str, str] = field(default_factory=dict)
    starter: dict[str, str] = field(default_factory=dict)
    """Both say for an expected file where that version of it lies."""

    downloads: list[str] = field(default_factory=list)
    takes_hidden: bool = True


def is_test_file(path: Path) -> bool:
    if path.suffix != ".py" or path.name == "conftest.py":
        return False
    text = text_of(path)
    is_named_so = TEST_WORD.search(path.stem) or "test" in _words(path.name)
    if is_named_so or TEST_WORD.fullmatch(path.parent.name):
        return bool(re.search(r"\bdef\s+test|\bclass\s+Test|TestCase", text))
    # A solution can test itself.
    is_tested = path.with_stem(f"test_{path.stem}").exists()
    return bool(re.search(r"TestCase\s*[,)]", text)) and not is_tested


def has_role(name: str, role: re.Pattern[str], *, of: str = "") -> bool:
    """Return True for names such as `solution/leap.py`, `leap_solution.py` and `solution.py`."""
    words = (Counter(_words(name)) - Counter(_words(of))).keys() - FILLERS
    return bool(words) and all(map(role.fullmatch, words))


def lies_apart(name: str) -> bool:
    """Return True for a file in the folder of the solution or of the starter code."""
    return any(map(is_role_folder, Path(name).parts[:-1]))


def is_role_folder(name: str) -> bool:
    return has_role(name, SOLUTION_WORD) or has_role(name, STARTER_WORD)


def _words(name: str) -> list[str]:
    return re.split(r"[\W_]+", name.lower().removesuffix(".py"))


def choices_of_files(modules: Modules, tests: list[str]) -> list[list[str]]:
    """Return each set of files that pupils could be meant to write. Raises Unconvertible."""
    solved = _with_solution_in_place(modules, tests)
    imported = _imported_by(solved, tests)
    candidates = sorted(set().union(*imported.values()))
    # Pupils also write a file that only their other files import. Starter code can have blanks.
    with suppress(Unconvertible):
        reached, _ = solved.follow(solved.files.keys() & candidates)
        differing = [name for name in reached if len(set(_texts_of_versions(modules, name))) > 1]
        candidates = sorted({*candidates, *differing})
    if stated := _stated_files(modules, tests):
        by_name = {Path(name).name: name for name in candidates}
        return [[by_name.get(name, name) for name in stated]]
    if not candidates:
        raise Unconvertible(NO_FILE)

    subjects = {TEST_WORD.sub("", Path(test).stem).lower() for test in tests}
    named = [name for name in candidates if Path(name).stem.lower() in subjects]
    rewritten = [name for name in candidates if _has_other_version(modules, name)]
    likely = sorted({*named, *rewritten})
    absent = [name for name in candidates if name not in modules.files and name not in rewritten]
    # Beside the teacher's own version, a module that is nowhere is a library.
    may_be_more = set(likely) < set(absent)
    # Tests of only the teacher's modules would pass for everybody.
    of_others = [imported[test] for test in tests if imported[test].isdisjoint(likely)]
    may_be_more = may_be_more or any(names & modules.files.keys() for names in of_others)
    may_be_fewer = bool(rewritten) and likely != rewritten
    for name in set(candidates).difference(likely, absent):
        # A solution that lies apart would have each file that pupils write.
        has_only_data = "def " not in text_of(modules.files[name])
        is_helper = rewritten or HELPER_WORD.search(name) or has_only_data
        may_be_more = may_be_more or not is_helper or all(_gaps(modules, name))
    if likely and not (may_be_more or may_be_fewer):
        return [likely]
    choices = [[name] for name in candidates[:MAX_CANDIDATES]]
    choices += [rewritten, likely, absent, candidates]
    return [list(choice) for choice in dict.fromkeys(map(tuple, choices)) if choice]


def _with_solution_in_place(modules: Modules, tests: list[str]) -> Modules:
    files = dict(modules.files)
    for name, path in modules.files.items():
        folder, _, inside = name.partition("/")
        is_own = inside and is_role_folder(folder) and not _is_for_testing(inside, tests)
        if is_own and (has_role(folder, SOLUTION_WORD) or inside not in files):
            files[inside] = path
    return Modules(files)


def _imported_by(modules: Modules, tests: list[str]) -> dict[str, set[str]]:
    """Return for each file of tests the modules that pupils could write."""
    subjects = {TEST_WORD.sub("", Path(test).stem) for test in tests}
    libraries = (sys.stdlib_module_names - subjects) | STAND_INS | set(USUAL_LIBRARIES.split())
    of_tests = [name for name in modules.files if _is_for_testing(name, tests)]
    found: dict[str, set[str]] = {name: set() for name in of_tests}
    for name in of_tests:
        for one in modules.imports(name):
            files = modules.resolve(one, name)
            if not files and one.path and one.top not in libraries:
                files = [f"{one.path}.py"]
            if len(files) == 1 and _only_passes_on(modules, files[0], one.members):
                files, _ = modules.follow(files)
            # Of `from shop import cart`, only `cart.py` counts.
            found[name].update([file for file in files if not file.endswith("__init__.py")] or files)
    # A path that is joined of `app` and `main.py` means no second file.
    all_names = set().union(*found.values())
    inner = {Path(name).name for name in all_names if "/" in name}
    inner -= modules.files.keys()
    return {test: names.difference(of_tests, inner) for test, names in found.items()}


def _only_passes_on(modules: Modules, name: str, members: tuple[str, ...]) -> bool:
    """Return True for an `__init__.py` that defines nothing of what is imported from it."""
    if not name.endswith("__init__.py") or name not in modules.files:
        return False
    defined = {line.name for line in modules.tree(name).body if isinstance(line, DEFINITIONS)}
    return defined.isdisjoint(set(members) - {"*"} or defined)


def _is_for_testing(name: str, tests: list[str]) -> bool:
    path = Path(name)
    is_named_so = path.stem == "conftest" or path.stem.startswith("test_")
    return name in tests or (path.suffix == ".py" and is_named_so and not lies_apart(name))


def _stated_files(modules: Modules, tests: list[str]) -> list[str]:
    """Return the sources that an autograder of Gradescope copies or asks for."""
    names = []
    if script := modules.files.get("run_autograder"):
        commands = re.sub(r"#.*", "", text_of(script))
        names += re.findall(r"/submission/([\w/-]+\.py)\b", commands)
    for test in tests:
        for node in ast.walk(modules.tree(test)):
            if isinstance(node, ast.Call) and last_name(node) == "check_submitted_files":
                names += strings_in(node)
    return sorted({name for name in names if re.fullmatch(r"\w[\w/-]*\.py", name)} - set(tests))


def _has_other_version(modules: Modules, name: str) -> bool:
    """A helper's copies beside the starter code and the solution are equal."""
    texts = _texts_of_versions(modules, name)
    return len(texts) == 1 or len(set(texts)) > 1


def _texts_of_versions(modules: Modules, name: str) -> list[str]:
    versions = [*_versions(modules, name, SOLUTION_WORD), *_versions(modules, name, STARTER_WORD)]
    if versions and name in modules.files:
        versions.append(name)
    return [text_of(modules.files[version]) for version in versions]


def _versions(
    modules: Modules,
    name: str,
    role: re.Pattern[str],
    *,
    is_only: bool = False,
) -> list[str]:
    sources = [one for one in modules.files if one.endswith(".py") and has_role(one, role, of=name)]
    namesakes = [one for one in sources if set(_words(Path(name).name)) <= set(_words(one))]
    if namesakes or not is_only:
        return namesakes
    # A `model.py` that another file imports is a helper.
    texts = "\n".join(text_of(path) for path in modules.files.values() if path.suffix == ".py")
    imported = re.findall(r"(?:import|from) +(\w+)", texts)
    return [one for one in sources if Path(one).stem not in imported]


def layouts_for(modules: Modules, tests: list[str], expected: list[str]) -> Iterator[Layout]:
    """Yield two if the files beside the tests could be the starter code or the solution."""
    layout = Layout(tests, expected)
    for name in expected:
        for role, found in ((SOLUTION_WORD, layout.model), (STARTER_WORD, layout.starter)):
            if versions := _versions(modules, name, role, is_only=len(expected) == 1):
                found[name] = versions[0]
    beside = {name: name for name in expected if name in modules.files}
    texts = {text_of(modules.files[name]) for name in beside}
    solutions = {text_of(modules.files[name]) for name in layout.model.values()}
    gaps = [gap for name in beside for gap in _gaps(modules, name)]
    is_unfinished = any(gaps) or any(map(TO_DO.search, texts))

    is_solution = bool(texts & solutions) or not (is_unfinished or layout.model)
    is_starter = not is_solution and (all(gaps) or _has_more_gaps(modules, gaps, layout))
    if not beside or (layout.starter and layout.model):
        yield layout
        return
    if not is_starter:
        yield replace(layout, model=beside | layout.model)
    if not is_solution:
        yield replace(layout, starter=beside | layout.starter)


def _has_more_gaps(modules: Modules, gaps: list[bool], layout: Layout) -> bool:
    of_model = [gap for name in layout.model.values() for gap in _gaps(modules, name)]
    return bool(of_model) and sum(gaps) > sum(of_model)


def _gaps(modules: Modules, name: str) -> list[bool]:
    """Return for each part of a file whether it has yet to be written."""
    try:
        tree = modules.tree(name)
    except Unconvertible:
        # Starter code can have blanks that are no Python, and a solution can have a mistake.
        return UNCLEAR
    bodies = [node.body for node in ast.walk(tree) if isinstance(node, FUNCTIONS)]
    work = [line for body in bodies for line in body if not is_placeholder(line)]
    are_constant = [isinstance(getattr(line, "value", None), ast.Constant) for line in work]
    if work and all(are_constant):
        return UNCLEAR
    if bodies and not work and any(isinstance(node, ast.Lambda) for node in ast.walk(tree)):
        return UNCLEAR
    script = [line for line in tree.body if not isinstance(line, DEFINITIONS)]
    names = {last_name(node) for line in script for node in ast.walk(line)}
    if not bodies or names & {"input", "print", "stdin"}:
        bodies.append(tree.body)
    return [all(map(is_placeholder, body)) for body in bodies]
