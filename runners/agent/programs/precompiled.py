"""The part of a compiler's work that is the same for all programs: a precompiled header, loaded classes, a built library.

Each file is made in the sandbox from a source of ours. A compiler gets a sealed copy of at most one.
"""

import abc
import re
import secrets
from dataclasses import replace
from itertools import pairwise
from pathlib import PurePosixPath

from runners.agent.programs.compilation import COMPILE, Source
from runners.agent.programs.opening_headers import ALL_HEADERS, JOINED_LINES, STANDARD_HEADERS, opening_headers
from runners.agent.rules.languages import Language
from runners.agent.sandbox import Command
from runners.agent.sandbox.memfd import Blob

NAME = ".precompiled"
ASKS_FOR_FILES = re.compile(rb"__has_include|__has_embed|go:embed")
"""With these a source can look for a file, and could compile only where the precompiled one is ready."""
MAY_ASK_FOR_FILES = re.compile(rb"(?:#|%:|\?\?=){2}|dependency")
"""A macro can put such a word together with `##`. `#pragma GCC dependency` looks for a file too."""

HEADER_LISTS = (
    ALL_HEADERS,
    "iostream vector algorithm cmath",
    "iostream vector algorithm",
    "iostream cmath",
    "iostream",
    "vector algorithm",
    "algorithm",
    "vector",
)
"""Real solutions have hundreds of different lists, but most contain one of these. Those that save the most time come first."""

OPENING_BYTES = 1 << 16
HEADER_FILE_NAMES = frozenset(PurePosixPath(header).name for header in STANDARD_HEADERS)

GO_PACKAGES = "bufio bytes container/heap container/list fmt io/ioutil log math/big math/cmplx math/rand regexp sort strings"
JAVA_SAMPLE = """
import java.util.*;
public class main {
    static class Pair<T> { T first; long second; }
    public static void main(String[] arguments) throws java.io.IOException {
        List<Pair<String>> pairs = new ArrayList<>();
        pairs.sort((a, b) -> Long.compare(a.second, b.second));
        int[] counts = new int[2];
        for (Pair<String> pair : pairs) System.out.println(pair.first + " " + counts[0]++);
    }
}
"""


class Precompiler(abc.ABC):
    """How a compiler makes and uses one file. Both commands follow from the usual one, so an operator's own flags hold for them."""

    def __init__(self, sample: str, *, pays_from: int) -> None:
        self.sample = sample
        self.pays_from = pays_from
        """So many compilations save more time than making the file takes."""

    def suits(self, _source: Source) -> bool:
        """Return True if the source means the same with the file as without it."""
        return True

    @abc.abstractmethod
    def making(self, argv: tuple[str, ...]) -> tuple[str, ...]:
        """Turn the command that compiles the sample into one that leaves the file NAME."""

    @abc.abstractmethod
    def using(self, command: Command, file: Blob) -> Command:
        """Return the compiler's command with the file."""


class Headers(Precompiler):
    """Some standard headers, precompiled by GCC."""

    def __init__(self, names: list[str]) -> None:
        super().__init__("".join(f"#include <{name}>\n" for name in names), pays_from=4)
        self._names = frozenset(names)

    def suits(self, source: Source) -> bool:
        """Each compiled file must begin by including all of these itself. With one more, a wrong program could compile."""
        if any(PurePosixPath(name).name in HEADER_FILE_NAMES for name in source.files):
            return False  # The compiler could take that file for the standard header.
        compiled = [blob for name, blob in source.files.items() if name in (source.name, *source.others)]
        return all(self._suits_opening(opening_headers(blob.read(OPENING_BYTES))) for blob in compiled)

    def _suits_opening(self, headers: list[str]) -> bool:
        return self._names.issubset(headers)

    def making(self, argv: tuple[str, ...]) -> tuple[str, ...]:
        words = (NAME if before == "-o" else "c++-header" if before == "-x" else word for before, word in pairwise(argv))
        return (argv[0], "-c", "-x", "c++-header", *words)

    def using(self, command: Command, file: Blob) -> Command:
        # The source's own lines for these headers then add nothing, because of the headers' include guards.
        name = _secret_name()
        return replace(command, argv=(*command.argv, "-include", name), data={f"{name}.gch": file})


class AllHeadersFirst(Headers):
    """The same file as for `bits/stdc++.h` among other headers, but GCC takes it in place of the source's first line.

    That header has no include guard, so reading it a second time would add a tenth to the compilation.
    """

    def __init__(self) -> None:
        super().__init__([ALL_HEADERS])

    def suits(self, source: Source) -> bool:
        """Here the file has a known name among the system's headers, so the source must have no way to ask for it."""
        return super().suits(source) and not _mentions(source, MAY_ASK_FOR_FILES)

    def _suits_opening(self, headers: list[str]) -> bool:
        return headers[:1] == [ALL_HEADERS]

    def using(self, command: Command, file: Blob) -> Command:
        name = _secret_name()
        data = {f"{name}/{ALL_HEADERS}.gch": file}
        return replace(command, argv=(*command.argv, "-isystem", name), folders=(f"{name}/bits",), data=data)


class ClassArchive(Precompiler):
    """The classes of javac itself, parsed and verified, from Java 13 on. Kotlin's compiler gains little by such an archive."""

    def making(self, argv: tuple[str, ...]) -> tuple[str, ...]:
        # Java 25 can also link the classes, which saves another third. Older ones refuse that flag.
        script = f'"$@" -J-XX:AOTCacheOutput={NAME} || "$@" -J-XX:ArchiveClassesAtExit={NAME}'
        return ("/bin/sh", "-c", script, "sh", *argv, "-J-Xlog:disable")

    def using(self, command: Command, file: Blob) -> Command:
        return replace(command, argv=(*command.argv, f"-J-XX:SharedArchiveFile={NAME}", "-J-Xlog:disable"), data={NAME: file})


class BuildCache(Precompiler):
    """Go's cache with the usual packages of its library. Go writes to its cache, so each compilation unpacks its own."""

    def making(self, argv: tuple[str, ...]) -> tuple[str, ...]:
        return ("/bin/sh", "-c", f'"$@" && tar -cf {NAME} .cache/go-build', "sh", *argv)

    def using(self, command: Command, file: Blob) -> Command:
        argv = ("/bin/sh", "-c", f'tar -xmof {NAME} && exec "$@"', "sh", *command.argv)
        return replace(command, argv=argv, data={NAME: file})


GO_SAMPLE = "package main\n" + "".join(f'import _ "{name}"\n' for name in GO_PACKAGES.split()) + "func main() {}\n"
PRECOMPILERS: dict[str, list[Precompiler]] = {
    "g++": [AllHeadersFirst(), *(Headers(names.split()) for names in HEADER_LISTS)],
    "javac": [ClassArchive(JAVA_SAMPLE, pays_from=8)],
    "go": [BuildCache(GO_SAMPLE, pays_from=2)],
}


def precompilers_for(language: Language, source: Source) -> list[Precompiler]:
    """Return the precompilers whose files the source can use, the best first."""
    if source.limits.cpu_ms < COMPILE.cpu_ms:
        return []  # Under a short limit, the time saved could decide the verdict.
    if any(name.startswith(".") for name in source.files):
        return []
    # The compiler may have a version in its name, as `g++-14`.
    compiler = PurePosixPath(language.compile[0]).name.partition("-")[0]
    if compiler not in PRECOMPILERS or _mentions(source, ASKS_FOR_FILES):
        return []
    return [precompiler for precompiler in PRECOMPILERS[compiler] if precompiler.suits(source)]


def _secret_name() -> str:
    """Return a name that no source can know, so that it cannot include the file or have the assembler read it."""
    return f"{NAME}-{secrets.token_hex(8)}"


def _mentions(source: Source, pattern: re.Pattern[bytes]) -> bool:
    """Return True if any file has this pattern, also across lines that a backslash joins."""
    texts = (blob.read().replace(b"\r\n", b"\n") for blob in source.files.values())
    return any(pattern.search(JOINED_LINES.sub(b"", text)) for text in texts)
