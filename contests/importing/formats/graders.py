"""Add the jury's graders to submissions, with the files from `shipped/` that start them and give them their input and output."""

import ast
import json
import re
import warnings
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

from contests.importing.formats.problem import Files, Problem
from contests.importing.formats.programs import COMPILERS, HEADERS, family_of, mentions, shipped
from contests.importing.formats.source import MAX_TEXT_MB, Source, Unconvertible
from contests.problems.mistakes import Mistake
from runners.agent.packages.features import JAVA_STARTER, OUTPUT_FILE, OWN_HEADERS
from runners.agent.packages.python_2 import STRICT_GRAMMAR, has_python_2

GRADER_LANGUAGES = {"c": "C", "cpp": "C++", "java": "Java", "python": "Python"}
JAVA_ENTRY = "Main.java"
"""Runners start the public class of this included file, whatever main methods a submission has."""

JAVA_STARTER_SOURCE = """\
// Starts the problem's grader. The class is not called Main, so that a submission can have a class of that name.
public class AssizeStart {{
    public static void main(String[] arguments) throws Throwable {{{preparation}
        {grader}.main(arguments);
    }}
}}
"""
JAVA_PIPES = """
        // Only the two pipes belong to the dialogue. Java cannot duplicate a descriptor, so it replaces its own streams.
        System.setIn(new java.io.ByteArrayInputStream(new byte[0]));
        System.setOut(new java.io.PrintStream(new java.io.FileOutputStream("/dev/null")));
        for (int at = 0; at < arguments.length; at++) {{
            arguments[at] = arguments[at].equals("{input}") ? "/dev/stdin" : "/dev/stdout";
        }}"""
JAVA_COMMENT = re.compile(r"//[^\n]*|/\*.*?(?:\*/|\Z)", re.DOTALL)


@dataclass(frozen=True, slots=True)
class Streams:
    """The files that stand for a program's standard input and output. An empty name means that there is none."""

    input: str = ""
    output: str = ""
    are_pipes: bool = False
    """True if they lead to a manager. The standard streams then lead nowhere."""

    any_case: bool = False
    """True if the files can also be opened with the name or the extension in small or in capital letters."""

    @property
    def links(self) -> dict[str, int]:
        """The descriptor that each file stands for."""
        links: dict[str, int] = {}
        for descriptor, name in enumerate((self.input, self.output)):
            if name:
                links |= dict.fromkeys(_spellings(name) if self.any_case else [name], descriptor)
        return links


def _spellings(name: str) -> list[str]:
    stem, dot, extension = name.partition(".")
    extensions = (extension, extension.lower(), extension.upper())
    return [spelled + dot + ending for spelled in (stem, stem.lower(), stem.upper()) for ending in extensions]


STANDARD_STREAMS = Streams()


def include(
    problem: Problem, source: Source, graders: Mapping[str, Path], *, module: str = "solution", streams: Streams = STANDARD_STREAMS
) -> None:
    """Add graders and their headers to submissions, and the code that gives them the files `streams`.

    A grader in Python imports the submission as `module`.
    """
    if not graders and not streams.links:
        return
    # The note below says which languages are left.
    source.explained.update(graders.values())
    has_files = bool(streams.links) and not streams.are_pipes
    families = {family_of(Path(name)) for name in graders} - {""} or set(GRADER_LANGUAGES)
    families &= GRADER_LANGUAGES.keys() - ({"java"} if has_files else set())
    if not families:
        raise Unconvertible("Graders must be in C, C++, Python or, if they use the standard streams, Java.")
    if has_files:
        _use_files(problem, streams, source)
    headers = {name: path for name, path in graders.items() if path.suffix in HEADERS}
    if headers and _are_in_angle_brackets(headers, source):
        problem.features.add(OWN_HEADERS)
    for family in sorted(families):
        own = {name: path for name, path in graders.items() if family_of(Path(name)) == family}
        if family in COMPILERS:
            problem.included[family] = {**own, **headers, **_stream_links(family, streams)}
        elif family == "java":
            starter = _java_starter(own, streams, source)
            problem.included[family] = {**own, **starter}
            if starter:
                # Older runners would overwrite a submission that has the starter's file name.
                problem.features.add(JAVA_STARTER)
        else:
            _warn_of_syntax_errors(own.values(), source)
            problem.included[family] = _with_launcher(own, module, streams)
    allowed = ", ".join(GRADER_LANGUAGES[family] for family in sorted(families))
    source.notes.append(f"Teams can use only {allowed}, because of the problem's {'graders' if graders else 'input and output files'}.")


def _warn_of_syntax_errors(graders: Iterable[Path], source: Source) -> None:
    """Python reads a grader only when it runs, so a trial would blame the solution."""
    for path in graders:
        try:
            with path.open("rb") as file, warnings.catch_warnings(action="ignore"):
                ast.parse(file.read(MAX_TEXT_MB << 20), feature_version=STRICT_GRAMMAR)
        except SyntaxError as error:
            cause = "is written in Python 2" if has_python_2([path]) else "does not compile as Python 3"
            text = f"The grader {{files}} {cause}, so no program in Python can pass: {{detail}}"
            detail = f"line {error.lineno}: {error.msg:.200}"
            source.warn("broken grader", text, [source.name(path)], detail=detail)
        except ValueError, RecursionError, MemoryError:
            continue


def _are_in_angle_brackets(headers: Iterable[str], source: Source) -> bool:
    """Return True if one of the jury's sources includes a header in that way. Teams will then do so too."""
    names = "|".join(map(re.escape, headers))
    pattern = rf"#\s*include\s*<(?:{names})>".encode(errors="replace")
    sources = source.files_by_ending(lambda path: family_of(path) in COMPILERS or path.suffix in HEADERS)
    return any(mentions(path, pattern) for path in sources)


def _use_files(problem: Problem, streams: Streams, source: Source) -> None:
    for name in streams.links:
        if not re.fullmatch(r"\w[\w.-]{0,99}", name, re.ASCII) or streams.input == streams.output:
            raise Unconvertible(f"Programs cannot use {name!r:.100} as their input or output file.")
    names = " and ".join(filter(None, (streams.input, streams.output)))
    source.notes.append(f"Programs can use {names} or the standard streams.")
    is_dialogue = problem.checking is not None and problem.checking.interactor is not None
    if streams.output and not is_dialogue:
        problem.features.add(OUTPUT_FILE)


def _stream_links(family: str, streams: Streams) -> Files:
    """Return the source in C or C++ that makes the files, if there are any."""
    if not streams.links:
        return {}
    macros = {"INPUT_FILE": f'"{streams.input}"', "OUTPUT_FILE": f'"{streams.output}"', "ONLY_FILES": int(streams.are_pipes)}
    defined = "".join(f"#define {name} {value}\n" for name, value in macros.items())
    files: Files = {f"assize_streams.{family}": defined + shipped("streams.c")}
    # That source makes one name for each stream, so every other spelling gets a copy of it.
    for name, descriptor in streams.links.items():
        if name not in (streams.input, streams.output):
            other = Streams(output=name) if descriptor else Streams(input=name)
            (files[f"assize_streams_{len(files)}.{family}"],) = _stream_links(family, other).values()
    return files


def _java_starter(graders: Mapping[str, Path], streams: Streams, source: Source) -> Files:
    """Return the file that starts the grader. There is none for a mere library, or if the grader has that file's name itself."""
    with_main = [name for name, path in graders.items() if mentions(path, rb"\bvoid\s+main\s*\(")]
    if not with_main or JAVA_ENTRY in graders:
        if streams.are_pipes:
            raise Unconvertible(f"A stub in Java must have a main method, and must not be called {JAVA_ENTRY}.")
        return {}
    name = next(name for name in ("grader.java", "stub.java", *with_main) if name in with_main)
    preparation = JAVA_PIPES.format(input=streams.input) if streams.are_pipes else ""
    source.mended.add(Mistake.JAVA_MAIN)
    return {JAVA_ENTRY: JAVA_STARTER_SOURCE.format(grader=_java_class(graders[name], source), preparation=preparation)}


def _java_class(path: Path, source: Source) -> str:
    """Return the full name of a grader's class: the one called like its file, or else the public one, or else the first."""
    with path.open(encoding="utf-8", errors="replace") as file:
        code = JAVA_COMMENT.sub(" ", file.read(MAX_TEXT_MB << 20))
    classes = re.findall(r"\bclass\s+(\w+)", code)
    if not classes:
        raise Unconvertible(f"{source.name(path)} has no class that could be started.")
    public = re.findall(r"\bpublic\s+(?:final\s+)?class\s+(\w+)", code)
    name = path.stem if path.stem in classes else [*public, *classes][0]
    package = re.match(r"\s*package\s+([\w.]+)", code)
    return f"{package[1]}.{name}" if package else name


def _with_launcher(graders: Mapping[str, Path], module: str, streams: Streams) -> Files:
    """Runners start `__main__.py`, so a grader of that name gets another."""
    files: Files = {"assize_grader.py" if name == "__main__.py" else name: content for name, content in graders.items()}
    grader = next((name for name in ("assize_grader.py", "grader.py", "stub.py", *files) if name in files), None)
    settings = {"included": sorted(files), "grader": grader, "module": module, "links": streams.links, "only_files": streams.are_pipes}
    return files | {"__main__.py": shipped("launcher.py"), "assize.json": json.dumps(settings)}
