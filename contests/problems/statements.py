"""The parts of a problem's package for teams: the statement, the limits and the samples.

A package is read once in each server process and kept in memory, so that a thousand teams who open a problem in the same
second wait for nothing.
"""

import base64
import json
import mimetypes
import re
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from pathlib import Path
from typing import Any
from uuid import UUID

import nh3
from django.core.files.storage import default_storage
from django.utils.html import escape
from django.utils.safestring import SafeString, mark_safe
from latex2mathml.converter import convert as mathml
from markdown_it import MarkdownIt
from mdit_py_plugins.dollarmath import dollarmath_plugin

from judging.files import blob_name
from judging.models import ProblemVersion
from runners.agent.errors import AgentError, Invalid
from runners.agent.packages.examples import promised_by
from runners.agent.packages.formats import KINDS, unpacked

KEPT = 256
"""A process remembers this many versions."""
MOST_SAMPLE = 64 * 1024
MOST_PICTURE = 1024 * 1024
FOLDERS = ("statement", "problem_statement", "")
NAME = re.compile(r"(?:problem|statement)(?:[._-](?P<language>[a-z]{2,3})(?:-[A-Za-z]+)?)?\.(?P<kind>pdf|html?|md|tex|txt)")
KINDS_OF_TEXT = ("html", "htm", "md", "pdf", "tex", "txt")
"""The best for reading on a page first."""
MATH = {
    *("math", "semantics", "mrow", "mi", "mo", "mn", "msup", "msub", "msubsup", "mfrac", "msqrt", "mroot", "mtext", "mover", "munder"),
    *("munderover", "mtable", "mtr", "mtd", "mspace", "mstyle", "mpadded", "menclose"),
}
TAGS = nh3.ALLOWED_TAGS | MATH | {"figure", "figcaption", "section", "article"}
ATTRIBUTES = {**nh3.ALLOWED_ATTRIBUTES, "math": {"display"}, "mo": {"stretchy", "fence", "form"}, "mi": {"mathvariant"}}


@dataclass(frozen=True)
class Text:
    """A statement in one language; `kind` is the ending of its file."""

    language: str
    kind: str
    content: bytes
    pictures: dict[str, str] = field(default_factory=dict)

    @cached_property
    def html(self) -> SafeString:
        """Return the statement for a page."""
        return as_html(self)


@dataclass(frozen=True, slots=True)
class Sample:
    """An example of input and output."""

    input: str
    output: str


@dataclass(frozen=True)
class Statement:
    """Everything a team may read of a problem. What a package does not say is None or empty."""

    texts: tuple[Text, ...] = ()
    samples: tuple[Sample, ...] = ()
    time_ms: int | None = None
    memory_bytes: int | None = None
    languages: tuple[str, ...] = ()
    tests: int = 0
    solutions: int = 0
    """The number of the jury's submissions in the package, by the verdicts that they must get."""

    @cached_property
    def seconds(self) -> str:
        """Return the time limit in seconds, without idle digits."""
        return "" if self.time_ms is None else f"{self.time_ms / 1000:g}"

    @cached_property
    def megabytes(self) -> str:
        """Return the memory limit in megabytes."""
        return "" if self.memory_bytes is None else f"{self.memory_bytes / 2**20:g}"

    def text(self, language: str, *, kinds: tuple[str, ...] = KINDS_OF_TEXT) -> Text | None:
        """Return the statement in this language, else in English, else in any."""
        wanted = [language.partition("-")[0], "en", ""]
        found = [text for text in self.texts if text.kind in kinds]

        def rank(text: Text) -> tuple[int, int]:
            return wanted.index(text.language) if text.language in wanted else len(wanted), kinds.index(text.kind)

        return min(found, key=rank, default=None)


def statement_of(version: ProblemVersion, config: str = "") -> Statement:
    """Return what a version's package says, with an assignment's configuration laid over its limits."""
    return _read(version.id, version.problem.problem_type, config)


@lru_cache(maxsize=KEPT)
def _read(version: UUID, problem_type: str, config: str) -> Statement:
    package = ProblemVersion.objects.select_related("package").get(id=version).package
    kind = KINDS.get(problem_type)
    if package is None or kind is None:
        return Statement()
    with tempfile.TemporaryDirectory(prefix="assize-statement-") as folder, default_storage.open(blob_name(package.sha256)) as stream:
        root = Path(folder)
        try:
            notes = unpacked(stream, root)
        except AgentError:
            return Statement()
        texts = tuple(_texts(root))
        try:
            read: Any = kind.read(root, notes)
            allowance = read.configured(json.loads(config or "{}"))
        except (Invalid, ValueError):
            return Statement(texts)
        limits = getattr(allowance, "allowance", allowance)
        return Statement(
            texts,
            tuple(_samples(read)),
            limits.limits.time_ms,
            limits.limits.memory_bytes,
            limits.languages,
            tests=len(getattr(read, "cases", None) or read.tests),
            solutions=len(promised_by(read)),
        )


def _texts(root: Path) -> Iterator[Text]:
    """Yield the statements of a package, from the folders that the formats name or from its top."""
    for folder in FOLDERS:
        place = root / folder
        for path in sorted(place.iterdir()) if place.is_dir() else ():
            named = NAME.fullmatch(path.name)
            if named and path.is_file():
                pictures = _pictures(place) if named["kind"] in ("html", "htm", "md") else {}
                yield Text(named["language"] or "", named["kind"], path.read_bytes(), pictures)


def _pictures(folder: Path) -> dict[str, str]:
    """Return the pictures beside a statement as data addresses: nothing is fetched when a page is read."""
    found = {}
    for path in sorted(folder.iterdir()):
        kind = mimetypes.guess_type(path.name)[0] or ""
        if kind in ("image/png", "image/jpeg", "image/gif", "image/webp") and path.stat().st_size <= MOST_PICTURE:
            found[path.name] = f"data:{kind};base64,{base64.b64encode(path.read_bytes()).decode()}"
    return found


def _samples(package: Any) -> Iterator[Sample]:
    """Yield the tests that a package shows to teams."""
    cases = getattr(package, "cases", None)
    if cases is None:
        shown = {group.group for group in package.config.groups if group.examples}
        cases = [test for test in package.tests if test.group in shown]
    else:
        cases = [case for case in cases if case.group == "sample" or str(case.name).startswith("sample")]
    for case in cases:
        answer = case.answer.read_bytes() if case.answer else b""
        content = case.input.read_bytes()
        if len(content) <= MOST_SAMPLE and len(answer) <= MOST_SAMPLE:
            yield Sample(content.decode(errors="replace"), answer.decode(errors="replace"))


def as_html(text: Text) -> SafeString:
    """Return a statement for a page. Only harmless elements are left of what the package says; TeX is shown as it is."""
    source = text.content.decode(errors="replace")
    show = _SHOWN.get(text.kind)
    if show is None:
        return mark_safe(f"<pre>{escape(source)}</pre>")
    html = re.sub(r'(<img[^>]*\ssrc=")([^"]*)(")', lambda found: _embedded(found, text.pictures), show(source))
    return mark_safe(nh3.clean(html, tags=TAGS, attributes=ATTRIBUTES, url_schemes={"https", "mailto", "data"}))


def _embedded(found: re.Match[str], pictures: dict[str, str]) -> str:
    return f"{found[1]}{pictures.get(Path(found[2]).name, '')}{found[3]}"


def _math(tex: str, options: dict[str, Any]) -> str:
    """Return a formula as MathML, which browsers draw themselves; one that cannot be read stays TeX."""
    try:
        return str(mathml(tex, display="block" if options.get("display_mode") else "inline"))
    except Exception:  # the library can raise anything for a formula; the reader then gets its text
        return f"<code>{escape(tex)}</code>"


_markdown = MarkdownIt("commonmark", {"html": False}).enable("table").use(dollarmath_plugin, renderer=_math, double_inline=True)
_SHOWN: dict[str, Callable[[str], str]] = {"md": _markdown.render, "html": str, "htm": str}
