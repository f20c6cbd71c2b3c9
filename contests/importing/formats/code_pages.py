"""Guess the code page of a text that is not Unicode. Old editors and Excel use the computer's own, and do not say which."""

import re
from contextlib import suppress

from charset_normalizer import from_bytes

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


def likeliest_code_page(raw: bytes, *, usual: str = "") -> str:
    """Return the `usual` code page if it has all the bytes, and else the guess."""
    texts = readings_of(raw)
    return usual if usual in texts else guess_by_letters(raw, texts) or "cp1252"


def readings_of(raw: bytes) -> dict[str, str]:
    """Return the text in each code page that has all its bytes."""
    texts = {}
    for page in CODE_PAGES:
        with suppress(UnicodeError):
            texts[page] = raw.decode(page)
    return texts


def guess_by_letters(raw: bytes, texts: dict[str, str]) -> str:
    """Return the likeliest code page by the letters alone, or an empty text."""
    if "cp1252" in texts and not NOT_WESTERN.search(texts["cp1252"]):
        return "cp1252"
    guesses = from_bytes(raw, cp_isolation=list(CODE_PAGES), threshold=1)
    return next((guess.encoding for guess in guesses if guess.encoding in texts), "")
