"""Statements in Markdown, with tables, footnotes, formulas and places for samples."""

import re
from functools import partial
from html import escape, unescape
from typing import Any

from markdown_it import MarkdownIt
from mdit_py_plugins.dollarmath import dollarmath_plugin
from mdit_py_plugins.footnote import footnote_plugin

from .cleaning import HIDDEN, TAGS
from .formulas import to_mathml
from .latex import LAYOUT
from .source import Source

SAMPLE_MARK = re.compile(r"<code\b.*?</code>|(<p>)?\{\{(nextsample|remainingsamples)\}\}(?(1)</p>)", re.DOTALL)
TAG = re.compile(r"</?([A-Za-z][\w-]*)")
NEEDS_NO_END = {"br", "hr", "wbr", "li", "dt", "dd", "tr", "td", "th", "thead", "tbody", "center"}
COMMENT = re.compile(r"(?P<fence>`{3,}+|~{3,}+).*?(?P=fence)|(?P<ticks>`++)[^\n]*?(?P=ticks)|\\.|(?P<comment><!--.*?-->)", re.DOTALL)
"""Code is matched so that it stays as it is."""
LATEX_PARAGRAPH = re.compile(r"<p>(\\[A-Za-z]{3,}[^<\n]{0,80})(</p>)?")
"""Markdown that its jury turns into a PDF through LaTeX can have such commands."""


def to_html(source: Source) -> str:
    def formula(tex: str, options: dict[str, Any]) -> str:
        return to_mathml(tex, source, block=bool(options.get("display_mode")))

    parser = MarkdownIt("commonmark").enable(["table", "strikethrough"]).use(footnote_plugin)
    parser.use(dollarmath_plugin, renderer=formula, double_inline=True)
    for rule in ("html_inline", "html_block"):
        parser.add_render_rule(rule, _raw_html)
    # Markdown would end a comment with the paragraph in which it began, and show it.
    text = COMMENT.sub(lambda found: "<!-- -->" if "\n" in (found["comment"] or "") else found[0], source.read(source.path))
    page = parser.render(text, {"closed": set(re.findall(r"</(\w+)", text.lower()))})
    page = LATEX_PARAGRAPH.sub(partial(_without_layout, source), page)
    return SAMPLE_MARK.sub(lambda found: f'<hr class="{found[2]}">' if found[2] else found[0], page)


def _without_layout(source: Source, paragraph: re.Match[str]) -> str:
    """Drop a command that only arranges a PDF's pages, and record any other as a loss."""
    command = unescape(paragraph[1])
    if paragraph[2] and LAYOUT.fullmatch(command):
        return ""
    source.losses.append(f"{command} is LaTeX, which Markdown shows as it is written.")
    return paragraph[0]


def _raw_html(_renderer: Any, tokens: Any, index: int, _options: Any, env: Any) -> str:
    """Keep as text what only looks like a tag: `vector<int>`, or `<a>` and `<time>` as placeholders that nothing closes."""
    later = "".join(token.content for token in tokens[index:]).lower()

    def tag_or_text(found: re.Match[str]) -> str:
        name = found[1].lower()
        is_unclosed = found.string.startswith(">", found.end()) and name not in env["closed"] | NEEDS_NO_END
        is_placeholder = f"</{name}>" not in later if len(name) == 1 else is_unclosed
        return found[0] if (name in TAGS or name in HIDDEN) and not is_placeholder else escape(found[0])

    return TAG.sub(tag_or_text, tokens[index].content)
