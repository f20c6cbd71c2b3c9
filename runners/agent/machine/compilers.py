"""Know which of this machine's installations work, and in which versions."""

import logging
import threading
import time
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from runners.agent.errors import InfrastructureFailure, LanguageBroken, OutOfRoom
from runners.agent.programs.executor import Executor
from runners.agent.programs.identify import identify_all, one_of_each_version
from runners.agent.programs.libraries import Stamps, notice_change, stamps_of
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import Unusable, by_compiler, in_toolchain, search
from runners.agent.rules.installations import Installation, Installations
from runners.agent.rules.language_table import languages
from runners.agent.rules.language_versions import leading_language
from runners.agent.rules.languages import Language
from runners.agent.sandbox import Cancelled
from runners.agent.text import printable

log = logging.getLogger(__name__)
RETRY_S = 10.0
RETRY_REST = 20
"""A broken language is tried again after this many times the length of its trial, at least."""
FURTHER_RETRY_S = 600.0
"""The pause for an installation that has never worked. It may not be meant for judging."""
LONGEST_REASON = 200
"""The server takes 16 kB about a machine, also if every language is broken."""


@dataclass(eq=False, slots=True)
class Known:
    """The results of trying one installation."""

    found: Installation
    present: Installation
    """With its version, and only the languages which that has."""

    stamps: Stamps | None = None
    """Of its tools, when their version was read. None while that is due."""

    fault: str = ""
    """Why it cannot be used, by what reading its version has shown."""

    broken: Mapping[str, str] = field(default_factory=dict)
    """Why its trials have failed, by the language's id."""

    retry_at: float = 0.0
    is_tried: bool = False
    is_changed: bool = False
    has_worked: bool = False

    @property
    def leader(self) -> Language:
        return self.present.languages[0]

    @property
    def is_expected(self) -> bool:
        """True if the operator relies on it, and so must hear of its failure."""
        return self.found.is_usual or self.has_worked

    @property
    def faults(self) -> dict[str, str]:
        """Why each of its languages is withdrawn."""
        unusable = {language.id: self.fault for language in self.present.languages if self.fault}
        return unusable | dict(self.broken)


class Compilers:
    """Keeps the runner's `installations` up to date. Safe for several threads.

    A trial raises InfrastructureFailure or OSError if it could not tell, and Interrupted.
    """

    def __init__(self, tools: Tools) -> None:
        self.broken: dict[str, str] = {}
        """Why a language's default installation is withdrawn, by the language's id."""

        self._tools = tools
        self._changing = threading.RLock()
        self._known = {one: Known(one, one) for one in tools.installations.offered}
        self._refused: dict[str, tuple[str, str]] = {}

    def add_toolchain(
        self,
        key: str,
        folder: Path,
        language_ids: Collection[str],
        *,
        environ: Mapping[str, str],
        flags: Mapping[str, Sequence[str]],
        cancelled: Cancelled,
        was_tried: bool = False,
    ) -> dict[str, str]:
        """Offer the compilers of an unpacked toolchain. Return why each that is not offered failed, by leading language.

        `folder` is shown at /opt/toolchains/KEY, and has the tools in `bin`. `flags` are by leading language.
        With `was_tried`, only the versions are read now, and the trial waits for an idle moment.
        """
        wanted = set(map(leading_language, language_ids))
        faults = dict.fromkeys(wanted, "this runner does not know the language")
        for group in by_compiler(languages()):
            leader = group[0].id
            if leader not in wanted:
                continue
            try:
                one = in_toolchain(key, folder, group, environ=environ, flags=flags.get(leader, ()))
            except Unusable as why:
                faults[leader] = str(why)
                continue
            known = Known(one, one)
            self._read([known], cancelled)
            if not known.fault and not was_tried:
                self._try(known, known.leader, cancelled)
                known.is_tried = True
            if known.faults:
                faults[leader] = next(iter(known.faults.values()))
                continue
            del faults[leader]
            with self._changing:
                others = {each: old for each, old in self._known.items() if (each.key, each.leader) != (key, leader)}
                self._known = others | {one: known}
                self._publish()
        return faults

    def remove_toolchain(self, key: str) -> None:
        """Give it to no further job. A job that has begun with it still needs its folder."""
        with self._changing:
            self._known = {one: known for one, known in self._known.items() if one.key != key}
            self._publish()

    def toolchain_faults(self, key: str) -> dict[str, str]:
        """Return why each compiler of an added toolchain has stopped working, by leading language."""
        failing = [known for known in self._known.values() if known.found.key == key and known.faults]
        return {known.found.leader: next(iter(known.faults.values())) for known in failing}

    def unusable(self) -> dict[str, str]:
        """Return why each tool of the machine is not offered, by its path."""
        refused = {path: why for path, (_, why) in self._refused.items()}
        failing = [known for known in self._known.values() if known.faults]
        return refused | {known.found.place: next(iter(known.faults.values())) for known in failing}

    def read_versions(self, cancelled: Cancelled) -> None:
        """Read the version of each compiler that is new, or was replaced. That is quick if there is none."""
        with self._changing:
            due = [known for known in self._known.values() if known.stamps != _stamps(known.found)]
            if due:
                self._read(due, cancelled)
                self._publish()

    def notice_changes(self, cancelled: Cancelled) -> None:
        """Take up the tools that were installed, and try those that were replaced or deleted."""
        found = search(languages())
        replaced = {one.leader for one in found.installations if one.is_usual}
        with self._changing:
            # A deleted compiler stays if it was the usual one, so that the operator hears of it.
            kept = {one: known for one, known in self._known.items() if one.key or (one.is_usual and one.leader not in replaced)}
            now = {one: self._known.get(one) or Known(one, one, is_changed=True) for one in found.installations}
            self._known, self._refused = now | kept, found.refused
            self.read_versions(cancelled)
            self._publish()
        for known in self._known.values():
            if known.is_changed and not known.fault:
                self._try_with_siblings(known, known.leader, cancelled)
            known.is_changed = False

    def retry_broken(self, cancelled: Cancelled) -> None:
        for known in self._known.values():
            if not known.faults:
                continue
            if not notice_change(known.found, known.leader) and time.monotonic() < known.retry_at:
                continue
            for language in known.present.languages:
                if language.id in known.broken:
                    self._try(known, language, cancelled)
            if not known.broken:
                # The repair may have brought another version.
                self._read([known], cancelled)
                self._publish()

    def try_next_untried(self, cancelled: Cancelled) -> bool:
        """Try one more of the offered compilers, and read its version again. Return False if none was left."""
        offered = (self._known.get(one) for one in self._tools.installations.offered)
        working = [known for known in offered if known and not known.faults]
        untried = (known for known in working if not known.is_tried)
        changed = (known for known in working if notice_change(known.found, known.leader))
        known = next(untried, None) or next(changed, None)
        if known is None:
            return False
        # The tool may only be a script that starts the real compiler, and then only its library shows a change.
        has_changed, known.is_tried = known.is_tried, False
        self._try_with_siblings(known, known.leader, cancelled)
        if has_changed and not known.faults:
            self._read([known], cancelled)
            self._publish()
        known.is_tried = True
        return True

    def is_broken(self, installation: Installation, language: Language, cancelled: Cancelled) -> bool:
        """Try a language in this installation, and withdraw it if it fails."""
        known = self._known.get(installation)
        if known is None:
            return True  # It was removed while a job used it.
        self._try_with_siblings(known, language, cancelled)
        return language.id in known.faults

    def _try_with_siblings(self, known: Known, language: Language, cancelled: Cancelled) -> None:
        """Try a language. If it is broken, try the others of its compiler too."""
        self._try(known, language, cancelled)
        if language.id not in known.broken:
            return
        for sibling in known.present.languages:
            if sibling.id not in known.broken:
                self._try(known, sibling, cancelled)

    def _try(self, known: Known, language: Language, cancelled: Cancelled) -> None:
        began = time.monotonic()
        name = f"{language.id} of {known.found.place}"
        try:
            Executor(replace(self._tools, installations=Installations((known.present,))), cancelled).prove(language)
        except OutOfRoom:
            # It is not broken. Each of its jobs goes to a larger runner by itself.
            log.warning("%s cannot be tried in this little memory", name)
            known.retry_at = time.monotonic() + RETRY_REST * RETRY_S
            return
        except InfrastructureFailure as error:
            if isinstance(error, LanguageBroken):
                reason = _short(error.reason)
            else:
                # Its folder may be gone. If the sandbox itself is at fault, this raises too.
                self._read([known], cancelled)
                if not known.fault:
                    raise
                reason = known.fault
            _rest(known, RETRY_REST * (time.monotonic() - began))
            if language.id not in known.broken:
                level = logging.ERROR if known.is_expected else logging.INFO
                log.log(level, "%s is withdrawn until it works again: %s", name, reason)
            known.broken = {**known.broken, language.id: reason}
        else:
            if language.id in known.broken:
                log.info("%s works again", name)
            known.broken = {other: why for other, why in known.broken.items() if other != language.id}
            known.has_worked = True
        self._publish()

    def _read(self, due: Sequence[Known], cancelled: Cancelled) -> None:
        stamps = [_stamps(known.found) for known in due]
        identified = identify_all(self._tools.sandbox, [known.found for known in due], cancelled)
        for known, stamp, (present, fault) in zip(due, stamps, identified, strict=True):
            if known.stamps not in (None, stamp):
                known.is_changed, known.is_tried = True, False
            # A compiler that no longer answers keeps its languages, so that they are reported as broken.
            if present.compiler or not known.present.compiler:
                known.present = present
            known.stamps, known.fault = stamp, _short(fault)
            if fault:
                _rest(known, 0)

    def _publish(self) -> None:
        """Let jobs use what works. A failing installation is kept only as a default, so that the server hears why it is withdrawn."""
        with self._changing:
            read = [known for known in self._known.values() if known.stamps is not None]
            offered = one_of_each_version(known.present for known in read if known.present.is_usual or not known.faults)
            leaders = {one.leader for one in offered}
            lost = [known.present for known in read if known.has_worked and known.found.leader not in leaders]
            offered += one_of_each_version(lost)
            defaults = Installations(offered)
            faults_of = {known.present: known.faults for known in read}
            faults = {name: faults_of[defaults.of(language)].get(name) for name, language in defaults.languages.items()}
            self.broken = {name: why for name, why in faults.items() if why}
            self._tools.installations.offered = offered


def _rest(known: Known, seconds: float) -> None:
    known.retry_at = time.monotonic() + max(seconds, RETRY_S if known.is_expected else FURTHER_RETRY_S)


def _short(reason: str) -> str:
    return " ".join(printable(reason, LONGEST_REASON).split())


def _stamps(installation: Installation) -> Stamps:
    return stamps_of([installation.outside(path) for path in installation.paths.values()])
