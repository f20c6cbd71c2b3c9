"""Decode a list of teams. Excel saves CSV in the computer's own code page and does not say which."""

import re
from contextlib import suppress

from contests.errors import PackageRefused
from contests.importing.formats.code_pages import CODE_PAGES, guess_by_letters, readings_of
from contests.importing.teams.columns import heading_score
from contests.importing.teams.table import MAX_LINE_LENGTH, MAX_TITLE_ROWS
from runners.agent.rules.source_text import UNMARKED
from runners.agent.text import marked_encoding


def decode(raw: bytes, name: str) -> tuple[str, str]:
    """Return the text, and its code page if that was guessed. Raises PackageRefused."""
    encoding = next((encoding for encoding, sign in UNMARKED.items() if sign.match(raw)), marked_encoding(raw))
    with suppress(UnicodeError):
        return raw.decode(encoding), ""
    if b"\0" not in raw and not raw.startswith(b"%PDF"):
        texts = readings_of(raw)
        guess = guess_by_letters(raw, texts)
        # Known headings are better evidence than statistics. Among equals, `max` takes the first: the guess.
        scores = {page: _best_heading_score(texts[page]) for page in (guess, *texts) if page in texts}
        page = max(scores, key=scores.__getitem__, default="")
        if guess or scores.get(page):
            return texts[page], page
    raise PackageRefused(f"{name} is not text in a known encoding. Save it as an Excel workbook or as CSV in UTF-8.")


def _best_heading_score(text: str) -> int:
    lines = text[:MAX_LINE_LENGTH].splitlines()[:MAX_TITLE_ROWS]
    return max((heading_score(re.split(r"[\t;,|]", line)) for line in lines), default=0)


def guess_note(name: str, code_page: str) -> str:
    return f"{name} is not UTF-8 and was read as {CODE_PAGES[code_page]}. Check the letters of the names."
