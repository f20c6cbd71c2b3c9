"""Name statements by their language, and find the pictures that they show."""

import re
import unicodedata
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from urllib.parse import unquote

from contests.importing.formats.problem import Files
from contests.importing.formats.source import UNDECODED, Source, Unconvertible, beginning

LANGUAGE_TABLE = """
    afrikaans:af arabic:ar armenian:hy azerbaijani:az belarusian:be bengali:bn bosnian:bs bulgarian:bg catalan:ca chinese:zh
    croatian:hr czech:cs danish:da dutch:nl english:en estonian:et finnish:fi french:fr georgian:ka german:de greek:el hebrew:he
    hindi:hi hungarian:hu icelandic:is indonesian:id italian:it japanese:ja kazakh:kk korean:ko kyrgyz:ky latvian:lv lithuanian:lt
    macedonian:mk malay:ms mongolian:mn norwegian:no persian:fa polish:pl portuguese:pt romanian:ro russian:ru serbian:sr
    slovak:sk slovene:sl slovenian:sl spanish:es swedish:sv tajik:tg thai:th turkish:tr turkmen:tk ukrainian:uk uzbek:uz
    vietnamese:vi
"""
LANGUAGES: dict[str, str] = dict(re.findall(r"(\w+):(\w+)", LANGUAGE_TABLE))
KINDS = frozenset({".pdf", ".md", ".markdown", ".tex", ".html"})
USUAL_NAMES = frozenset({"statement", "problem", "task", "testo", "index"})
STATEMENT_WORD = re.compile(
    r"statement|problem|task|descri|testo|enunciado|aufgabe|zad|tre(?:ść|sc)|^(?:de|đề)[-_ ]?(?:b[aà]i|thi)?$"
    r"|услови|题面|题目|題目|問題|문제",
    re.IGNORECASE,
)
"""A file with one of these in its name is probably a statement."""

EDITORIAL_WORDS = """
    solu editorial tutorial lösung loesung losung gabarito разбор решени розбір
    题解 題解 标程 標程 解题 解題 解析 讲评 講評 tijie 解説 解说 解說 解答 kaisetsu 풀이 해설
    lời_giải loi_giai bài_giải bai_giai hướng_dẫn huong_dan đáp_án dap_an
    omówieni omowieni opracowani rozwiązani rozwiazani
"""
"""The names of editorials and solutions, in the languages of the systems that are read. `_` stands for any separator, or none."""

# macOS writes an accent apart from its letter, and a Korean syllable as its letters.
EDITORIAL_SPELLINGS = " ".join(unicodedata.normalize(form, EDITORIAL_WORDS) for form in ("NFC", "NFD"))
EDITORIAL = "|".join(EDITORIAL_SPELLINGS.split()).replace("_", "[-_ ]?")
SECRET_TEXT = re.compile(rf"{EDITORIAL}|(?<![a-z])sol(?![a-z])|analys|answer|答案", re.IGNORECASE)
SECRET_HEADING = re.compile(
    rf"(?mi)^(?:#|[ \t]*\\\w*section|<h[1-6]).{{0,40}}?(?:{EDITORIAL})"
    r"|^#+ *(?:(?:model|sample|example|reference) answers?|answer key|answers?[ :#]*$)"
    # These count only as the first word: "Frequency Analysis" can be a problem's title.
    rf"|^[ \t]*\\(?:\w*section|paragraph|begin)\*?\{{(?:{EDITORIAL}|analysis\}})"
)
INCLUDED = re.compile(r"(?m)^[ \t]*\\(?:input|include)\{(?P<name>[^{}\n]{1,200})\}")
MAX_PARTS = 20
NOT_UNICODE = "not unicode"
SAVE_AS_UTF_8 = "Teams cannot read {files}, which is not UTF-8. Save it as UTF-8, and drop the problem again."
PICTURES = (".png", ".jpg", ".jpeg", ".svg", ".gif", ".webp", ".pdf")
REFERENCE = re.compile(
    r"(?P<before>\\includegraphics\*?\s*(?:\[[^\]]{0,300}\]\s*)?\{|<img\b[^<>]{0,500}?\bsrc=[\"']?|!\[[^\]]{0,500}\]\()"
    r"(?P<name>(?<=[{\"'])[^}\"'\n]{1,300}|[^\s)>]{1,300})",
    re.IGNORECASE,
)

CHINESE_LETTER = re.compile("[\u4e00-\u9fff]")
KANA = re.compile("[\u3040-\u30ff]")
CHINESE_HEADINGS = {"description": "题目描述", "input": "输入", "output": "输出", "sample": "样例", "hint": "提示"}


def guessed_language(text: str) -> str:
    """Return the language of a statement from a Chinese system, where it does not say one."""
    if KANA.search(text):
        return "ja"
    return "zh" if CHINESE_LETTER.search(text) else "en"


def heading(part: str, language: str) -> str:
    """Return the heading of a part that such a system keeps without one."""
    return CHINESE_HEADINGS[part] if language.startswith("zh") else part.capitalize()


def language_code(word: str) -> str | None:
    """Return the code of a language written as `german`, `de` or `de_CH`, or None for another word."""
    parts = re.fullmatch(r"([a-z]{2})(?:[-_]([a-z]{2}))?", word.lower())
    if parts and parts[1] in LANGUAGES.values():
        return f"{parts[1]}-{parts[2].upper()}" if parts[2] else parts[1]
    return LANGUAGES.get(word.lower())


def named_statements(paths: Iterable[Path], source: Source, language: str | None = None) -> Files:
    """Return the statements among files named like `statement.pdf`, `problem.de.md` or `german.pdf`.

    `language` is that of a file whose name says none. TeX and HTML count only where there is nothing else: they need their own styles.
    """
    found: dict[str | None, dict[str, Path]] = {}
    for path in paths:
        first, *rest = re.split(r"[-_.]", path.stem.lower(), maxsplit=1)
        code = language_code("".join(rest) if first in USUAL_NAMES else path.stem)
        if path.suffix.lower() in KINDS and (code or (first in USUAL_NAMES and not rest)):
            found.setdefault(code or language, {}).setdefault(kind_of(path), path)
    if "en" in found:
        found.pop(None, None)
    files: Files = {}
    for code, kinds in found.items():
        for kind in sorted(kinds.keys() & {".pdf", ".md"} or kinds):
            files |= statement(kinds[kind], code, source)
    return files


def kind_of(document: Path) -> str:
    """Return the ending that a package uses for such a document."""
    return document.suffix.lower().replace(".markdown", ".md")


def statement(path: Path, language: str | None, source: Source, text: str | None = None) -> Files:
    """Return a statement and its pictures. `text` replaces the file's own."""
    if language is None:
        source.notes.append(f"{source.name(path)} does not say its language. It is listed as English.")
    code, kind = language or "en", kind_of(path)
    if kind == ".pdf":
        return {f"problem.{code}.pdf": path}
    pictures: dict[Path, str] = {}

    def moved(found: re.Match[str]) -> str:
        picture = _picture(path.parent, found["name"], source)
        if picture is None:
            return found[0]
        return found["before"] + pictures.setdefault(picture, f"{code}-{kind[1:]}-{len(pictures) + 1}{picture.suffix.lower()}")

    if text is None:
        text = _with_included_parts(path, source) if kind == ".tex" else source.statement_text(path)
    text = REFERENCE.sub(moved, text)
    name = f"problem.{code}{kind}"
    content = _as_saved(text, name, path, source) if UNDECODED.search(text) else text
    return {name: content, **{renamed: picture for picture, renamed in pictures.items()}}


def _as_saved(text: str, name: str, path: Path, source: Source) -> Path | str:
    """Return a file with the bytes of a statement that is not Unicode. The site reads it if it declares its encoding."""
    try:
        raw = text.encode(errors="surrogateescape")
    except UnicodeEncodeError:
        return text
    # `set_aside_unreadable` withdraws this if the site can read the file.
    source.warn(NOT_UNICODE, SAVE_AS_UTF_8, [source.name(path)])
    file = source.scratch / "statement" / name
    file.parent.mkdir(exist_ok=True)
    file.write_bytes(raw)
    return file


def _with_included_parts(path: Path, source: Source) -> str:
    """Return LaTeX with the files that it includes from the problem's folder, each once.

    An editorial is not put in. Whatever stays out is reported when the statement is rendered.
    """
    seen = {path}

    def part(found: re.Match[str]) -> str:
        name = found["name"].strip().removesuffix(".tex")
        file = None
        with suppress(Unconvertible):
            file = source.find(f"{source.name(path.parent)}/{name}.tex")
        if file is None or file in seen or len(seen) > MAX_PARTS or SECRET_TEXT.search(name):
            return found[0]
        seen.add(file)
        if SECRET_HEADING.search(beginning(file)):
            return found[0]
        return INCLUDED.sub(part, source.statement_text(file)) + "\n"

    return INCLUDED.sub(part, source.statement_text(path))


def _picture(folder: Path, name: str, source: Source) -> Path | None:
    """Return the picture that a statement names. One that is missing is reported when the statement is rendered."""
    stem = f"{source.name(folder)}/{unquote(name.strip())}"
    try:
        return source.find(*([stem] if stem.lower().endswith(PICTURES) else [stem + ending for ending in PICTURES]))
    except Unconvertible:
        return None
