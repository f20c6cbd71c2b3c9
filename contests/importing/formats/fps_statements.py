"""Join the parts of an FPS problem to one statement, and unpack its pictures."""

import base64
import re
from html import escape
from pathlib import PurePosixPath
from xml.etree.ElementTree import Element

from contests.importing.formats.problem import Files
from contests.importing.formats.source import Source
from contests.importing.formats.statements import PICTURES, guessed_language, heading

PARTS = ("description", "input", "output", "sample", "hint")
MAX_PICTURES = 200
MARKDOWN = re.compile(r"""\s*(?:<(?:span|div) class=["']md\b[^<>]*>(?P<tagged>.*)</(?:span|div)>|\[md\](?P<marked>.*)\[/md\])""", re.DOTALL)
DOLLARS = re.compile(
    r"<(?P<verbatim>pre|code|math)\b.{0,20000}?</(?P=verbatim)>|<[A-Za-z][^<>]*>|\\\$|\$\$[^$]{1,5000}\$\$"
    r"|\$(?P<formula>(?:[^$<\n]|<(?![A-Za-z/])){1,500})\$(?![0-9])",
    re.DOTALL,
)
"""HUSTOJ draws `$a$` as a formula. Code, tags, `$$` and prices such as `$5 or $6` are matched so that they stay."""


def read_statement(item: Element, source: Source, *, sample: tuple[str, str] | None) -> Files:
    """Return the statement and its pictures. `sample` is an example to print in it, because it cannot be a test."""
    texts = {part: (item.findtext(part) or "").strip() for part in PARTS}
    if not any(texts.values()):
        return {}
    language = guessed_language(" ".join(texts.values()))
    is_markdown = any(MARKDOWN.fullmatch(text) for text in texts.values())
    sections = []
    for part, text in texts.items():
        if part == "sample" and sample:
            body = "\n".join(f"<pre>{escape(side)}</pre>" for side in sample)
        else:
            body = _as_markdown(text) if is_markdown else _as_html(text)
        if body:
            sections.append(f"<h2>{heading(part, language)}</h2>\n\n{body}\n")
    text, pictures = _with_pictures("\n".join(sections), item, source)
    return {f"problem.{language}.{'md' if is_markdown else 'html'}": text, **pictures}


def _as_markdown(text: str) -> str:
    if marked := MARKDOWN.fullmatch(text):
        return (marked["tagged"] or marked["marked"] or "").strip()
    # Markdown would show indented HTML as code.
    return re.sub(r"(?m)^[ \t]+(?=<)", "", text)


def _as_html(text: str) -> str:
    # A formula that was copied from a page of KaTeX is there twice, and KaTeX's style sheet hides one.
    twin = "katex-html" if "<math" in text else "katex-mathml"
    text = text.replace(f'class="{twin}"', "hidden")
    return DOLLARS.sub(lambda found: rf"\({found['formula']}\)" if found["formula"] else found[0], text)


def _with_pictures(text: str, item: Element, source: Source) -> tuple[str, Files]:
    """Replace the addresses that pictures had on their site by the names of files."""
    encoded = {(picture.findtext("src") or "").strip(): picture.findtext("base64") or "" for picture in item.findall("img")[:MAX_PICTURES]}
    pictures: Files = {}
    # The longest first, since one address can be the end of another.
    for address in sorted(filter(None, encoded), key=len, reverse=True):
        ending = PurePosixPath(address.partition("?")[0]).suffix.lower()
        name = f"picture-{len(pictures) + 1}{ending if ending in PICTURES else '.png'}"
        try:
            content = base64.b64decode(encoded[address])
        except ValueError:
            source.notes.append(f"The picture {address:.100} is not readable base64.")
            continue
        text, uses = re.subn(rf"""(?<=["'(=])(?:{re.escape(address)}|{re.escape(escape(address))})(?=["')\s>])""", name, text)
        if uses:
            pictures[name] = source.scratch / name
            (source.scratch / name).write_bytes(content)
    return text, pictures
