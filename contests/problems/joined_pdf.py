"""The statements of a contest as one PDF."""

import io
from contextlib import suppress
from functools import lru_cache, partial

from pypdf import PdfReader, PdfWriter
from pypdf.generic import ContentStream, DictionaryObject, NameObject

from contests.tasks.limits import PDF_READING, LimitExceeded, within

A4 = 595, 842
KEPT = 16
"""A process remembers this many joined PDFs, each in one language."""

Part = tuple[str, bytes, str]
"""A problem's name, its PDF, and the sentence that takes the PDF's place if it cannot be read."""


@lru_cache(maxsize=KEPT)
def joined(parts: tuple[Part, ...]) -> bytes:
    """Return the PDFs joined into one, with the problems' names as bookmarks. Other processes read them, under limits."""
    with suppress(LimitExceeded):
        return within(PDF_READING, partial(_joined, parts))
    with suppress(LimitExceeded):
        affordable = tuple(_if_affordable(part) for part in parts)
        return within(PDF_READING, partial(_joined, affordable))
    return _joined(tuple(_without_pdf(part) for part in parts))


def _if_affordable(part: Part) -> Part:
    try:
        within(PDF_READING, partial(_joined, (part,)))
    except LimitExceeded:
        return _without_pdf(part)
    return part


def _without_pdf(part: Part) -> Part:
    name, _, instead = part
    return name, _page(instead), instead


def _joined(parts: tuple[Part, ...]) -> bytes:
    whole = PdfWriter()
    for place, (name, content, _) in enumerate(parts):
        try:
            whole.append(PdfReader(io.BytesIO(content)), outline_item=name, import_outline=False)
        except MemoryError:
            raise
        except Exception:  # the library can raise anything for a damaged file, and some of its pages may be there already
            return _joined((*parts[:place], _without_pdf(parts[place]), *parts[place + 1 :]))
    return _written(whole)


def _page(sentence: str) -> bytes:
    """Return a PDF of one page with a sentence. The letters of Western Europe are those that need no font in the file."""
    text = sentence.translate({ord(sign): f"\\{sign}" for sign in "\\()"})
    one = PdfWriter()
    page = one.add_blank_page(*A4)
    kind = {"/Type": "/Font", "/Subtype": "/Type1", "/BaseFont": "/Helvetica", "/Encoding": "/WinAnsiEncoding"}
    font = DictionaryObject({NameObject(key): NameObject(value) for key, value in kind.items()})
    fonts = DictionaryObject({NameObject("/F"): font})
    page[NameObject("/Resources")] = DictionaryObject({NameObject("/Font"): fonts})
    drawing = ContentStream(None, one)
    drawing.set_data(f"BT /F 14 Tf 57 770 Td ({text}) Tj ET".encode("cp1252", errors="replace"))
    page.replace_contents(drawing)
    return _written(one)


def _written(pages: PdfWriter) -> bytes:
    content = io.BytesIO()
    pages.write(content)
    return content.getvalue()
