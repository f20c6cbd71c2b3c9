"""Write into an ICPC package the limits that only its statement or `.memlimit` names.

Many juries type those into their judge's pages.
"""

from contextlib import suppress
from pathlib import Path

import yaml

from contests.importing.formats.documents import ALLOWED_ERROR, MAX_CONTEST_PAGES, MAX_PAGES, visible_text
from contests.importing.formats.plain import warnings_of_decimals, warnings_without_checker
from contests.importing.formats.stated_limits import StatedLimits
from contests.problems.statements.sources import texts_in
from contests.problems.titles import title_in
from runners.agent.errors import Invalid
from runners.agent.packages import icpc
from runners.agent.packages.formats import type_of
from runners.agent.packages.icpc.domjudge import INI
from runners.agent.packages.icpc.limits import TIMELIMIT
from runners.agent.packages.icpc.metadata import FILE
from runners.agent.packages.icpc.package import Package, default_flags, read_package
from runners.agent.packages.icpc.problem_file import ProblemFile, read_problem_file
from runners.agent.rules.findings import warning

NO_SETTINGS = "It has the default memory limit. To have its own, add a problem.yaml with limits: {memory: {detail}}."


def add_stated_limits(root: Path) -> list[str]:
    """Return notes on each limit or tolerance that the statement names and the package lacks."""
    # The refusal of a faulty package comes when it is checked.
    with suppress(Invalid):
        if type_of(root) == icpc.TYPE:
            return _add_stated_limits(root)
    return []


def _add_stated_limits(root: Path) -> list[str]:
    written = read_problem_file(root)
    package = read_package(root)
    lacks_time = package.limits.time_ms is None
    lacks_memory = "memory" not in ((written.settings or {}).get("limits") or {})
    has_settings = (root / FILE).exists() or (root / INI).exists()
    statements = [root / text.name for text in texts_in(root)]
    text = visible_text(statements, max_pages=MAX_CONTEST_PAGES)
    stated = StatedLimits(root, text, [title_in(root)])

    seconds = stated.seconds() if lacks_time else None
    if seconds:
        _replace(root / TIMELIMIT, f"{seconds:.3f}\n")

    on_time = len(stated.notes)
    megabytes = stated.megabytes() if lacks_memory else None
    # Without settings the reader guesses how to call a checker, and a new file would end that.
    if megabytes and (has_settings or not package.validators):
        _set_memory(root, written, int(megabytes))
    elif megabytes:
        stated.notes[on_time] = warning("unused memory limit", NO_SETTINGS, detail=f"{megabytes:g}")
    return stated.notes + _on_exact_answers(package, statements, has_settings=has_settings)


def _on_exact_answers(package: Package, statements: list[Path], *, has_settings: bool) -> list[str]:
    """Warn if the statement allows outputs that the package rejects."""
    if package.validators:
        return []
    answers = _exact_answers(package)
    if not has_settings:
        # Nothing says how the jury compared, so the rules of a plain folder apply.
        text = visible_text(statements, max_pages=MAX_PAGES)
        return warnings_without_checker(text, answers, package.root)
    if not ALLOWED_ERROR.search(visible_text(statements, max_pages=MAX_CONTEST_PAGES)):
        return []
    # A whole contest's PDF may allow it for another problem, so only long decimals count.
    return warnings_of_decimals(answers, package.root, allows_error=False)


def _exact_answers(package: Package) -> list[Path]:
    """Return the answers of the tests that have no tolerance."""
    exact = [case for case in package.cases if not default_flags(case).floats]
    return [case.answer for case in exact if case.answer]


def _set_memory(root: Path, written: ProblemFile, megabytes: int) -> None:
    settings = dict(written.settings or {})
    settings["limits"] = {**(settings.get("limits") or {}), "memory": megabytes}
    if written.names:
        settings["name"] = written.names.get("") or dict(written.names)
    _replace(root / FILE, yaml.safe_dump(settings, sort_keys=False, allow_unicode=True))


def _replace(path: Path, text: str) -> None:
    """Write a new file. The old one can be a hard link to the dropped one, which must stay."""
    path.unlink(missing_ok=True)
    path.write_text(text, encoding="utf-8")
