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

WITH_DOLLARS = re.compile(rf"{FORMULA.pattern}|(?<!\\)\$(?P<dollar>(?:[^<$]|<(?![A-Za-z/!])){{1,1000}})\$(?![0-9])", FORMULA.flags)
DOLLARS_DECLARED = re.compile(r"""inlineMath.{0,100}?["']\$["']|left["']?\s*:\s*["']\$["']""", re.DOTALL)
"""How a page asks MathJax or KaTeX for formulas between single dollar signs."""
SIGN_OF_TEX = re.compile(r"\\[A-Za-z]{2}|[\w}][_^][\w{]")
SERVERS_DIRECTIVE = re.compile(r"<%@\s*page\b[^<>]{0,200}%>")
"""It tells a Java server the page's encoding, and a browser would show it as text."""


def to_html(source: Source) -> str:
    def drawn(found: re.Match[str]) -> str:
        tex = found["kattis"] or found["inline"] or found["block"] or found["fenced"] or found.groupdict().get("dollar")
        block = bool(found["block"]) or found["fence"] in ("$$", "$$$$$$")
        return to_mathml(unescape(tex), source, block=block) if tex else found[0]

    text = SERVERS_DIRECTIVE.sub("", source.read(source.path))
    pattern = WITH_DOLLARS if _has_dollar_formulas(text) else FORMULA
    return pattern.sub(drawn, text)


def _has_dollar_formulas(text: str) -> bool:
    """Return True if a single dollar sign begins a formula here. Otherwise it is money."""
    if DOLLARS_DECLARED.search(text):
        return True
    return any(SIGN_OF_TEX.search(found["dollar"] or "") for found in WITH_DOLLARS.finditer(text))
