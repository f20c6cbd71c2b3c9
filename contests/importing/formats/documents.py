"""Find out what a document says: whether it is a statement, and what it demands of the judging."""

import io
import logging
import re
import unicodedata
from collections.abc import Iterable, Mapping
from functools import lru_cache, partial
from pathlib import Path
from typing import Any

from contests.importing.formats.problem import Problem
from contests.importing.formats.source import BEGINNING_BYTES, beginning
from contests.importing.formats.statements import EDITORIAL

MAX_PDF_BYTES = 16 << 20
MAX_DRAWING_BYTES = 2 << 20
"""Of all pages together. Reading the text of a large drawing takes minutes."""

MAX_PAGES = 6
"""A longer PDF has several problems, so what it says need not hold for this one."""
MAX_CONTEST_PAGES = 60
PAGE_BREAK = "\n\f\n"

HEADING = r"(?mi)^(?:\\\w*section|\\textbf|<h[1-6]>|[^\w\n]){{0,12}}(?:{})[^\n.,]{{0,25}}$"
INPUT_WORDS = "(?:sample |example |the )?input|entrada|entrée|eingabe|вход|输入|輸入|入力|입력"
OUTPUT_WORDS = "(?:sample |example |the )?output|sa[ií]da|salida|sortie|ausgabe|выход|输出|輸出|出力|출력"
INPUT_HEADING = re.compile(HEADING.format(INPUT_WORDS))
OUTPUT_HEADING = re.compile(HEADING.format(OUTPUT_WORDS))
SOLUTION_HEADING = re.compile(HEADING.format(rf"(?:\w{{1,12}} )?(?:{EDITORIAL})"))
SIGN_OF_SOLUTION = re.compile(
    rf"(?mi)^.{{0,30}}?(?:{EDITORIAL}|analysis|approach|解法)"  # early in a line,
    r"(?:[^\n.,]{0,25}$|\w{0,9}\s?[:}])"  # which is short or has it as a label
)
CODE_OR_COMPLEXITY = re.compile(
    r"#\s*include|\bdef \w+\(|\bmain\s*\(|```(?:c|py|java)|\bO\s*\(\s*[a-zA-Z1\\]",
)

TIME_WORDS = (
    r"\btime ?limit|limite de te?mpo?s?|límite de tiempo|tiempo límite|zeitlimit|limit czasu"
    r"|ограничение (?:по )?времени|时间限制|時間限制|時間制限|시간 ?제한"
    r"|giới hạn thời gian|thời gian chạy"
)
MEMORY_WORDS = (
    r"\bmem(?:ory)? ?limit|l[ií]mite de m[eé]m\w{3,4}|speicherlimit|limit pamięci"
    r"|ограничение (?:по )?памяти|内存限制|空间限制|記憶體限制|メモリ制限|메모리 ?제한"
    r"|giới hạn bộ nhớ"
)
NUMBER = r"(?<![0-9.,])([0-9]{1,5}(?:[.,][0-9]{1,2})?)"
AMOUNT = (
    r"(?:\W|per test(?: case)?|на тест|is){0,12}?"  # what stands before the number
    rf"{NUMBER}[ $~*]{{0,4}}([^\W\d]+)"  # the number and its unit
    r"(?=([\s\S]{0,40}))"  # what follows
)
NAMES_TIME_LIMIT = re.compile(rf"(?:{TIME_WORDS})[^\n0-9]{{0,20}}[0-9].{{0,20}}", re.IGNORECASE)
BARE_MEMORY = r"memory(?=\W{0,3}:)"  # as in "**Memory**: 256 MB"
LIMIT_LABEL = re.compile(
    r"(?mi)^(?:\\\w{1,12}|[^\w\n]){0,9}(?:\w{1,12} )?"  # markup and a word, as in "- Java"
    rf"(?:{TIME_WORDS}|{MEMORY_WORDS}|{BARE_MEMORY})"
    r"(?! exceeded| is\b)"  # not a verdict, nor a sentence of the story
    r"(?:[^\n.:]{0,20}[:\uff1a]|[ *}]{0,9}$)",  # a colon, also a wide one, or a heading's end
)
COMMENT = re.compile(r"(?m)^[ \t]*%.*|<!--[\s\S]{0,500}?-->")
SECONDS = {r"ms|millisec\w*|мс|毫秒": 0.001, r"s|se[cgk]\w*|\u0441|сек\w*|秒|초|giây": 1}
MEGABYTES = {r"mi?b|mo|me[gb][ai]bytes?|мб|мегабайт\w*": 1, r"gi?b|gi[gb][ai]bytes?": 1024}
USUAL_MEMORY = re.compile(r"(?<![0-9.,])(32|64|128|256|512|1024)[ $~]{0,2}Mi?B\b", re.IGNORECASE)
"""In any language, such an amount is most likely a memory limit."""

ONE_GIGABYTE = re.compile(r"(?<![0-9.,])1[ $~]{0,2}Gi?B\b", re.IGNORECASE)

ALLOWED_ERROR = re.compile(
    r"[0-9]e-[0-9]|10\s*(?:\^|\*\*|<sup>)[\s{(]*-|10[⁻\u2212]|(?:absolute|relative) error|toleran",
    re.IGNORECASE,
)
ANY_ANSWER = re.compile(
    r"(?<!not )(?<!n't )\b(?:print|output) any(?: (?:one|two|of|valid|such|correct)\b|\.)"
    r"|\bany (?:\w+ ){1,3}(?:will be|is) accepted",
    re.IGNORECASE,
)


def text_of(document: Path, *, max_pages: int = MAX_PAGES) -> str:
    """Return the beginning of a text, or all text of a PDF that is short and can be read."""
    if document.suffix.lower() != ".pdf":
        return beginning(document)
    if document.stat().st_size > MAX_PDF_BYTES:
        return ""
    content = document.read_bytes()
    return _text_of_pdf(content, max_pages) if b"startxref" in content else ""


@lru_cache(maxsize=2)
def _text_of_pdf(content: bytes, max_pages: int) -> str:
    """Several questions are asked of one statement in a row, so the last texts are kept."""
    from pypdf import PdfReader  # noqa: PLC0415 - slow to import, and few commands read a PDF

    # The library logs each oddity of each font.
    logging.getLogger("pypdf").setLevel(logging.ERROR)
    try:
        pages = PdfReader(io.BytesIO(content)).pages
        if len(pages) > max_pages:
            return ""
        if sum(map(_drawing_bytes, pages)) > MAX_DRAWING_BYTES:
            return ""
        return PAGE_BREAK.join(page.extract_text() for page in pages)
    except Exception:  # the library can raise anything for a damaged file
        return ""


def _drawing_bytes(page: Any) -> int:
    """Return the size of what a page draws, with the figures that it includes."""
    resources = page.get("/Resources", {})
    included = resources.get("/XObject", {})
    objects = [one.get_object() for one in included.values()]
    figures = [one for one in objects if one.get("/Subtype") == "/Form"]
    streams = [page.get_contents(), *figures]
    return sum(len(stream.get_data()) for stream in streams if stream is not None)


def statements_text(problem: Problem, *, max_pages: int = MAX_PAGES) -> str:
    """Return what teams read, in all languages."""
    own = [content for name, content in problem.statements.items() if name.startswith("problem.")]
    return visible_text(own, max_pages=max_pages)


def visible_text(documents: Iterable[Path | str], *, max_pages: int) -> str:
    """Return the text of files or of their contents, without comments."""
    read = partial(text_of, max_pages=max_pages)
    texts = [one if isinstance(one, str) else read(one) for one in documents]
    return COMMENT.sub("", "\n".join(texts))


def letters_of(text: str) -> str:
    """Return only the letters and digits, in lower case, so that two spellings can be compared."""
    return "".join(filter(str.isalnum, unicodedata.normalize("NFKC", text).casefold()))


def is_only_statement(text: str) -> bool:
    """Return True if a text describes an input and an output, and has no sign of a solution."""
    describes = INPUT_HEADING.search(text) and OUTPUT_HEADING.search(text)
    solves = SIGN_OF_SOLUTION.search(text) or CODE_OR_COMPLEXITY.search(text)
    return bool(describes) and not solves


def holds_only_statement(document: Path) -> bool:
    """Return True if all of a document was read, and it is only a statement."""
    # Only the beginning of a long text is read, and a solution would stand at its end.
    is_cut = document.suffix.lower() != ".pdf" and document.stat().st_size > BEGINNING_BYTES
    return not is_cut and is_only_statement(text_of(document))


def stated_seconds(text: str) -> list[float]:
    """Return the different time limits that a text names."""
    return _stated(text, TIME_WORDS, SECONDS)


def stated_megabytes(text: str) -> list[float]:
    """Return the different memory limits that a text names."""
    return _stated(text, MEMORY_WORDS, MEGABYTES)


def usual_megabytes(text: str) -> list[float]:
    """Return the amounts that look like memory limits, although no label stands before them."""
    amounts = set(map(float, USUAL_MEMORY.findall(text)))
    if ONE_GIGABYTE.search(text):
        amounts.add(1024)
    return sorted(amounts)


def _stated(text: str, words: str, units: Mapping[str, float]) -> list[float]:
    amounts = []
    for amount, unit, rest in re.findall(f"(?:{words}){AMOUNT}", text, re.IGNORECASE):
        if not any(re.fullmatch(spelling, unit, re.IGNORECASE) for spelling in units):
            continue
        # More can follow, as in "1 s for C++, 5 s for Python".
        amounts += [(amount, unit), *re.findall(rf"{NUMBER} ?([^\W\d]+)", rest)]
    limits = {
        round(float(amount.replace(",", ".")) * factor, 3)
        for amount, unit in amounts
        for spelling, factor in units.items()
        if re.fullmatch(spelling, unit, re.IGNORECASE)
    }
    return sorted(limits - {0})
