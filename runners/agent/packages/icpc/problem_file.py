"""Read `problem.yaml` as its author wrote it. YAML alone makes 174 of `0256` and False of `No`, and leaves `"1024"` a text."""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from runners.agent.packages.icpc.metadata import FILE
from runners.agent.rules.validation import first_names
from runners.agent.rules.yaml_documents import parse_document

JUDGING_KEYS = frozenset({"problem_format_version", "type", "validation", "validator_flags", "languages", "limits", "grading", "constants"})
"""If one of these occurs twice, nobody can tell how to judge."""
DECIMAL = re.compile(r"[0-9]{1,15}(\.[0-9]{0,15})?([eE][-+]?[0-9]{1,2})?")
LEADING_ZERO = re.compile(r"[-+]?0[0-9]+")
WORDS = frozenset({"yes", "no", "on", "off", "null"})
"""YAML reads these as True, False or None."""


@dataclass(frozen=True, slots=True)
class ProblemFile:
    """The content of a `problem.yaml`. `settings` is None if the file is empty or missing."""

    settings: Any = None
    names: Mapping[str, str] = field(default_factory=dict)
    """The title by language. A title without a language has the key ""."""

    notes: tuple[str, ...] = ()


def read_problem_file(root: Path) -> ProblemFile:
    """Read the `problem.yaml` of the package at `root`. Raises Invalid."""
    path = root / FILE
    if not path.is_file():
        return ProblemFile()
    document = parse_document(path.read_bytes(), FILE, strict_keys=JUDGING_KEYS)
    if not isinstance(document.typed, dict):
        return ProblemFile(document.typed)

    settings = dict(document.typed)
    for key, correct in (("limits", _limit), ("constants", _constant)):
        if key in settings:
            settings[key] = _corrected(settings[key], document.written[key], correct)
    notes = []
    if document.repeated_keys:
        keys = first_names([repr(key[:100]) for key in document.repeated_keys])
        notes.append(f"{FILE}: given more than once: {keys}. The last value counts, and judging does not depend on it")
    return ProblemFile(settings, _names(document.written.get("name")), tuple(notes))


def _corrected(typed: Any, written: Any, correct: Callable[[Any, str], Any]) -> Any:
    """Apply `correct` to each single value, also inside maps."""
    if isinstance(typed, Mapping) and isinstance(written, Mapping):
        return {key: _corrected(value, written.get(key), correct) for key, value in typed.items()}
    return correct(typed, written) if isinstance(written, str) else typed


def _limit(typed: Any, written: str) -> Any:
    """Read a limit as a decimal number, whether or not it has quotes or leading zeros."""
    return float(written) if DECIMAL.fullmatch(written.strip()) else typed


def _constant(typed: Any, written: str) -> Any:
    """Keep words and leading zeros. Other numbers are written anew, because no C compiler reads YAML's `1_000_000`."""
    return written if written.lower() in WORDS or LEADING_ZERO.fullmatch(written) else typed


def _names(written: Any) -> dict[str, str]:
    by_language = written if isinstance(written, Mapping) else {"": written}
    names = {}
    for language, name in by_language.items():
        if isinstance(name, str) and name.strip():
            names[str(language)] = name.strip()
    return names
