"""Know which of this machine's languages work, and in which versions."""

import contextlib
import hashlib
import logging
import time
from collections.abc import Collection
from pathlib import Path

from runners.agent.errors import LanguageBroken, OutOfRoom
from runners.agent.programs.executor import Executor
from runners.agent.programs.libraries import further_libraries, notice_change
from runners.agent.programs.tools import Tools
from runners.agent.programs.trial_program import short_version, version_line
from runners.agent.rules.language_table import languages
from runners.agent.rules.languages import LIBRARIES, LONGEST_LIBRARIES, Language, find_toolchains
from runners.agent.sandbox import Cancelled
from runners.agent.text import printable

log = logging.getLogger(__name__)
RETRY_S = 10.0
RETRY_REST = 20
"""A broken language is tried again after this many times the length of its trial, at least."""
LONGEST_REASON = 200
"""The server takes 16 kB about a machine, also if every language is broken."""


class Compilers:
    """`broken` and `versions` are by the language's id.

    Other threads read them, so they are replaced and never changed in place.
    A trial raises InfrastructureFailure or OSError if it could not tell, and Interrupted.
    """

    def __init__(self, tools: Tools) -> None:
        self.broken: dict[str, str] = {}
        self.versions: dict[str, str] = {}
        self._tools = tools
        self._retry_at: dict[str, float] = {}
        self._stamps = _stamps(tools.toolchains.paths.values())
        self._untried = _one_of_each_compiler(tools.toolchains.languages.values())
        self._unread = list(self._untried)

    def notice_changes(self, cancelled: Cancelled) -> None:
        """Take up the tools that were installed, and try those that were replaced or deleted."""
        known = self._tools.toolchains
        known.add(find_toolchains(languages()))
        stamps = _stamps(known.paths.values())
        changed = {tool for tool, path in known.paths.items() if stamps[path] != self._stamps.get(path)}
        affected = [each for each in known.languages.values() if changed.intersection(each.tools)]
        for language in _one_of_each_compiler(affected):
            self.try_language(language, cancelled)
            self._untried.append(language)
            self._unread = [*self._unread, language]
        self._stamps = stamps

    def retry_broken(self, cancelled: Cancelled) -> None:
        for language in languages():
            if language.id not in self.broken:
                continue
            if notice_change(language) or time.monotonic() >= self._retry_at[language.id]:
                self._try(language, cancelled)

    def try_next_untried(self, cancelled: Cancelled) -> bool:
        """Try one more compiler, and read its version. Return False if none was left."""
        # The trials of all libraries take minutes, and the versions need not wait for them.
        for unread in self._unread:
            self._read_version(unread, cancelled)
        if not self._untried:
            self._untried = self._with_changed_library()
        if not self._untried:
            return False
        language = self._untried[0]
        self.try_language(language, cancelled)
        if language.id not in self.broken:
            self._read_version(language, cancelled)
        self._untried.pop(0)
        return True

    def read_if_unread(self, language: Language, cancelled: Cancelled) -> None:
        """Read a compiler's version now, if it is still waiting for an idle moment."""
        for each in self._siblings(language):
            if each in self._unread:
                self._read_version(each, cancelled)

    def try_language(self, language: Language, cancelled: Cancelled) -> None:
        """Try a language. If it is broken, try the others of its compiler too."""
        self._try(language, cancelled)
        if language.id not in self.broken:
            return
        for sibling in self._siblings(language):
            if sibling.id not in self.broken:
                self._try(sibling, cancelled)

    def _with_changed_library(self) -> list[Language]:
        """A job's own trial may have seen the change first, so the declared libraries are compared too."""
        compilers = _one_of_each_compiler(self._tools.toolchains.languages.values())
        working = [language for language in compilers if language.id not in self.broken]
        return [each for each in working if notice_change(each) or _listed(each) != self.versions.get(each.id + LIBRARIES)]

    def _try(self, language: Language, cancelled: Cancelled) -> None:
        began = time.monotonic()
        try:
            Executor(self._tools, cancelled).prove(language)
        except OutOfRoom:
            # It is not broken. Each of its jobs goes to a larger runner by itself.
            log.warning("%s cannot be tried in this little memory", language.id)
            self._retry_at[language.id] = time.monotonic() + RETRY_REST * RETRY_S
            return
        except LanguageBroken as error:
            ended = time.monotonic()
            self._retry_at[language.id] = ended + max(RETRY_S, RETRY_REST * (ended - began))
            reason = " ".join(printable(error.reason, LONGEST_REASON).split())
            if language.id not in self.broken:
                log.error("%s is withdrawn until it works again: %s", language.id, reason)
            self.broken = self.broken | {language.id: reason}
            return
        if language.id in self.broken:
            log.info("%s works again", language.id)
            self.broken = {name: why for name, why in self.broken.items() if name != language.id}
            if language in self._siblings(language)[:1]:
                self._untried.append(language)  # The repair may have brought another version.

    def _read_version(self, language: Language, cancelled: Cancelled) -> None:
        line = ""
        with contextlib.suppress(OutOfRoom):
            line = version_line(self._tools.sandbox, self._tools.toolchains, language, cancelled)
        if version := short_version(language, line):
            self.versions = self.versions | {each.id: version for each in self._siblings(language)}
        if (libraries := _listed(language)) is not None:
            self.versions = self.versions | {language.id + LIBRARIES: libraries}
        self._unread = [each for each in self._unread if each != language]

    def _siblings(self, language: Language) -> list[Language]:
        installed = self._tools.toolchains.languages.values()
        return [each for each in installed if _compiler_of(each) == _compiler_of(language)]


def _listed(language: Language) -> str | None:
    """Return "numpy 2.1.0, yaml", or None if it is not known. A digest stands for those that do not fit."""
    libraries = further_libraries(language)
    if libraries is None:
        return None
    text = ", ".join(libraries)
    if len(text) <= LONGEST_LIBRARIES:
        return text
    fitting = text[: LONGEST_LIBRARIES - 20].rpartition(", ")[0]
    return f"{fitting}, others {hashlib.sha256(text.encode(errors='replace')).hexdigest()[:8]}"


def _compiler_of(language: Language) -> tuple[str, ...]:
    return (language.family, *language.tools)


def _one_of_each_compiler(among: Collection[Language]) -> list[Language]:
    """Return C++ for all of its standards, and so on."""
    first: dict[tuple[str, ...], Language] = {}
    for language in among:
        first.setdefault(_compiler_of(language), language)
    return list(first.values())


def _stamps(paths: Collection[str]) -> dict[str, int | None]:
    """Return when each tool was last changed; None for one that is gone."""
    stamps: dict[str, int | None] = dict.fromkeys(paths)
    for path in stamps:
        with contextlib.suppress(OSError):
            stamps[path] = Path(path).stat().st_ctime_ns
    return stamps
