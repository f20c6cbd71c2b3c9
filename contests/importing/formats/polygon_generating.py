"""Plan how a runner makes the inputs and answers that Polygon's standard package lacks. Nothing is run here."""

import codecs
import re
import shlex
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from xml.etree.ElementTree import Element

from contests.importing.formats.graders import Streams
from contests.importing.formats.problem import Files, Test
from contests.importing.formats.programs import family_of
from contests.importing.formats.recipes import FALLBACKS, MAX_COMMAND_CHARACTERS, places_in
from contests.importing.formats.source import MAX_TEXT_MB, Source, Unconvertible
from runners.agent.packages.icpc.generating_plan import FOLDER, PLAN_NAME, Plan, PlannedProgram, PlannedTest
from runners.agent.rules.language_table import find_language, language_of

USE_FULL_PACKAGE = "Download the full package (Linux) from Polygon."
LANGUAGES = {"pypy3": "pypy3", "++11": "cpp11", "++14": "cpp14", "++17": "cpp17", "++20": "cpp20", "++23": "cpp23"}
"""By a part of a source's `type`."""

OLD_COMPILERS = {"cpp.g++": "cpp11", "cpp.g++0x": "cpp11", "cpp.ms": "cpp11", "cpp.ms2017": "cpp17"}
"""By the whole `type`, which names no standard. C++11 is the oldest that runners have."""

PYTHON_2 = frozenset({"python.2", "python.pypy2"})
STATEMENT_TEMPLATES = frozenset({".tex", ".sty", ".ftl"})
TARGET = re.compile(r"\{[0-9,\s-]*\}|[0-9]+|\$")
"""The end of a line in Polygon's script: `> 3`, `> $`, or `> {4-10}` for a generator that writes files."""

ONLINE_JUDGE = b"#ifndef ONLINE_JUDGE\n#define ONLINE_JUDGE 1\n#endif\n#line 1\n"
"""Without this macro, many solutions read a file on their author's computer."""

WINDOWS_FORMAT = re.compile(rb"(%[-+0-9]{0,5})I64(?=[diuxX])")
"""Linux takes `%I64d` for a number of 32 bits, padded to 64 places, and gives no error."""


@dataclass(frozen=True, slots=True)
class IncompleteTest:
    """A test that has a placeholder for its input, its answer or both."""

    number: int
    element: Element
    test: Test
    lacks_input: bool
    lacks_answer: bool


class Planner:
    """Collects the programs that the incomplete tests need. Raises Unconvertible if one is missing or cannot run here."""

    def __init__(self, root: Element, source: Source, incomplete: list[IncompleteTest], streams: Streams, graders: list[Path]) -> None:
        self._root = root
        self._source = source
        self._incomplete = incomplete
        self._streams = streams
        self._graders = graders
        self._files: Files = {}
        self._executables = {_stem(element.get("path", "")): element for element in root.iterfind("files/executables/executable/source")}

    def files(self, package: Files) -> Files:
        """Return the files of `generators/`. `package` has the tests, under the names that the writer gave them."""
        names = places_in(package)
        tests = [_planned(incomplete, names) for incomplete in self._incomplete]
        generators = sorted({test.command[0] for test in tests if test.command})
        needs_answers = any(test.answers for test in tests)
        interactor = self._root.find("assets/interactor/source") if needs_answers else None
        plan = Plan(
            tests=tests,
            generators={name: self._generator(name) for name in generators},
            validators=self._validators() if generators else [],
            solution=self._solution() if needs_answers else None,
            interactor=None if interactor is None else self._program(interactor, "interactor"),
            resources=self._resources(),
            input_file=self._streams.input,
            output_file=self._streams.output,
            tidies_inputs=self._root.find("properties/property[@name='tests-wellformed'][@value='true']") is not None,
        )
        inputs = sum(incomplete.lacks_input for incomplete in self._incomplete)
        answers = sum(incomplete.lacks_answer for incomplete in self._incomplete)
        self._source.notes.append(f"The package lacks {inputs} of the inputs and {answers} of the answers. A runner generates them once.")
        return {**self._files, PLAN_NAME: plan.as_json()}

    def _generator(self, name: str) -> PlannedProgram:
        element = self._executables.get(name, self._executables.get(_stem(name)))
        if element is None:
            raise Unconvertible(f"The tests need the generator {name:.100}, which problem.xml does not list. {USE_FULL_PACKAGE}")
        return self._program(element, "generator")

    def _validators(self) -> list[PlannedProgram]:
        """A validator is only a precaution, so one that cannot run is left out."""
        validators = []
        for element in [*self._root.iterfind("assets/validators/validator/source"), *self._root.iterfind("assets/validator/source")]:
            if _languages(element) and self._source.find(element.get("path")):
                validators.append(self._program(element, "validator"))
            else:
                name = element.get("path", "")
                text = "The validator {files} cannot run here, so it does not check the generated"
                self._source.warn("unused validator", f"{text} inputs.", [name])
        return validators

    def _solution(self) -> PlannedProgram:
        """Return the main solution, or else another correct one that can run here."""
        main = self._root.find("assets/solutions/solution[@tag='main']/source")
        if main is None:
            raise Unconvertible(f"Answers are missing, and there is no main solution to compute them. {USE_FULL_PACKAGE}")
        correct = [main, *self._root.iterfind("assets/solutions/solution[@tag='accepted']/source")]
        chosen = next(filter(_languages, correct), main)
        if chosen is not main:
            self._source.notes.append(f"The main solution cannot run here, so {chosen.get('path', ''):.200} computes the answers.")
        family = family_of(Path(chosen.get("path", "")))
        own = [path for path in self._graders if family_of(path) in {family, ""}]
        if family == "python" and any(map(family_of, own)):
            raise Unconvertible(f"A solution in Python with a grader cannot compute the answers here. {USE_FULL_PACKAGE}")
        return self._program(chosen, "solution", own)

    def _resources(self) -> list[str]:
        paths = [self._source.find(element.get("path")) for element in self._root.iterfind("files/resources/file")]
        # Some packages have testlib.h without listing it.
        paths.append(self._source.find("files/testlib.h"))
        wanted = [path for path in filter(None, paths) if path.suffix not in STATEMENT_TEMPLATES]
        return sorted({self._add("resources", path) for path in wanted if path not in self._graders})

    def _program(self, element: Element, role: str, graders: list[Path] | None = None) -> PlannedProgram:
        path = self._source.file(element.get("path"), USE_FULL_PACKAGE)
        languages = _languages(element)
        if not languages:
            kind = element.get("type", "")
            raise Unconvertible(f"The {role} {path.name} is in a language that runners lack ({kind:.50}). {USE_FULL_PACKAGE}")
        source = self._add(role, self._for_linux(path, role))
        return PlannedProgram(source, languages, [self._add("graders", grader) for grader in graders or []])

    def _for_linux(self, path: Path, role: str) -> Path:
        """Return a source in C or C++ that means here what it means to Polygon's compilers on Windows."""
        if family_of(path) not in {"c", "cpp"}:
            return path
        if path.stat().st_size > MAX_TEXT_MB << 20:
            raise Unconvertible(f"{self._source.name(path)} is larger than {MAX_TEXT_MB} MB.")
        original = path.read_bytes()
        text = WINDOWS_FORMAT.sub(rb"\1ll", original)
        if text != original:
            self._source.notes.append(f"{self._source.name(path)} has %I64d, which works only on Windows. Generating uses %lld instead.")
        if b"ONLINE_JUDGE" in text:
            text = ONLINE_JUDGE + text.removeprefix(codecs.BOM_UTF8)
        self._source.used.add(path)
        changed = self._source.scratch / role / path.name
        changed.parent.mkdir(exist_ok=True)
        changed.write_bytes(text)
        return changed

    def _add(self, folder: str, path: Path) -> str:
        """Put a file into the package, and return its name there."""
        self._files[f"{folder}/{path.name}"] = path
        return f"{FOLDER}/{folder}/{path.name}"


def _planned(incomplete: IncompleteTest, names: dict[Path | str, list[str]]) -> PlannedTest:
    test = incomplete.test
    assert test.input is not None
    assert test.answer is not None
    command, from_file = _command(incomplete) if incomplete.lacks_input else ([], "")
    return PlannedTest(
        number=incomplete.number,
        group=incomplete.element.get("group", ""),
        inputs=names[test.input],
        answers=names[test.answer] if incomplete.lacks_answer else [],
        command=command,
        from_file=from_file,
    )


def _command(incomplete: IncompleteTest) -> tuple[list[str], str]:
    """Return the generator's name with its arguments, and the file that it writes, if any."""
    line = incomplete.element.get("cmd", "")
    from_file = incomplete.element.get("from-file", "")
    before, arrow, target = line.rpartition(" >")
    if arrow and TARGET.fullmatch(target.strip()):
        line = before
        if "{" in target and not from_file:
            from_file = str(incomplete.number)
    if len(line) > MAX_COMMAND_CHARACTERS:
        raise Unconvertible(f"The command of test {incomplete.number} has more than {MAX_COMMAND_CHARACTERS} characters.")
    try:
        words = shlex.split(line)
    except ValueError:  # a quotation mark without its partner
        words = line.split()
    if not words:
        raise Unconvertible(f"Test {incomplete.number} has no generator. {USE_FULL_PACKAGE}")
    return words, from_file


def _languages(element: Element) -> list[str]:
    """Return the languages to try for a source. Empty if the table of languages has none for it."""
    kind = element.get("type", "")
    if kind in PYTHON_2:
        # An operator can add it to the table. Python 3 would run some programs, with other results.
        return ["python2"] if find_language("python2") else []
    language = language_of(PurePosixPath(element.get("path", "")).name)
    if language is None:
        return []
    names = [stated_language(kind), *FALLBACKS.get(language.family, []), language.id]
    return list(dict.fromkeys(filter(None, names)))


def stated_language(kind: str) -> str | None:
    """Return the language that a source's `type` asks for. None leaves it to the file's extension."""
    return next((name for part, name in LANGUAGES.items() if part in kind), OLD_COMPILERS.get(kind))


def _stem(name: str) -> str:
    return PurePosixPath(name.replace("\\", "/")).stem
