"""Read a contest's factors for slow languages, and work out the limits that they give.

Each lane's configuration has a copy of them, so the ledger and the runners meet them as any other limit.
"""

import re
from collections.abc import Iterable, Mapping
from typing import Any

from django.core.exceptions import ValidationError

from contests.problems.statements import Statement
from judging.json_documents import read_object
from runners.agent.rules.language_table import languages
from runners.agent.rules.languages import Language
from runners.agent.rules.limits import FACTORS, MAX_TIME_MS, Allowance, read_allowance
from runners.agent.rules.validation import Reading, overlay

MAX_FACTOR = 20
TIMES = "\N{MULTIPLICATION SIGN}"
HOW = f"Write it like Python x 3, Java x 1.5, with factors from 1 to {MAX_FACTOR} and a comma between languages."
RULE = re.compile(rf"(.{{1,50}})[{TIMES}x*] *([0-9]+(?:\.[0-9]{{1,3}})?)")


def read_factors(text: str) -> dict[str, float]:
    """Read "Python x 3, Java x 2" as factors by family or language. Raises ValidationError."""
    ids = {name.lower(): one.id for one in languages() for name in (one.id, one.title, *one.names)}
    ids |= {one.family: one.family for one in languages()}
    factors = {}
    for rule in filter(str.strip, text.lower().split(",")):
        found = RULE.fullmatch(rule.strip())
        if not found or RULE.match(found[1]) or not 1 <= float(found[2]) <= MAX_FACTOR:
            raise ValidationError(HOW)
        name = ids.get(found[1].strip())
        if name is None or name in factors:
            fault = "named twice" if name else "not a language of this site"
            raise ValidationError(f"{found[1].strip()!r} is {fault}.")
        factors[name] = float(found[2])
    # Factors that change nothing must not shut other makers' runners out.
    return factors if set(factors.values()) != {1} else {}


def written(factors: Mapping[str, float]) -> str:
    """Return the text from which `read_factors` gets these."""
    titles = {one.id: one.title for one in languages()}
    return ", ".join(f"{titles.get(name) or name.title()} {TIMES} {factors[name]:g}" for name in sorted(factors))


def refuse_factors(config: str) -> None:
    if FACTORS in read_object(config):
        raise ValidationError(f"{FACTORS} comes from the contest's settings. For one problem, use overrideLimits.")


def factors_in_effect(statement: Statement, config: Mapping[str, Any]) -> dict[str, float]:
    """Return them by language, without those for which the problem has its own limit."""
    allowance = _allowance(statement, config)
    factors = {one.id: allowance.factor_of(one) for one in languages() if one.family not in statement.own_factors}
    return {language: factor for language, factor in factors.items() if factor != 1 and not statement.wants_answers}


def other_limits(statement: Statement, config: Mapping[str, Any], among: Iterable[Language]) -> dict[str, list[str]]:
    """Return the titles of the languages that do not have the general time limit, by their seconds."""
    if not statement.time_ms:
        return {}
    allowance = _allowance(statement, config)
    found: dict[str, list[str]] = {}
    for language in among:
        factor = statement.own_factors.get(language.family, allowance.factor_of(language))
        time_ms = allowance.own_limits(language).get("timeMs", min(round(statement.time_ms * factor), MAX_TIME_MS))
        if time_ms != statement.time_ms:
            found.setdefault(f"{time_ms / 1000:g}", []).append(language.title)
    return found


def _allowance(statement: Statement, config: Mapping[str, Any]) -> Allowance:
    return read_allowance(overlay({"overrideLimits": statement.override_limits}, config), Reading())
