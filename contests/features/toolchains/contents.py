"""Learn from the names of an archive's files which languages and libraries it has."""

import re
from dataclasses import dataclass
from pathlib import PurePosixPath
from typing import IO

from contests.features.toolchains.errors import ToolchainUnusable
from runners.agent.packages.zip_reader import BadArchive
from runners.agent.rules.language_table import known_language, languages
from runners.agent.rules.language_versions import leading_language
from runners.agent.rules.languages import Language
from runners.agent.toolchains.archive import entries, top_of

# The names of libraries are those that the trials in runners/agent/languages.yaml print.
MODULE = re.compile(r"lib/[^/]+/site-packages/(?!pip\b|pkg_resources\b|setuptools\b|wheel\b)([A-Za-z]\w*)(/__init__\.py|\.py|\.[^/]*so)")
RELEASE = re.compile(r"lib/[^/]+/site-packages/(\w+)-([^/-]+)\.dist-info/METADATA")
HEADERS = ("atcoder/all", "boost/version.hpp", "gmp.h")


@dataclass(frozen=True, slots=True)
class Contents:
    """`paths` are those below the folder that has `bin`."""

    paths: frozenset[str]
    unpacked_bytes: int

    def lacking_tools(self, language: Language) -> list[str]:
        tools = (f"bin/{PurePosixPath(tool).name}" for tool in language.tools)
        return [tool for tool in tools if tool not in self.paths]

    def languages(self, chosen: str) -> list[Language]:
        """Return the chosen language, and others of its compiler, as GCC has C and C++. Raises ToolchainUnusable."""
        first = known_language(chosen)
        if lacking := self.lacking_tools(first):
            raise ToolchainUnusable(f"It has no {' and no '.join(lacking)}, which {first.title} needs.")
        alike = (each for each in leading_languages() if first.compiler_title and each.compiler_title == first.compiler_title)
        return [first, *(each for each in alike if each != first and not self.lacking_tools(each))]

    def libraries(self, language: Language) -> list[str]:
        """Return what it has beside the language's own library, such as "numpy 2.5.4"."""
        if language.family in {"c", "cpp"}:
            return [header for header in HEADERS if f"include/{header}" in self.paths]
        if language.family != "python":
            return []
        modules = {found[1] for found in map(MODULE.fullmatch, self.paths) if found}
        records = filter(None, map(RELEASE.fullmatch, self.paths))
        releases = {found[1].lower(): found[2] for found in records}
        return sorted(f"{name} {releases.get(name.lower(), '')}".strip() for name in modules)


def leading_languages() -> list[Language]:
    return [language for language in languages() if leading_language(language.id) == language.id]


def read_contents(archive: IO[bytes]) -> Contents:
    """Read the whole archive. Raises ToolchainUnusable if a runner would refuse it."""
    try:
        sizes = {entry.path: entry.member.size for entry in entries(archive)}
    except BadArchive as error:
        raise ToolchainUnusable(f"The archive cannot be used: {error}.") from error
    top = top_of(sizes)
    return Contents(frozenset(str(path.relative_to(top)) for path in sizes if path.is_relative_to(top)), sum(sizes.values()))
