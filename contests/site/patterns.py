"""Render a small template once with blanks, and then only fill them in. A scoreboard's page has two thousand cells."""

import html
import re
from collections.abc import Mapping
from functools import cache
from typing import Any

from django.template.loader import render_to_string
from django.utils.safestring import SafeData, SafeString

OPENING, CLOSING = "\N{START OF TEXT}", "\N{END OF TEXT}"
"""They stand around a blank. Braces would not do: a translation can have its own."""
TO_FORMAT = str.maketrans({"{": "{{", "}": "}}", OPENING: "{", CLOSING: "}"})


def filled(template: str, language: str | None, values: Mapping[str, object]) -> SafeString:
    """Render a template that only prints its values or asks whether they are empty. A number that can be 0 must be given as text.

    `language` is the active one, or None for a template without words. Values are escaped unless they are marked as safe.
    """
    given = {name: _escaped(value) for name, value in values.items() if value}
    return SafeString(_pattern(template, language, tuple(given)).format_map(given))


def _escaped(value: object) -> object:
    return value if isinstance(value, SafeData) else html.escape(str(value))


@cache
def _pattern(template: str, _language: str | None, names: tuple[str, ...]) -> str:
    rendered = compact(template, {name: f"{OPENING}{name}{CLOSING}" for name in names}).strip()
    return rendered.translate(TO_FORMAT)


def compact(template: str, context: Mapping[str, Any]) -> str:
    """Render without indentation, which would be sent for every team to every reader."""
    return re.sub(r"\n[ \n]*", "\n", render_to_string(template, context))
