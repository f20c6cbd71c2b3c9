"""A runner's abilities besides problem types: its languages, and the generation and features of our own runner."""

import json
import re
from collections.abc import Iterable
from typing import Any

from runners.agent import PRODUCT
from runners.agent.errors import Unavailable
from runners.agent.packages.features import LANGUAGES_1, TIME_FACTORS, features_of_generation
from runners.agent.rules.language_table import languages
from runners.agent.rules.languages import Language


def abilities(product: str, version: str, machine: str) -> dict[str, Any]:
    """Return the columns of a runner that follow from its registration. `machine` is JSON or empty."""
    listed = machine_document(machine).get("languages")
    words = {word.lower() for word in listed if isinstance(word, str) and word.isprintable()} if isinstance(listed, list) else set()
    generation = _generation(version, words) if product == PRODUCT else None
    if not words and not (generation and listed == []):
        return {"generation": generation, "languages": None, "missing_languages": None}
    names = words | _names(_meant(words, generation))
    return {"generation": generation, "languages": sorted(names), "missing_languages": sorted(_names(_table()) - names)}


def features(generation: int | None, machine: str) -> list[str] | None:
    """Return the features that our runner declares, or else those of its generation. Other makers' runners need only one."""
    declared = machine_document(machine).get("features")
    if generation is None:
        return [TIME_FACTORS] if isinstance(declared, list) and TIME_FACTORS in declared else None
    if not isinstance(declared, list):
        return sorted(features_of_generation(generation))
    return sorted({word for word in declared if isinstance(word, str) and word.isprintable()})


def machine_document(machine: str) -> dict[str, Any]:
    """Return a runner's `machine`, which is JSON or empty, as an object."""
    described = json.loads(machine) if machine else None
    return described if isinstance(described, dict) else {}


def _generation(version: str, words: set[str]) -> int | None:
    """Return the generation of our runner: 3 for 0.3.0.

    The first two both say 0.1.0. The second is known by a language that the first lacks (`cpp23` wherever g++ is installed), or
    later by asking for packages in advance.
    """
    if version == "0.1.0":
        return 1 if words <= LANGUAGES_1 else 2
    numbered = re.match(r"0\.([0-9]{1,3})\.", version)
    return int(numbered[1]) if numbered else None


def _meant(words: set[str], generation: int | None) -> list[Language]:
    """Return the languages that a runner takes under all their names. Other makers may write a family, or `Python 3.12`."""
    if generation is None:
        stems = {re.split(r"[^a-z+#]", word)[0] for word in words if word not in {language.id for language in _table()}}
        families = {language.family for language in _table() if language.is_listed(stems)}
        return [language for language in _table() if language.is_listed(words | families)]
    return [language for language in _table() if language.id in words and generation > 1]


def _names(among: Iterable[Language]) -> set[str]:
    return {name for language in among for name in (language.id, *language.names)}


def _table() -> tuple[Language, ...]:
    try:
        return languages()
    except Unavailable:  # A mistake in the operator's table of languages must not lock runners out.
        return ()
