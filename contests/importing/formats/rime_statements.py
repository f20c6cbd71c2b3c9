"""Fill in the statements that juries of Rime write as templates for statements-manager."""

import re
import tomllib
from typing import Any

from contests.importing.formats.problem import Files
from contests.importing.formats.source import Source, mapping, sequence
from contests.importing.formats.statements import language_code, statement
from runners.agent.rules.findings import listed

SETTINGS = "problem.toml"
KEYS = frozenset({"id", "statements", "constraints"})
FOR_ITS_OWN_FILES = frozenset({"params_path", "assets_path", "sample_path", "ignore_samples"})
PLACEHOLDER = re.compile(r"\{@(\w{1,50})\.(\w{1,100})\}")
MAX_VALUE_CHARACTERS = 200
MAX_STATEMENTS = 20


def read_statements(source: Source) -> Files:
    """Return nothing unless the problem has that tool's settings."""
    settings = _settings(source)
    files: Files = {}
    if "statements" not in settings:
        return files
    source.used.add(source.file(SETTINGS))
    source.values[SETTINGS] = settings
    source.note_ignored(SETTINGS, settings.keys() - KEYS - FOR_ITS_OWN_FILES)
    constraints = mapping(settings.get("constraints", {}), f"constraints in {SETTINGS}")
    for entry in sequence(settings["statements"])[:MAX_STATEMENTS]:
        said = mapping(entry, f"statements in {SETTINGS}")
        # The path can also name a document in the cloud.
        path = source.find(said.get("path"))
        if path and path.suffix == ".md":
            text = _filled(source.statement_text(path), constraints, source)
            files |= statement(path, language_code(str(said.get("lang"))), source, text)
    return files


def _settings(source: Source) -> dict[str, Any]:
    path = source.find(SETTINGS)
    if path is None:
        return {}
    text = source.text(path)
    # A file of this name from another tool must still get its warning.
    source.used.discard(path)
    try:
        return tomllib.loads(text)
    except ValueError, RecursionError:
        return {}


def _filled(text: str, constraints: dict[str, Any], source: Source) -> str:
    unknown = []

    def replaced(found: re.Match[str]) -> str:
        kind, name = found.groups()
        if kind == "samples":
            return "{{remainingsamples}}" if name == "all" else "{{nextsample}}"
        value = str(constraints.get(name, "")) if kind == "constraints" else ""
        if value and len(value) <= MAX_VALUE_CHARACTERS:
            return value
        unknown.append(found[0])
        return found[0]

    text = PLACEHOLDER.sub(replaced, text)
    if unknown:
        wording = "The statement has no value for {detail}."
        source.warn("missing values", wording, detail=listed(unknown))
    return text
