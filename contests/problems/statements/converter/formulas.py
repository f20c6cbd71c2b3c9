"""Formulas in TeX as MathML, which browsers draw themselves."""

import re
from html import escape

from latex2mathml.converter import convert

from .source import Source

UNKNOWN_COMMAND = re.compile(r">\\[A-Za-z]+<")


def to_mathml(tex: str, source: Source, *, block: bool) -> str:
    """Return a formula as MathML. One that cannot be read stays TeX."""
    try:
        mathml = str(convert(tex, display="block" if block else "inline"))
    except Exception:  # the library can raise anything for a formula
        mathml = ""
    if mathml and not UNKNOWN_COMMAND.search(mathml):
        return mathml
    source.losses.append(f"The formula {tex.strip():.80} cannot be drawn and is shown as TeX.")
    return f"<code>{escape(tex)}</code>"
