"""`problem.yaml` of an ICPC package, in each of the versions that are read. Pure."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

from runners.agent.packages.icpc.grading import general_grading
from runners.agent.packages.icpc.words import words
from runners.agent.rules.validation import Reading

FILE = "problem.yaml"


class Version(StrEnum):
    """`problem_format_version`."""

    LEGACY = "legacy"
    """Also what is meant when none is said."""

    LEGACY_ICPC = "legacy-icpc"
    """A subset of it."""

    DRAFT = "2023-07-draft"
    """Names that older tools write."""

    NEW = "2025-09"

    @property
    def is_new(self) -> bool:
        return self in {Version.DRAFT, Version.NEW}


OTHER_NAMES = {"2023-07": Version.DRAFT, "2025-09-draft": Version.NEW, "draft": Version.NEW}
DESCRIPTIVE = frozenset({"problem_format_version", "name", "uuid", "source", "license", "rights_owner", "limits", "keywords"})
LEGACY_KEYS = DESCRIPTIVE | {"type", "author", "source_url", "validation", "validator_flags", "grading"}
NEW_KEYS = DESCRIPTIVE | {"type", "version", "credits", "embargo_until", "languages", "allow_file_writing", "constants"}
STILL_READ = frozenset({"validation", "validator_flags"})
"""Keys of the legacy format that say how to judge. Drafts of the new one had them for a while."""

At = Callable[[object], str]
"""From a top-level key to its file and line."""

KNOWN_TYPES = frozenset({"pass-fail", "scoring", "multi-pass", "interactive", "submit-answer"})


@dataclass(frozen=True, slots=True)
class Metadata:
    """The members of `problem.yaml` that judging needs."""

    version: Version
    interactive: bool
    multi_pass: bool
    custom: bool
    """True if it asks for the package's own output validators. In 2025-09 they are used whenever they exist."""

    flags: tuple[str, ...]
    """Arguments of every output validator, before a test's own."""

    languages: tuple[str, ...]
    """Allowed; empty means all."""

    limits: Mapping[str, Any]
    """As it stands there, to be read as limits."""

    states_validation: bool = False
    """True if the author has chosen `default` or `custom`."""

    answers: bool = False
    """True if participants send answers instead of a program."""

    scoring: bool = False
    by_validator: bool = False
    """True if its validators give points."""

    grading: Mapping[str, Any] = field(default_factory=dict)
    """Its own grading settings, which win over those of the folders."""


def read_metadata(document: Any, reading: Reading, at: At = lambda key: FILE) -> Metadata:
    """Read the parsed document, None when there is no such file. Faults and notes go to `reading`, with the line that `at` returns."""
    top = document if isinstance(document, Mapping) else {}
    if not isinstance(document, Mapping) and document is not None:
        reading.fault(FILE, "must be a map")
    version = _version(top.get("problem_format_version", "legacy"), reading, at)
    _note_keys(top, version, reading, at)
    types = _types(top.get("type", "pass-fail"), version, reading, at)
    validation = words(top.get("validation", "default"), f"{FILE}: validation", reading)
    _check_validation(validation, reading, at)
    return Metadata(
        version=version,
        interactive="interactive" in types or "interactive" in validation,
        multi_pass="multi-pass" in types or "multi-pass" in validation,
        custom=validation[:1] == ["custom"] or bool({"interactive", "multi-pass"} & types),
        flags=tuple(words(top.get("validator_flags", ""), f"{FILE}: validator_flags", reading)),
        languages=_languages(top.get("languages", "all"), reading, at) if version.is_new else (),
        limits=_map(top.get("limits"), f"{FILE}: limits", reading),
        states_validation="validation" in top,
        answers="submit-answer" in types,
        scoring="scoring" in types,
        by_validator="score" in validation,
        grading=_grading(top, reading) if "scoring" in types else {},
    )


def _version(said: Any, reading: Reading, at: At) -> Version:
    name = str(said)
    if name in OTHER_NAMES:
        return OTHER_NAMES[name]
    try:
        return Version(name)
    except ValueError:
        reading.fault(at("problem_format_version"), f"problem_format_version {name[:50]!r} is not read: {', '.join(Version)} are")
        return Version.NEW if name[:2] == "20" else Version.LEGACY


def _note_keys(top: Mapping[str, Any], version: Version, reading: Reading, at: At) -> None:
    """Note what the format does not know or misses. Nobody needs it to judge."""
    for key in top:
        if version.is_new and key in STILL_READ:
            reading.note(at(key), f"{key} is of the legacy format, but understood")
        elif key not in (NEW_KEYS if version.is_new else LEGACY_KEYS):
            reading.note_key(at(key), key)
    for key in ("name", "uuid") if version.is_new else ():
        if not top.get(key):
            reading.note(FILE, f"{key!r} is missing")


def _types(said: Any, version: Version, reading: Reading, at: At) -> set[str]:
    listed = said.split() if isinstance(said, str) else said
    if not isinstance(listed, list) or not listed or not all(isinstance(item, str) for item in listed):
        reading.fault(at("type"), "type must be a word or a list of words")
        return set()
    types = set(listed)
    for unknown in sorted(types - KNOWN_TYPES):
        reading.fault(at("type"), f"unknown type {unknown[:50]!r}")
    if "submit-answer" in types and types & {"interactive", "multi-pass"}:
        reading.fault(at("type"), "submit-answer excludes interactive and multi-pass: there is no program to run")
    if not version.is_new and types - {"pass-fail", "scoring"} & KNOWN_TYPES:
        reading.note(at("type"), f"type {' '.join(sorted(types - {'pass-fail', 'scoring'}))} is of a newer format, but understood")
    return types


def _check_validation(validation: list[str], reading: Reading, at: At) -> None:
    if not validation:
        return
    first, *rest = validation
    known = {"score", "interactive", "multi-pass"}
    if first not in {"default", "custom"} or not set(rest) <= known or (first == "default" and rest):
        words_said = " ".join(validation)[:100]
        reading.fault(at("validation"), f"validation {words_said!r} is neither 'default' nor 'custom' with interactive or multi-pass")


def _grading(top: Mapping[str, Any], reading: Reading) -> Mapping[str, Any]:
    return general_grading(_map(top.get("grading"), f"{FILE}: grading", reading), f"{FILE}: grading", reading)


def _languages(said: Any, reading: Reading, at: At) -> tuple[str, ...]:
    if said == "all":
        return ()
    listed = [said] if isinstance(said, str) else said
    if not isinstance(listed, list) or not listed or not all(isinstance(item, str) for item in listed):
        reading.fault(at("languages"), "languages must be 'all' or a list of language codes")
        return ()
    return tuple(listed)


def _map(value: Any, where: str, reading: Reading) -> Mapping[str, Any]:
    if isinstance(value, Mapping) or value is None:
        return value or {}
    reading.fault(where, "must be a map")
    return {}
