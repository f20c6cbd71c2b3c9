"""From sources to programs: compiled in the same box as everything else, under limits of their own."""

import contextlib
import io
import itertools
import json
import re
import zipfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path, PurePosixPath
from typing import Self

from runners.agent.packages.zip_reader import BadArchive, open_archive
from runners.agent.programs.class_files import main_rank
from runners.agent.rules.details import LOG_CHARACTERS
from runners.agent.rules.hidden_code import OwnCode
from runners.agent.rules.installations import Installation, Installations
from runners.agent.rules.judgement import RunLimits
from runners.agent.rules.languages import SCRIPT, SEARCHED, Language, memory_sizes
from runners.agent.sandbox import Box, Cancelled, Command, Ended, Limits, Outcome
from runners.agent.sandbox.artefacts import BadArtefact
from runners.agent.sandbox.memfd import Blob, holding
from runners.agent.sandbox.room import require_own
from runners.agent.sandbox.run import HOME
from runners.agent.text import printable

COMPILE = Limits(cpu_ms=60_000, memory_bytes=2 << 30, output_bytes=512 << 20)
PROGRAM_BYTES = 256 << 20
ENVIRON = {
    "PATH": SEARCHED,
    "LC_ALL": "C.UTF-8",
    "HOME": HOME,
    # These would follow the machine's cores, and threads count against a program's limits.
    "GOMAXPROCS": "2",
    "OPENBLAS_NUM_THREADS": "1",
    # This would be half of the processor's cache. With more, PyPy runs out of heap while garbage is left.
    "PYPY_GC_NURSERY": "1MB",
}
"""Of compilers, submissions and the jury's programs alike."""

JAR = "main.jar"
MANIFEST = "META-INF/MANIFEST.MF"
NO_MAIN = "no class has a main method"
RUN = "run"
IMPORT = re.compile(r"""(?m)^(?:import\b.{0,200}?|(?:const|let|var) .{0,200}?require\()["']\./([\w./-]+)|^(?:from|import) (\w+)""")

STOPPED = {
    Ended.CPU: "the compiler took too long",
    Ended.IDLE: "the compiler took too long",
    Ended.MEMORY: "the compiler used too much memory",
    Ended.OUTPUT: "the compiler wrote too much",
}


@dataclass(frozen=True, slots=True, kw_only=True)
class ProgramCommand(Command):
    """A command with the settings of its language."""

    language: Language

    @classmethod
    def of(cls, installation: Installation, language: Language, argv: tuple[str, ...], limits: Limits) -> Self:
        """Return the command, with its runtime's own memory on top of the limit."""
        return cls(
            argv,
            replace(limits, memory_bytes=limits.memory_bytes + language.memory_bytes),
            environ=environ(installation, language, limits.memory_bytes),
            sees=language.sees,
            mounts=installation.mounts,
            out_of_memory=language.out_of_memory,
            language=language,
        )


@dataclass(frozen=True, slots=True)
class Program:
    """Something that can be started. Whoever made it closes it."""

    language: Language
    files: Mapping[str, Blob]
    entry: str
    """The file of `files` that is started."""

    main: str = ""
    """The class to start, or the source's name without its extension."""

    installation: Installation | None = None
    """Set if it was not built with the installation that its job uses for the language."""

    def started(self, installations: Installations, limits: Limits, *arguments: str) -> ProgramCommand:
        """Return the command that runs it."""
        sizes = memory_sizes(limits.memory_bytes)
        installation = self.installation or installations.of(self.language)
        argv = installation.command(self.language.run, program=self.entry, main=self.main, **sizes)
        command = ProgramCommand.of(installation, self.language, (*argv, *arguments), limits)
        return replace(command, files=self.files)

    def below(self, folder: str) -> Self:
        """Return the same program in a folder of its working directory, apart from other files."""
        return replace(self, files={f"{folder}/{name}": blob for name, blob in self.files.items()}, entry=f"{folder}/{self.entry}")

    def close(self) -> None:
        for blob in self.files.values():
            blob.close()

    def save(self, folder: Path) -> None:
        """Write it to an empty folder, for `load`."""
        for number, (name, blob) in enumerate(self.files.items()):
            (folder / str(number)).write_bytes(blob.read())
            (folder / f"{number}.name").write_text(name)
        (folder / "program.json").write_text(json.dumps({"entry": self.entry, "main": self.main, "files": len(self.files)}))

    @classmethod
    def load(cls, folder: Path, language: Language) -> Self:
        said = json.loads((folder / "program.json").read_text())
        files = {(folder / f"{n}.name").read_text(): Blob.of_file(folder / str(n)) for n in range(said["files"])}
        return cls(language, files, said["entry"], said["main"])


@dataclass(frozen=True, slots=True)
class Built:
    """The end of a compilation: a program, or none and a log that says why."""

    program: Program | None
    log: str

    own_code: OwnCode | None = None
    whole_log: str = ""
    """Both are set if hidden code surrounds the source. `log` then has only what its author may read."""

    is_doubtful: bool = False
    """True if the compiler failed in a way that something outside it could have caused."""


@dataclass(frozen=True, slots=True)
class Source:
    """Files to compile. `name` is the one to start from; all blobs stay the caller's to close."""

    name: str
    files: Mapping[str, Blob]
    others: tuple[str, ...] = ()
    """Compiled together with it."""

    asked: RunLimits | None = None
    """A package's limits for its compiler. The time holds as it is; the memory only if it is more than usual."""

    flags: tuple[str, ...] = ()
    """For the compiler, beside those of the table."""

    @property
    def limits(self) -> Limits:
        asked = self.asked or RunLimits(0, 0)
        return replace(COMPILE, cpu_ms=asked.time_ms or COMPILE.cpu_ms, memory_bytes=max(COMPILE.memory_bytes, asked.memory_bytes))


def environ(installation: Installation, language: Language, memory: int) -> dict[str, str]:
    """Return the environment of a command of this language that may use so many bytes."""
    whole = ENVIRON | {name: value.format(**memory_sizes(memory)) for name, value in language.environ.items()}
    whole |= installation.environ
    return whole | {"PATH": ":".join((*installation.searched, whole["PATH"]))}


def build(box: Box, installations: Installations, language: Language, source: Source, cancelled: Cancelled) -> Built:
    """Compile. The program's blobs are the caller's to close."""
    if language == SCRIPT:
        return _build_by_script(box, installations.of(SCRIPT), source, cancelled)
    compile_one = _check_script_or_module if language.keep is None and language.takes("a.mjs") else _compile
    for name in _imported(language, source):
        checked = compile_one(box, installations, language, replace(source, name=name), cancelled)
        if checked.program is None:
            return checked
        checked.program.close()
    return compile_one(box, installations, language, source, cancelled)


def _check_script_or_module(box: Box, installations: Installations, language: Language, source: Source, cancelled: Cancelled) -> Built:
    """Check JavaScript. Node.js passes any `.js` file that looks like a module, so it must pass under a clearer ending too."""
    built = _compile(box, installations, language, source, cancelled)
    if built.program is None or not source.name.endswith(".js"):
        return built
    with contextlib.ExitStack() as unless_passed:
        unless_passed.callback(built.program.close)
        for ending in (".cjs", ".mjs"):
            name = source.name.removesuffix(".js") + ending
            renamed = replace(source, name=name, files={name: source.files[source.name]})
            checked = _compile(box, installations, language, renamed, cancelled)
            if checked.program:
                checked.program.close()
                unless_passed.pop_all()
                return built
    return replace(checked, log=checked.log.replace(name, source.name))


def _imported(language: Language, source: Source) -> list[str]:
    """Return the sources that a script imports at its top level. An interpreter's syntax check does not follow imports."""
    if language.keep is not None or len(source.files) == 1 or source.name not in source.files:
        return []
    modules = {found[1] or found[2] for found in IMPORT.finditer(source.files[source.name].read().decode(errors="replace"))}
    return [name for name in source.files if language.takes(name) and modules & {name, name.rpartition(".")[0]}]


def _compile(box: Box, installations: Installations, language: Language, source: Source, cancelled: Cancelled) -> Built:
    """Compile. If the compiler refuses, try further flags: so they never change a program that passes without them."""
    built = run_compiler(box, compiler_command(installations, language, source), language, source, cancelled)
    if built.program or built.log.startswith(tuple(STOPPED.values())):
        return built
    for flags in _further_attempts(installations.of(language), language, source):
        other = replace(source, flags=(*source.flags, *flags))
        again = run_compiler(box, compiler_command(installations, language, other), language, source, cancelled)
        if again.program:
            return again
        # That was the compilation's repeat too.
        built = replace(built, is_doubtful=False)
    return built


def _further_attempts(installation: Installation, language: Language, source: Source) -> Iterator[tuple[str, ...]]:
    """Yield the flags of each: first those for old programs, and then with those for new programs added."""
    text = b"\n".join(blob.read() for blob in source.files.values())

    def matching(by_pattern: Mapping[str, tuple[str, ...]]) -> list[tuple[str, ...]]:
        return [flags for pattern, flags in by_pattern.items() if re.search(pattern.encode(), text)]

    flags = tuple(itertools.chain(*matching(language.lenient)))
    if flags:
        yield flags
    standard = installation.newest_standard
    for more in matching(language.newest):
        if standard or "{newest}" not in "".join(more):
            flags += tuple(flag.replace("{newest}", standard) for flag in more)
            yield flags


def compiler_command(installations: Installations, language: Language, source: Source) -> Command:
    """Return the table's command for these sources."""
    words = _with_all(language.compile, source) if language.compiles_all else language.compile
    installation = installations.of(language)
    flags = (*installation.flags, *source.flags)
    if flags and "{source}" in words:
        # A flag such as --edition=2024 replaces the table's, because rustc refuses a second one.
        replaced = tuple(flag.partition("=")[0] + "=" for flag in flags if flag.startswith("--"))
        words = tuple(word for word in words if not word.startswith(replaced))
        at = words.index("{source}")
        words = (*words[:at], *flags, *words[at:])
    argv = installation.command(words, source=f"./{source.name}")
    return Command(
        argv,
        source.limits,
        files=source.files,
        environ=environ(installation, language, source.limits.memory_bytes),
        sees=language.sees,
        mounts=installation.mounts,
        keep=language.keep,
        keep_bytes=PROGRAM_BYTES,
    )


def run_compiler(box: Box, command: Command, language: Language, source: Source, cancelled: Cancelled) -> Built:
    """Run a compiler's command and take the program that it leaves."""
    try:
        outcome = box.run(command, cancelled)
    except BadArtefact as refused:
        return Built(None, f"The compiler left no program that can be taken: {refused}.")
    with holding(outcome.stdout):
        log = _log(outcome)
        if outcome.ended is not Ended.EXITED or outcome.status != 0:
            return Built(None, log, is_doubtful=outcome.is_doubtful)
        return _built(language, source, outcome.kept, log)


def _with_all(words: tuple[str, ...], source: Source) -> tuple[str, ...]:
    """A compiler's command with the further sources right behind the first: libraries must follow them all."""
    at = words.index("{source}") + 1
    # Braces in a name are not placeholders.
    others = tuple(f"./{name}".replace("{", "{{").replace("}", "}}") for name in source.others)
    return (*words[:at], *others, *words[at:])


def _build_by_script(box: Box, installation: Installation, source: Source, cancelled: Cancelled) -> Built:
    """A program that brings its own `build`, which leaves a `run`; or only a `run`."""
    if not source.name:
        return Built(Program(SCRIPT, {name: Blob.of(blob.read()) for name, blob in source.files.items()}, RUN), "")
    copies = {f"{SCRIPT.keep}/{name}": blob for name, blob in source.files.items()}
    argv = ("/bin/sh", "-c", f"cd {SCRIPT.keep} && ./{source.name}")
    command = replace(ProgramCommand.of(installation, SCRIPT, argv, COMPILE), copies=copies, keep=SCRIPT.keep, keep_bytes=PROGRAM_BYTES)
    try:
        outcome = box.run(command, cancelled)
    except BadArtefact as refused:
        return Built(None, f"The build script left something that cannot be taken: {refused}.")
    with holding(outcome.stdout):
        log = _log(outcome)
    kept = {name.removeprefix(f"{SCRIPT.keep}/"): blob for name, blob in outcome.kept.items()}
    program = Program(SCRIPT, kept, RUN)
    if RUN in kept:
        return Built(program, log)
    program.close()
    return Built(None, log or "its build script left no `run`")


def _log(outcome: Outcome) -> str:
    said = printable(outcome.stderr + outcome.stdout.read(LOG_CHARACTERS), LOG_CHARACTERS)
    return f"{STOPPED[outcome.ended]}\n{said}" if outcome.ended in STOPPED else said


def _built(language: Language, source: Source, kept: Mapping[str, Blob], log: str) -> Built:
    stem = PurePosixPath(source.name).stem
    if language.keep is None:
        files = {name: Blob.of(blob.read()) for name, blob in source.files.items()}
        return Built(Program(language, files, f"./{source.name}", stem), log)
    if not language.jar:
        program = Program(language, kept, language.keep, stem)
        if "-jar {program}" in " ".join(language.run) and program.entry.endswith(".jar"):
            return _with_main_class(program, log)
        return Built(program, log)
    with holding(*kept.values()):
        classes = {name.removeprefix(f"{language.keep}/"): blob.read() for name, blob in kept.items()}
    main = main_class(classes, stem)
    if main is None:
        return Built(None, f"{log}\n{NO_MAIN}".strip())
    return Built(Program(language, {JAR: Blob.of(jar(classes))}, JAR, main), log)


def _with_main_class(program: Program, log: str) -> Built:
    """Name the class to start in a jar. Kotlin's compiler does so only if it finds exactly one `main`."""
    with contextlib.closing(program):
        packed = io.BytesIO(program.files[program.entry].read())
    try:
        with open_archive(packed) as archive:
            size = sum(entry.file_size for entry in archive.entries)
            if size > PROGRAM_BYTES:
                return Built(None, STOPPED[Ended.OUTPUT])
            # The files, and a new jar of them.
            require_own(2 * size)
            files = {entry.filename: archive.read(entry, limit=size) for entry in archive.entries}
    except BadArchive:
        return Built(None, "The compiler left a damaged jar.", is_doubtful=True)
    if b"Main-Class:" not in files.get(MANIFEST, b""):
        # The functions of a-b.kt are in the class A_bKt, and those of 1.kt in _1Kt.
        stem = re.sub(r"\W|^(?=\d)", "_", program.main[:1].upper() + program.main[1:])
        classes = {name: code for name, code in files.items() if name.endswith(".class")}
        main = main_class(classes, f"{stem}Kt", stem, program.main)
        if main is None:
            return Built(None, f"{log}\n{NO_MAIN}".strip())
        files[MANIFEST] = f"Main-Class: {main}\n".encode() + files.get(MANIFEST, b"")
        packed = io.BytesIO(jar(files))
    return Built(replace(program, files={program.entry: Blob.of(packed.getvalue())}), log)


def main_class(classes: Mapping[str, bytes], *stems: str) -> str | None:
    """The class to start: the one called like the source, else `Main`, else the first that has a main method."""
    ranks = {name.removesuffix(".class"): main_rank(code) for name, code in sorted(classes.items())}
    able = [name for name, rank in ranks.items() if rank]
    for wanted in (*stems, "Main"):
        if wanted in able:
            return wanted  # A namesake in a package must not replace the problem's grader.
        for name in able:
            if PurePosixPath(name).name == wanted:
                return name.replace("/", ".")
    return max(able, key=ranks.__getitem__).replace("/", ".") if able else None


def jar(classes: Mapping[str, bytes]) -> bytes:
    """One file instead of many, so that a start costs the same for any number of classes."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_STORED) as archive:
        for name, code in sorted(classes.items()):
            archive.writestr(zipfile.ZipInfo(name), code)
    return buffer.getvalue()
