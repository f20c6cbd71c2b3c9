"""Compile with what this machine has kept: whole programs, and precompiled files.

Neither can change a verdict. Only successes are kept, and what fails with a precompiled file is compiled again without it.
"""

import contextlib
import functools
import hashlib
import re
from collections import Counter
from dataclasses import dataclass, field, replace
from pathlib import Path

from runners.agent import VERSION
from runners.agent.errors import InfrastructureFailure, OutOfRoom
from runners.agent.machine_size import usable_memory
from runners.agent.programs.cache import Cache
from runners.agent.programs.compilation import Built, Source, build, compiler_command, run_compiler
from runners.agent.programs.disk import is_full
from runners.agent.programs.manifest import Damaged
from runners.agent.programs.precompiled import NAME, Precompiler, precompilers_for
from runners.agent.programs.sealed_files import SealedFiles
from runners.agent.rules.installations import Installation, Installations
from runners.agent.rules.languages import NEWER_GCC, Language, Recipe
from runners.agent.sandbox import Box, Cancelled, room
from runners.agent.sandbox.memfd import Blob, holding

INSTALLED = (
    "/etc/ld.so.cache",
    "/usr/include",
    "/usr/local/include",
    "/usr/local/lib",
    "/var/lib/dpkg/status",
    "/var/lib/rpm/rpmdb.sqlite",
    "/var/lib/pacman/local",
    "/lib/apk/db/installed",
)
"""One of these changes when a library is installed or updated."""

EDITED_BY_HAND = ("/usr/local/include", "/usr/local/lib/*.a", NEWER_GCC)

CLOCK_MACROS = re.compile(rb"__(?:TIME|DATE|TIMESTAMP)__")

IN_MEMORY = SealedFiles(capacity=min(384 << 20, usable_memory() // 8))
"""Copying a precompiled header takes a fifth as long as compiling with it. All those of one C++ standard fit in 384 MiB."""
room.CACHES.append(IN_MEMORY.empty)

Missed = Counter[tuple[Installation, str, Precompiler]]
"""About how many submissions lacked each precompiled file, by the installation, the language's id and the file's precompiler."""


class NotCompiled(InfrastructureFailure):
    """The compiler has refused a program of the jury's."""


@dataclass(frozen=True, slots=True)
class Compiler:
    """The compilers of this machine. Safe for several threads."""

    box: Box
    installations: Installations
    cache: Cache
    missed: Missed = field(default_factory=Counter)

    def build_once(self, language: Language, source: Source, cancelled: Cancelled, *, anew: bool = False) -> Built:
        """Compile a submission, unless the very same was compiled before. The caller closes the program."""
        if language.keep is None or any(CLOCK_MACROS.search(blob.read()) for blob in source.files.values()):
            return self._build_submission(language, source, cancelled)
        programs = self.cache.programs
        files = [(name, hashlib.sha256(blob.read()).digest()) for name, blob in source.files.items()]
        key = self._key(language, source.name, source.others, source.limits, source.flags, files)
        if not anew and (kept := programs.get(key, language)):
            return kept
        built = self._build_submission(language, source, cancelled)
        if built.program:
            programs.put(key, built.program, built.log)
        return built

    def _build_submission(self, language: Language, source: Source, cancelled: Cancelled) -> Built:
        """Compile, and note if the best file for it is not ready. The jury's programs are too few to make a file for."""
        for best in precompilers_for(language, source)[:1]:
            if file := self._precompiled(language, best):
                file.close()
            else:
                self.missed[self.installations.of(language), language.id, best] += 1
        return self.build(language, source, cancelled)

    def build(self, language: Language, source: Source, cancelled: Cancelled) -> Built:
        """Compile, with the best precompiled file that is ready. Never waits for one. The caller closes the program."""
        for precompiler in precompilers_for(language, source):
            file = self._precompiled(language, precompiler)
            if file is None:
                continue
            with holding(file), contextlib.suppress(OutOfRoom):
                command = precompiler.using(compiler_command(self.installations, language, source), file)
                # What passes well within its limits would also pass without the file.
                limits = replace(command.limits, cpu_ms=command.limits.cpu_ms // 4, memory_bytes=command.limits.memory_bytes * 3 // 4)
                built = run_compiler(self.box, replace(command, limits=limits), language, source, cancelled)
                if built.program:
                    return built
            # This is the compilation's repeat.
            return replace(build(self.box, self.installations, language, source, cancelled), is_doubtful=False)
        return build(self.box, self.installations, language, source, cancelled)

    def entry_of(self, recipe: Recipe) -> str:
        """Return the name of a jury's program in the cache. Raises InfrastructureFailure."""
        for tool in recipe.language.tools:
            if tool not in self.installations.of(recipe.language).paths:
                raise InfrastructureFailure(f"{recipe.name}: this runner has no {tool}")
        files = {}
        for name, path in sorted(recipe.files.items()):
            with path.open("rb") as file:
                files[name] = hashlib.file_digest(file, "sha256").digest()
        return f"program-{self._key(recipe.language, recipe.sources, files)}"

    def build_recipe(self, recipe: Recipe, cancelled: Cancelled, target: Path) -> None:
        """Compile a jury's program into an empty folder. Raises InfrastructureFailure."""
        blobs = {name: Blob.of_file(path) for name, path in recipe.files.items()}
        with holding(*blobs.values()):
            source = Source(next(iter(recipe.sources), ""), blobs, recipe.sources[1:])
            built = self.build(recipe.language, source, cancelled)
            # Packages outlive the default standard, and C++ 20 refuses some older code.
            if (
                built.program is None
                and recipe.language.id == "cpp"
                and recipe.is_of_package
                and (older := self.installations.languages.get("cpp17"))
            ):
                built = replace(build(self.box, self.installations, older, source, cancelled), log=built.log)
        if built.program is None:
            raise NotCompiled(f"{recipe.name} does not compile", quote=f": {built.log[:1500]}")
        built.program.save(target)
        built.program.close()

    def precompile(self, language: Language, precompiler: Precompiler, cancelled: Cancelled) -> None:
        """Have a precompiled file in the cache. Raises InfrastructureFailure, Interrupted, OSError."""
        with self.cache.entry(self._entry(language, precompiler), lambda folder: self._make(language, precompiler, folder, cancelled)):
            self.missed.pop((self.installations.of(language), language.id, precompiler), None)

    def _make(self, language: Language, precompiler: Precompiler, folder: Path, cancelled: Cancelled) -> None:
        name, sample = f"main{language.extensions[0]}", Blob.of(precompiler.sample.encode())
        with holding(sample):
            source = Source(name, {name: sample})
            usual = compiler_command(self.installations, language, source)
            command = replace(usual, argv=precompiler.making(usual.argv), keep=NAME)
            built = run_compiler(self.box, command, replace(language, keep=NAME, jar=False), source, cancelled)
        if built.program is None:
            raise InfrastructureFailure(built.log[:500])
        with contextlib.closing(built.program), (folder / NAME).open("wb") as file:
            if built.program.files[NAME].size > self.cache.capacity // 4:
                raise InfrastructureFailure("it would take more than a quarter of the cache")
            if is_full(folder, after=built.program.files[NAME].size):
                raise InfrastructureFailure("it would fill the disk")
            file.writelines(built.program.files[NAME].pieces())

    def _precompiled(self, language: Language, precompiler: Precompiler) -> Blob | None:
        """Return the file, or None if it is missing or damaged. The caller closes it."""
        try:
            return IN_MEMORY.open(self.cache.peek(self._entry(language, precompiler)) / NAME)
        except (Damaged, OSError):
            return None

    def _entry(self, language: Language, precompiler: Precompiler) -> str:
        # The tool can be a script that stays the same when the compiler behind it is patched.
        version = self.installations.of(language).compiler
        return f"precompiled-{self._key(language, precompiler.sample, version)}"

    def _key(self, language: Language, *inputs: object) -> str:
        """Return a digest of the inputs, and of all else that the compiler's result follows from."""
        installation = self.installations.of(language)
        tools = map(installation.outside, installation.paths.values())
        installed = [_stamp(Path(path)) for path in (*tools, *INSTALLED)]
        edited = _stamp_below((*language.sees, *EDITED_BY_HAND))
        return hashlib.sha256(repr((VERSION, self.box.isolated, installed, edited, installation, language, inputs)).encode()).hexdigest()


@functools.cache
def _stamp_below(patterns: tuple[str, ...]) -> str:
    """Return a digest of all files in these places. They can be thousands, so a process looks only once."""
    places = [place for pattern in patterns for place in Path("/").glob(pattern.lstrip("/"))]
    files = sorted(path for place in places for path in (place, *place.rglob("*")))
    return hashlib.sha256(repr([_stamp(path) for path in files]).encode()).hexdigest()


def _stamp(path: Path) -> tuple[str, int, int] | None:
    try:
        status = path.stat()
    except OSError:
        return None
    return str(path.resolve()), status.st_size, status.st_mtime_ns
