"""Statements in HTML. Formulas that were written for MathJax become MathML."""

import re
from html import unescape

from .formulas import to_mathml
from .source import Source

BODY = r"(?:[^<]|<(?![A-Za-z/!])){1,5000}?"
FORMULA = re.compile(
    r"<!--.*?-->|<(?P<verbatim>pre|code|script|style|math)\b.*?</(?P=verbatim)>"
    rf"|<span class=.tex2jax_process.>\$(?!\$)(?P<kattis>{BODY})\$</span>|<[A-Za-z][^<>]*>"
    rf"|\\\((?P<inline>{BODY})\\\)|\\\[(?P<block>{BODY})\\\]|(?P<fence>\${{6}}|\${{2,3}})(?P<fenced>{BODY})(?P=fence)",
    re.DOTALL | re.IGNORECASE,
)
"""Comments, code and tags are matched so that they stay as they are."""


def to_html(source: Source) -> str:
    def drawn(found: re.Match[str]) -> str:
        tex = found["kattis"] or found["inline"] or found["block"] or found["fenced"]
        block = bool(found["block"]) or found["fence"] in ("$$", "$$$$$$")
        return to_mathml(unescape(tex), source, block=block) if tex else found[0]

    return FORMULA.sub(drawn, source.read(source.path))
