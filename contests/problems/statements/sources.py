"""Find the statements of an unpacked package, and the files that they may use."""

import os
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path

from contests.problems.statements.converter.source import PICTURE_ENDINGS, decoded
from runners.agent.packages.icpc.constants import constants_in, replace_constants

FOLDERS = ("statement", "problem_statement", "")
KINDS = ("html", "htm", "md", "tex", "txt", "pdf")
"""The best for a page first."""
NAME = re.compile(
    rf"(?:problem|statement)(?:[._-](?P<language>[a-z]{{2,3}}(?:[-_][a-z0-9]+)?))?\.(?P<kind>{'|'.join(KINDS)})", re.IGNORECASE
)
SECRET = re.compile(
    r"(?:data/(?!sample/)|tests/|submissions/|solutions?/|problem_slide/).*"
    r"|(?:.*/)?(?:(?:solution|problem-slide|tutorial|editorial)[^/]*\.(?:tex|md|html)|solution(?:\.[\w-]+)?\.pdf)",
    re.IGNORECASE,
)
CONSTANT = re.compile(rb"\\constant\{([\w.]+)\}|\{\{([\w.]+)\}\}")
INCLUDED = re.compile(rb"\\(?:input|include)\s*\{([^{}\n]{1,200})\}")
EMBEDDED_PICTURE = re.compile(rb";base64,[\w+/=\r\n]+")
MAX_TEXT_KB = 256
MAX_FILE_MB = 32
MAX_LANGUAGES = 150
"""The largest olympiads are translated into about 70."""


@dataclass(frozen=True, slots=True)
class Text:
    """A statement in one language. `kind` is the ending of its file, `name` the file's path in the package."""

    language: str
    kind: str
    name: str


def texts_in(root: Path) -> tuple[Text, ...]:
    """Return each language's PDF and its best source for a page."""
    found = sorted(_named(root), key=lambda text: (KINDS.index(text.kind), not text.language))
    languages = {text.language or "en" for text in found if text.kind != "pdf"}
    # A file without a language is English, but the PDF beside the only source was made of that.
    of_pdf = min(languages) if len(languages) == 1 else "en"
    best: dict[tuple[str, bool], Text] = {}
    for text in found:
        language = text.language or (of_pdf if text.kind == "pdf" else "en")
        best.setdefault((language, text.kind == "pdf"), replace(text, language=language))
    return tuple(best.values())


def _named(root: Path) -> Iterator[Text]:
    for folder in FOLDERS:
        for path in sorted((root / folder).glob("*")):
            if (named := NAME.fullmatch(path.name)) and path.is_file():
                yield Text((named["language"] or "").lower().replace("_", "-"), named["kind"].lower(), str(path.relative_to(root)))


def oversized(root: Path) -> list[str]:
    """Return a fault for each statement that would make too heavy a page, or one fault for too many languages."""
    texts = texts_in(root)
    if len({text.language for text in texts}) > MAX_LANGUAGES:
        return [f"It has statements in too many languages: the limit is {MAX_LANGUAGES}"]
    limits = f"{MAX_TEXT_KB} KB of text, and {MAX_FILE_MB} MB with embedded pictures or as a PDF"
    return [f"{text.name}: a statement may have {limits}" for text in texts if _is_oversized(root / text.name, text.kind)]


def _is_oversized(path: Path, kind: str) -> bool:
    if path.stat().st_size > MAX_FILE_MB << 20:
        return True
    return kind != "pdf" and len(EMBEDDED_PICTURE.sub(b"", path.read_bytes())) > MAX_TEXT_KB << 10


def usable_files(root: Path, texts: tuple[Text, ...], samples: list[Path]) -> dict[str, Path]:
    """Return all that the converter gets to see: no solution and no secret test is among it."""
    found = {text.name: root / text.name for text in texts if text.kind != "pdf"}
    can_include = any(text.kind == "tex" for text in texts)
    for path in sorted(root.rglob("*")) if found else ():
        name = str(path.relative_to(root))
        includable = path.suffix == ".tex" or path in samples or name.partition("/")[0] in (*FOLDERS, "attachments")
        wanted = path.suffix.lower() in PICTURE_ENDINGS or (can_include and includable)
        if wanted and path.is_file() and not SECRET.fullmatch(name) and path.stat().st_size <= MAX_FILE_MB << 20:
            found[name] = path
    return found


def undecodable(root: Path) -> list[str]:
    """Return the statements, and the LaTeX that they may include, that are not Unicode and declare no encoding."""
    texts = texts_in(root)
    statements = {text.name for text in texts if text.kind != "pdf"}
    usable = usable_files(root, texts, [])
    contents = {
        name: path.read_bytes()
        for name, path in usable.items()
        if (name in statements or path.suffix == ".tex") and path.stat().st_size <= MAX_FILE_MB << 20
    }
    included = {Path(os.fsdecode(name)).stem for content in contents.values() for name in INCLUDED.findall(content)}
    shown = [name for name in contents if name in statements or Path(name).stem in included]
    return [name for name in shown if decoded(contents[name]) is None]


def fill_in_constants(root: Path, files: Mapping[str, Path]) -> None:
    """Write the constants of problem.yaml into the LaTeX files. Unpacking does it for Markdown. Raises Invalid."""
    if values := constants_in(root / "problem.yaml"):
        replace_constants((path for path in files.values() if path.suffix == ".tex"), CONSTANT, values)
