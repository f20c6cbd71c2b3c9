"""Statements in PDF, which teams get as they are."""

import io
from functools import partial
from typing import IO, TYPE_CHECKING

from contests.tasks.limits import PDF_READING, LimitExceeded, within

if TYPE_CHECKING:
    from pypdf import PdfReader


def pdf_fault(content: IO[bytes]) -> str:
    """Return why a browser could not show this PDF; empty if it can. Another process reads it, under limits."""
    # Slow to import, and few commands read a PDF. Before the fork, so that it happens once.
    from pypdf import PdfReader  # noqa: PLC0415

    # A forked process would share the file's position with this one.
    data = content.read()
    content.seek(0)
    try:
        return within(PDF_READING, partial(_fault_of, data, PdfReader))
    except LimitExceeded as error:
        return f"The PDF cannot be read. {error.detail}"


def _fault_of(data: bytes, read: type[PdfReader]) -> str:
    try:
        reader = read(io.BytesIO(data))
        if reader.is_encrypted and not reader.decrypt(""):
            return "The PDF needs a password."
        return "" if reader.pages else "The PDF has no pages."
    except MemoryError:
        raise
    except Exception:  # the library can raise anything for a damaged file
        return "It is not a PDF, or a damaged one."
