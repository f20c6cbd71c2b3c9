"""PURE: the languages that an assignment takes.

The server reads no configuration and no document about a program: they belong to the problem's type. The one exception is
here, for the types whose meaning is published: an assignment that lists its languages refuses others at once, before
anybody waits for a verdict. What the list lets through is still the runner's to refuse.
"""

import json
from typing import Any

from runners.agent.errors import Unavailable
from runners.agent.packages import icpc, standard_io
from runners.agent.rules.language_table import find_language

TYPES = frozenset({standard_io.TYPE, icpc.TYPE})


def refused_language(problem_type: str, config: str, props: str) -> tuple[str, list[str]] | None:
    """Return the language of a submission and those that are taken instead; None if nothing says that it is not.

    `config` and `props` are JSON or empty. A list may name languages or families of them, such as `cpp`.
    """
    listed, language = _member(config, "languages"), _member(props, "language")
    understood = problem_type in TYPES and isinstance(listed, list) and all(isinstance(word, str) for word in listed)
    if not understood or not listed or not isinstance(language, str) or not language:
        return None
    try:
        known = find_language(language)
    except Unavailable:  # The operator's own table of languages is wrong. No submission may be lost by that.
        return None
    taken = known.is_listed(listed) if known else language in listed
    return None if taken else (language, listed)


def _member(document: str, name: str) -> Any:
    """Return a member of a JSON object; None without one."""
    said = json.loads(document) if document else None
    return said.get(name) if isinstance(said, dict) else None
