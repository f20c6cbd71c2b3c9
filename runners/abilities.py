"""A runner's abilities besides problem types: its languages, and its features."""

import json
import re
from collections.abc import Iterable
from typing import Any

from runners.agent import PRODUCT
from runners.agent.errors import Unavailable
from runners.agent.packages.features import TIME_FACTORS
from runners.agent.rules.language_table import languages
from runners.agent.rules.languages import Language


def abilities(product: str, _version: str, machine: str) -> dict[str, Any]:
    """Return the columns of a runner's languages. `machine` is JSON or empty.

    A released migration calls this with these three arguments, and writes every column that it returns.
    """
    listed = machine_document(machine).get("languages")
    words = {word.lower() for word in listed if isinstance(word, str) and word.isprintable()} if isinstance(listed, list) else set()
    is_ours = product == PRODUCT
    if not words and not (is_ours and listed == []):
        return {"languages": None, "missing_languages": None}
    meant = [language for language in _table() if language.id in words] if is_ours else _meant_by_others(words)
    names = words | _names(meant)
    return {"languages": sorted(names), "missing_languages": sorted(_names(_table()) - names)}


def features(product: str, machine: str) -> list[str] | None:
    """Return the features that a runner declares. Other makers' runners need only one. A released migration calls this too."""
    declared = machine_document(machine).get("features")
    words = declared if isinstance(declared, list) else []
    if product != PRODUCT:
        return [TIME_FACTORS] if TIME_FACTORS in words else None
    return sorted({word for word in words if isinstance(word, str) and word.isprintable()})


def machine_document(machine: str) -> dict[str, Any]:
    """Return a runner's `machine`, which is JSON or empty, as an object."""
    described = json.loads(machine) if machine else None
    return described if isinstance(described, dict) else {}


def _meant_by_others(words: set[str]) -> list[Language]:
    """Return the languages that another maker's runner takes. It may write a family, or `Python 3.12`."""
    stems = {re.split(r"[^a-z+#]", word)[0] for word in words if word not in {language.id for language in _table()}}
    families = {language.family for language in _table() if language.is_listed(stems)}
    return [language for language in _table() if language.is_listed(words | families)]


def _names(among: Iterable[Language]) -> set[str]:
    return {name for language in among for name in (language.id, *language.names)}


def _table() -> tuple[Language, ...]:
    try:
        return languages()
    except Unavailable:  # A mistake in the operator's table of languages must not lock runners out.
        return ()
