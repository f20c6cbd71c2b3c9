"""Package the jury's checkers, interactors and graders, with the files from `shipped/` that call them as their own system would."""

import json
import re
import shlex
from collections.abc import Mapping
from pathlib import Path

from contests.importing.formats.problem import Checking, Files, Problem
from contests.importing.formats.source import MAX_TEXT_MB, Source, Unconvertible
from runners.agent.judging.language_table import language_of

SHIPPED = Path(__file__).parent / "shipped"
HEADERS = frozenset({".h", ".hpp", ".hh"})
GRADER_LANGUAGES = {"c": "C", "cpp": "C++", "java": "Java", "python": "Python"}
COMPILERS = {"c": ["gcc"], "cpp": ["g++ -std=gnu++17", "g++ -std=gnu++2b", "g++ -std=gnu++11"]}
"""Tried in turn: most formats do not say which standard a program needs."""

WRITES_FIRST_PIPE = rb'argv\[1\]\s*,\s*(?:["\'][wa]|O_WRONLY)|ofstream\s+\w+\s*[({]\s*argv\[1\]'
LINES_IGNORED = "Output is compared word by word. Unlike in the original system, a line break counts as a space."


def family_of(path: Path) -> str:
    """Return the language family of a source, or the empty text for any other file."""
    language = language_of(path.name)
    return language.family if language else ""


def mentions(program: Path | None, pattern: bytes) -> bool:
    """Return True if there is such a program and the pattern occurs in it."""
    if program is None:
        return False
    with program.open("rb") as file:
        return bool(re.search(pattern, file.read(MAX_TEXT_MB << 20)))


def headers_beside(program: Path, source: Source) -> tuple[Path, ...]:
    return tuple(path for path in source.files(program.parent) if path.suffix in HEADERS)


def output_validator(checking: Checking, source: Source) -> Files:
    """Return the files of an output validator that builds and calls the checker and the interactor."""
    files: Files = {**{path.name: path for path in checking.resources}, **checking.extra_files}
    script = ["#!/bin/sh", "set -e"]
    settings: dict[str, object] = {"protocol": checking.protocol, "percent": checking.percent, "swapped_pipes": checking.swapped_pipes}
    flags = "-O2 -I. -DCMS" if checking.protocol == "cms" else "-O2 -I."  # CMS's testlib prints shares only with this macro.
    for role, path in (("checker", checking.checker), ("interactor", checking.interactor)):
        if path is None:
            continue
        if "testlib.h" not in files and mentions(path, rb'#\s*include\s*["<]testlib\.h'):
            raise Unconvertible(f"{source.name(path)} needs testlib.h. Put that file beside it.")
        files[path.name] = _shipped(path.name) if path.parent == SHIPPED else path
        if compilers := COMPILERS.get(family_of(path)):
            script.append(" || ".join(f"{compiler} {flags} -o {role}.bin {shlex.quote(f'./{path.name}')} -lm" for compiler in compilers))
        settings[role] = [f"./{role}.bin"] if compilers else _uncompiled_command(path, source)
    script += ["cp assize_adapter.py run", "chmod +x run", ""]
    adapter = "#!/usr/bin/env -S python3 -IS\n" + _shipped("adapter.py")
    return files | {"build": "\n".join(script), "assize_adapter.py": adapter, "assize.json": json.dumps(settings)}


def _uncompiled_command(path: Path, source: Source) -> list[str]:
    if family_of(path) == "python" or mentions(path, rb"\A#!.*python(?!2)"):
        return ["python3", f"./{path.name}"]
    if not mentions(path, rb"\A(?:\x7fELF|#!)"):
        raise Unconvertible(f"{source.name(path)} cannot be built here. Checkers and interactors must be in C, C++ or Python 3.")
    source.notes.append(f"{source.name(path)} is run as it came. It works only on runners like the machine it was made for.")
    return [f"./{path.name}"]


def use_cms_checker(problem: Problem, checker: Path | None, source: Source) -> None:
    """Judge by a checker that prints a share from 0 to 1, or by comparison if there is none."""
    if checker:
        problem.checking = Checking("cms", checker, resources=headers_beside(checker, source))
    else:
        source.notes.append(LINES_IGNORED)


def use_communication(problem: Problem, program: Path, source: Source, *, processes: object) -> None:
    """Let submissions talk to a CMS manager. Their stubs get the standard streams as the names of their two pipes."""
    if str(processes) != "1":
        raise Unconvertible(f"Communication between several processes is not supported (num_processes is {processes!s:.20}).")
    swapped = mentions(program, WRITES_FIRST_PIPE)
    problem.checking = Checking("cms", interactor=program, resources=headers_beside(program, source), swapped_pipes=swapped)
    problem.arguments = ("/dev/stdout", "/dev/stdin") if swapped else ("/dev/stdin", "/dev/stdout")
    source.notes.append(f"{source.name(program)} is assumed to {'write to' if swapped else 'read from'} the first of its two pipes.")


def include(
    problem: Problem, source: Source, graders: Mapping[str, Path], *, module: str = "solution", streams: tuple[str, str] = ("", "")
) -> None:
    """Add graders and their headers to submissions, and the code that gives them an input and an output file named `streams`.

    A grader in Python imports the submission as `module`.
    """
    if not graders and not any(streams):
        return
    families = {family_of(Path(name)) for name in graders} - {""} or set(GRADER_LANGUAGES)
    families &= GRADER_LANGUAGES.keys() - ({"java"} if any(streams) else set())
    if not families:
        raise Unconvertible("Graders must be in C, C++, Python or, if they use the standard streams, Java.")
    links = _links(streams, source)
    for family in sorted(families):
        files: Files = {name: path for name, path in graders.items() if family_of(Path(name)) == family}
        if family in COMPILERS:
            files |= {name: path for name, path in graders.items() if path.suffix in HEADERS}
        if family in COMPILERS and links:
            defined = f'#define INPUT_FILE "{streams[0]}"\n#define OUTPUT_FILE "{streams[1]}"\n'
            files[f"assize_streams.{family}"] = defined + _shipped("streams.c")
        problem.included[family] = _with_launcher(files, module, links) if family == "python" else files
    allowed = ", ".join(GRADER_LANGUAGES[family] for family in sorted(families))
    source.notes.append(f"Teams can use only {allowed}, because of the problem's {'graders' if graders else 'input and output files'}.")


def _links(streams: tuple[str, str], source: Source) -> dict[str, int]:
    """Return the standard stream that each file stands for."""
    links = {name: descriptor for descriptor, name in enumerate(streams) if name}
    for name in links:
        if not re.fullmatch(r"\w[\w.-]{0,99}", name, re.ASCII) or streams[0] == streams[1]:
            raise Unconvertible(f"Programs cannot use {name!r:.100} as their input or output file.")
    if links:
        source.notes.append(f"Programs can use {' and '.join(links)} or the standard streams. All that they print counts as output.")
    return links


def _with_launcher(files: Files, module: str, links: dict[str, int]) -> Files:
    """Runners start `__main__.py`, so a grader of that name gets another."""
    files = {"assize_grader.py" if name == "__main__.py" else name: content for name, content in files.items()}
    grader = next((name for name in ("assize_grader.py", "grader.py", "stub.py", *files) if name in files), None)
    settings = {"included": sorted(files), "grader": grader, "module": module, "links": links}
    return files | {"__main__.py": _shipped("launcher.py"), "assize.json": json.dumps(settings)}


def _shipped(name: str) -> str:
    return (SHIPPED / name).read_text(encoding="utf-8")
