"""Try a language's whole standard library, and remember the result while its files stay as they are.

A library's trial uses all of the library, and prints the path of each file that it is made of. It must
succeed, and none of those files may be empty. It gets nothing of a team's, so no team can make it fail.
"""

import contextlib
import logging
import os
import time
from dataclasses import dataclass, replace

from runners.agent.errors import LanguageBroken, OutOfRoom
from runners.agent.programs.compilation import COMPILE, Source, build, compiler_command
from runners.agent.programs.trial_program import source_name
from runners.agent.rules.languages import Language, Toolchains
from runners.agent.sandbox import Box, Cancelled, Command, Ended
from runners.agent.sandbox.memfd import Blob, holding
from runners.agent.text import printable

log = logging.getLogger(__name__)
SCRIPT_LIMITS = replace(COMPILE, cpu_ms=5 * COMPILE.cpu_ms)
"""A slow machine must not look like a broken one."""
PROGRAM_LIMITS = replace(SCRIPT_LIMITS, memory_bytes=512 << 20)

OFFERS = "offers "
"""Begins a line that names a library which not every installation has."""

Stamps = dict[str, tuple[int, int, int] | None]
"""By path: the inode, the size and the time of the last change. None for what is gone."""


@dataclass(frozen=True, slots=True)
class Survey:
    """The findings of a library's last trial."""

    stamps: Stamps
    is_whole: bool
    offers: tuple[str, ...] = ()


_surveys: dict[str, Survey] = {}
"""For all threads and jobs, by the language's whole entry in the table."""
POSTPONED_S = 3600
_postponed_until: dict[str, float] = {}


def prove_library(box: Box, toolchains: Toolchains, language: Language, cancelled: Cancelled) -> None:
    """Raise LanguageBroken if a part of the standard library is gone or damaged."""
    if not language.library and not language.library_script:
        return
    last = _surveys.get(repr(language))
    if last and last.is_whole and _stamps(list(last.stamps)) == last.stamps:
        return

    if time.monotonic() < _postponed_until.get(repr(language), 0):
        return

    began = time.time_ns()
    try:
        lines = _run_trial(box, toolchains, language, cancelled)
    except LanguageBroken:
        _surveys.setdefault(repr(language), Survey({}, is_whole=False))
        raise
    except OutOfRoom:
        if last:
            # The trial has fitted before, and the library has changed or failed since.
            raise
        # A whole library needs more than most programs, and those must still get their verdicts.
        log.warning("the library of %s cannot be tried in this little memory", language.id)
        _postponed_until[repr(language)] = time.monotonic() + POSTPONED_S
        return
    files = [line for line in lines if line.startswith("/")]
    files += [toolchains.paths[tool] for tool in language.tools]
    # A folder changes when a file comes or goes.
    stamps = _stamps([*files, *map(os.path.dirname, files)])
    found = {path: stamp for path, stamp in stamps.items() if stamp}
    empty = [path for path, (_, size, _) in found.items() if size == 0 and os.path.isfile(path)]  # noqa: PTH113
    # A file that changed during the trial may have been damaged after its turn.
    ended = time.time_ns()
    is_settled = not any(began <= changed_at <= ended for _, _, changed_at in found.values())

    offers = {line.removeprefix(OFFERS).strip() for line in lines if line.startswith(OFFERS)}
    _surveys[repr(language)] = Survey(stamps, is_settled and not empty, tuple(sorted(offers)))
    if empty:
        raise LanguageBroken(language.id, f"{empty[0]} of its library is empty")


def notice_change(language: Language) -> bool:
    """Return True if a file of the library has come, gone or changed since the last look. It is then tried anew."""
    last = _surveys.get(repr(language))
    if last is None:
        return False
    stamps = _stamps(list(last.stamps))
    if stamps == last.stamps:
        return False
    _surveys[repr(language)] = replace(last, stamps=stamps, is_whole=False)
    return True


def further_libraries(language: Language) -> tuple[str, ...] | None:
    """Return those that the last trial found, such as "numpy 2.1.0". None if there was no trial."""
    last = _surveys.get(repr(language))
    return last.offers if last else None


def _run_trial(box: Box, toolchains: Toolchains, language: Language, cancelled: Cancelled) -> list[str]:
    """Return the lines that the trial prints. A precompiled file would hide the damage, so none is used."""
    name, text = source_name(language), Blob.of((language.library or language.trial).encode())
    source = Source(name, {name: text})
    with holding(text):
        if language.library_script:
            usual = compiler_command(toolchains, language, source)
            argv = ("/bin/sh", "-ec", language.library_script, "sh", *usual.argv)
            return _output(box, replace(usual, argv=argv, limits=SCRIPT_LIMITS, keep=None), language, cancelled)
        built = build(box, toolchains, language, source, cancelled)
    if built.program is None:
        raise LanguageBroken(language.id, f"its library is damaged: {built.log[:1500]}")
    with contextlib.closing(built.program):
        return _output(box, built.program.started(toolchains, PROGRAM_LIMITS), language, cancelled)


def _output(box: Box, command: Command, language: Language, cancelled: Cancelled) -> list[str]:
    with contextlib.closing(box.run(command, cancelled)) as outcome:
        if outcome.ended is not Ended.EXITED or outcome.status != 0:
            reason = printable(outcome.stderr + outcome.stdout.read(1500), 1500) or outcome.ended
            raise LanguageBroken(language.id, f"its library is damaged: {reason}")
        return os.fsdecode(outcome.stdout.read()).splitlines()


def _stamps(paths: list[str]) -> Stamps:
    stamps: Stamps = dict.fromkeys(paths)
    for path in stamps:
        with contextlib.suppress(OSError):
            status = os.stat(path)  # noqa: PTH116 - there are thousands, and Path takes twice as long
            stamps[path] = (status.st_ino, status.st_size, status.st_ctime_ns)
    return stamps
