"""Decode a list of teams. Excel saves CSV in the computer's own code page and does not say which."""

import re
from contextlib import suppress

from charset_normalizer import from_bytes

from contests.errors import PackageRefused
from contests.importing.teams.columns import heading_score
from contests.importing.teams.table import MAX_LINE_LENGTH, MAX_TITLE_ROWS
from runners.agent.judging.source_text import UNMARKED
from runners.agent.text import marked_encoding

CODE_PAGES = {
    "cp1252": "Western European (Windows-1252)",
    "cp1250": "Central European (Windows-1250)",
    "cp1251": "Cyrillic (Windows-1251)",
    "cp1253": "Greek (Windows-1253)",
    "cp1254": "Turkish (Windows-1254)",
    "cp1255": "Hebrew (Windows-1255)",
    "cp1256": "Arabic (Windows-1256)",
    "cp1257": "Baltic (Windows-1257)",
    "cp1258": "Vietnamese (Windows-1258)",
    "cp874": "Thai (Windows-874)",
    "cp932": "Japanese (Shift JIS)",
    "gb18030": "Simplified Chinese (GBK)",
    "cp950": "Traditional Chinese (Big5)",
    "cp949": "Korean (Windows-949)",
    "mac_roman": "Western European (Mac)",
    "cp850": "Western European (DOS)",
}
NOT_WESTERN = re.compile(r"[^\x00-\x7f]{4}|[£¥³¹¼¾¯]\w|\w[¿Ÿ]\w")
"""Signs of another code page read as Windows-1252. Without one we take Windows-1252: short lists defeat statistics."""


def decode(raw: bytes, name: str) -> tuple[str, str]:
    """Return the text, and its code page if that was guessed. Raises PackageRefused."""
    encoding = next((encoding for encoding, sign in UNMARKED.items() if sign.match(raw)), marked_encoding(raw))
    with suppress(UnicodeError):
        return raw.decode(encoding), ""
    if b"\0" not in raw and not raw.startswith(b"%PDF"):
        texts = _readings(raw)
        guess = _guess(raw, texts)
        # Known headings are better evidence than statistics. Among equals, `max` takes the first: the guess.
        scores = {page: _best_heading_score(texts[page]) for page in (guess, *texts) if page in texts}
        page = max(scores, key=scores.__getitem__, default="")
        if guess or scores.get(page):
            return texts[page], page
    raise PackageRefused(f"{name} is not text in a known encoding. Save it as an Excel workbook or as CSV in UTF-8.")


def _readings(raw: bytes) -> dict[str, str]:
    """Return the text in each code page that has all its bytes."""
    texts = {}
    for page in CODE_PAGES:
        with suppress(UnicodeError):
            texts[page] = raw.decode(page)
    return texts


def _guess(raw: bytes, texts: dict[str, str]) -> str:
    """Return the likeliest code page by the letters alone, or an empty text."""
    if "cp1252" in texts and not NOT_WESTERN.search(texts["cp1252"]):
        return "cp1252"
    guesses = from_bytes(raw, cp_isolation=list(CODE_PAGES), threshold=1)
    return next((guess.encoding for guess in guesses if guess.encoding in texts), "")


def _best_heading_score(text: str) -> int:
    lines = text[:MAX_LINE_LENGTH].splitlines()[:MAX_TITLE_ROWS]
    return max((heading_score(re.split(r"[\t;,|]", line)) for line in lines), default=0)


def guess_note(name: str, code_page: str) -> str:
    return f"{name} is not UTF-8 and was read as {CODE_PAGES[code_page]}. Check the letters of the names."
