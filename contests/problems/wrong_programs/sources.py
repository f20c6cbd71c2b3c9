"""Write wrong programs for a runner to judge. Most are the model solution with other bodies of the functions that the tests name."""

import ast
import builtins
import re
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from contests.problems.functions.shipped.driver import bound_in, parsed
from contests.problems.functions.shipped.validator import UNREADABLE
from contests.problems.wrong_programs.answers import (
    EMPTY_PROGRAM,
    MAX_BYTES,
    MAX_NAMED,
    MAX_PARSED_BYTES,
    SAME_VALUE,
    likeliest_answer,
    with_empty,
)
from judging.verification.wrong_programs import BESIDE_GRADER, WrongProgram
from runners.agent.packages.icpc.package import Package
from runners.agent.packages.icpc.unit_tests import DRIVER_SETTINGS
from runners.agent.rules.file_names import APART
from runners.agent.rules.language_table import languages
from runners.agent.rules.languages import Language

PYTHON = "python"
NOTHING = "\n"
"""A source must not be an empty file."""
EMPTY_SOURCES = {
    PYTHON: NOTHING,
    "cpp": "int main() {}\n",
    "java": "public class Main { public static void main(String[] words) {} }\n",
}
COMPILED_GRADERS = {"c": "C", "cpp": "C++", "java": "Java"}
STREAMS = "assize_streams"
"""Begins the names of the sources that a conversion adds so that programs can use files."""
STARTER = "the unchanged starter code"
ZERO = "a function that always returns 0"
MAX_VALUE_BYTES = 2000
MAX_HEADING = 400

HEADING = re.compile(r"\b(\w++)\s*+\((?>(?:[^(){};]|\([^(){};]*\))*)\)[^(){};=]*+\Z")
"""Matches a function's signature in C and its relatives."""
VALUE = re.compile(r"-?[0-9]+(\.[0-9]+)?|[Tt]rue|[Ff]alse")
STATEMENTS = frozenset({"if", "for", "while", "switch", "catch", "main"})


class Body(NamedTuple):
    """A function of a source with braces. Its body lies between the two places."""

    name: str
    start: int
    end: int


def for_interactor(allowed: Collection[str]) -> Iterator[WrongProgram]:
    """Yield an empty program in one of the problem's languages. No answer of a dialogue can be typed into a program."""
    for family, source in EMPTY_SOURCES.items():
        language = _first_of(family)
        if language and (not allowed or language.is_listed(allowed)):
            yield WrongProgram(EMPTY_PROGRAM, language.id, source)
            return


def for_graders(package: Package, allowed: Collection[str]) -> Iterator[WrongProgram]:
    """Yield an empty program for each grader. The compiler then shows the grader's own errors."""
    for family, title in COMPILED_GRADERS.items():
        usable = [one for one in languages() if one.family == family]
        usable = [one for one in usable if not allowed or one.is_listed(allowed)]
        if not usable or family in package.hidden_code:
            continue
        language = usable[0]
        names = [name for name in package.included(language) if not name.startswith(STREAMS)]
        if any(map(language.takes, names)):
            yield WrongProgram(BESIDE_GRADER + title, language.id, NOTHING)


def runs_unit_tests(package: Package) -> bool:
    return (package.root / DRIVER_SETTINGS).is_file()


def for_unit_tests(package: Package) -> Iterator[WrongProgram]:
    """Yield the starter code, or else an empty program. Either also shows a lacking library."""
    language = _first_of(PYTHON)
    if language is None:
        return
    starter = _starter_code(package.root, language)
    if starter.strip():
        yield WrongProgram(STARTER, language.id, starter)
    else:
        yield WrongProgram(EMPTY_PROGRAM, language.id, NOTHING)


def for_calls(package: Package, model: Path | None) -> Iterator[WrongProgram]:
    """Yield the programs for an exercise whose calls have several steps."""
    language = _first_of(PYTHON)
    if language is None:
        return
    # The beginning of a long call has its function's name, but cannot be parsed.
    calls = [_text(case.input, MAX_PARSED_BYTES // len(package.cases)) for case in package.cases]
    value = _first_answer(package)
    yield from _variants(package, language, model, callers=calls, value=value)


def for_plain_calls(package: Package) -> Iterator[WrongProgram]:
    """Yield the starter code if it returns anything. The answers decide about the other wrong programs."""
    language = _first_of(PYTHON)
    if language is None:
        return
    starter = _starter_code(package.root, language)
    returned = [node.value for node in ast.walk(_python_tree(starter)) if isinstance(node, ast.Return)]
    if any(value and not isinstance(value, ast.Constant) for value in returned):
        yield WrongProgram(STARTER, language.id, starter)


def for_hidden_code(package: Package, model: Path | None) -> Iterator[WrongProgram]:
    """Yield the programs in the language of the model solution, or else in one that has hidden code."""
    candidates = [_first_of(family) for family in package.hidden_code]
    usable = [language for language in candidates if language]
    of_model = [language for language in usable if model and language.takes(model.name)]
    if not usable:
        return
    language = (of_model or usable)[0]
    hidden = package.hidden_code[language.family]
    yield WrongProgram(EMPTY_PROGRAM, language.id, NOTHING)
    value = _as_literal(_first_answer(package))
    yield from _variants(package, language, model if of_model else None, callers=[hidden.around("")], value=value)


def answers_with_value(package: Package) -> bool:
    """Return True if the first answer looks like what a function returns, and not like the "OK" of hidden code that checks."""
    return VALUE.fullmatch(_first_answer(package)) is not None


def _variants(package: Package, language: Language, model: Path | None, *, callers: list[str], value: str) -> Iterator[WrongProgram]:
    """`callers` are the texts that call the team's functions. `value` is the first answer as code, or empty."""
    is_python = language.family == PYTHON
    starter = _starter_code(package.root, language)
    if starter.strip():
        yield WrongProgram(STARTER, language.id, starter)
    source = _text(model, MAX_BYTES) if model else starter
    if is_python and not _python_functions(source):
        source = _python_stubs(callers)

    functions = _python_functions(source) if is_python else [body.name for body in _bodies(source)]
    named = {word for text in callers for word in re.findall(r"\w+", text)}
    tested = [name for name in dict.fromkeys(functions) if name in named and not name.startswith("__")][:MAX_NAMED]
    with_body = _python_with_body if is_python else _braces_with_body
    for name in tested:
        yield WrongProgram(with_empty(name), language.id, with_body(source, [name], "pass" if is_python else ""))
    if tested and value and value != "None":
        yield WrongProgram(SAME_VALUE, language.id, with_body(source, tested, f"return {value};"))
    # A test such as `f(2) < 1` does not have the function's own value as its answer.
    if tested and is_python and value in {"True", "False"}:
        yield WrongProgram(ZERO, language.id, with_body(source, tested, "return 0"))


def _first_of(family: str) -> Language | None:
    return next((language for language in languages() if language.family == family), None)


def _text(path: Path, max_bytes: int) -> str:
    with path.open("rb") as file:
        return file.read(max_bytes).decode("utf-8-sig", errors="replace")


def _starter_code(root: Path, language: Language) -> str:
    paths = sorted(path for path in root.glob("attachments/template*/*/*") if path.is_file() and language.takes(path.name))
    return _text(paths[0], MAX_BYTES) if paths else ""


def _first_answer(package: Package) -> str:
    """Return the likeliest answer, if it is short and the tests differ in their input at all."""
    answer = likeliest_answer(package) or b""
    has_input = any(case.input.stat().st_size for case in package.cases)
    return answer.decode("utf-8-sig", errors="replace").strip() if has_input and len(answer) <= MAX_VALUE_BYTES else ""


def _as_literal(output: str) -> str:
    """Return the value that hidden code would print as this output, in a spelling that most languages read."""
    if not output or VALUE.fullmatch(output):
        return output
    escaped = output.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")
    return f'"{escaped}"'


def _python_tree(source: str) -> ast.Module:
    try:
        return parsed(source)
    except UNREADABLE:
        return ast.Module([], [])


def _python_functions(source: str) -> list[str]:
    return [node.name for node in ast.walk(_python_tree(source)) if isinstance(node, ast.FunctionDef)]


def _python_stubs(callers: Iterable[str]) -> str:
    """Return a function for each name that these texts call and do not define."""
    names: dict[str, None] = {}
    for text in callers:
        known = bound_in(_python_tree(text)) | vars(builtins).keys()
        called = re.findall(r"(?<![\w.])([^\W\d]\w*+)\(", text)
        names |= dict.fromkeys(name for name in called if name not in known and _python_tree(f"{name} = 0").body)
    return "".join(f"def {name}(*given, **named): pass\n" for name in list(names)[:MAX_NAMED])


def _python_with_body(source: str, names: Collection[str], body: str) -> str:
    tree = _python_tree(source)
    lines = _python_tree(body).body or [ast.Pass()]
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef) and node.name in names:
            node.body = lines
    try:
        return f"{ast.unparse(tree)}\n"
    except UNREADABLE:
        return NOTHING


def _bodies(source: str) -> Iterator[Body]:
    """Yield the functions that are not within another function."""
    name, start, depth = "", 0, 0
    for found in APART.finditer(source):
        if name and found[0] in {"{", "}"}:
            depth += 1 if found[0] == "{" else -1
            if not depth:
                yield Body(name, start, found.start())
                name = ""
        elif found[0] == "{":
            heading = HEADING.search(source, max(0, found.start() - MAX_HEADING), found.start())
            if heading and heading[1] not in STATEMENTS:
                name, start, depth = heading[1], found.end(), 1


def _braces_with_body(source: str, names: Collection[str], body: str) -> str:
    functions = [one for one in _bodies(source) if one.name in names]
    for function in reversed(functions):
        source = source[: function.start] + body + source[function.end :]
    return source
