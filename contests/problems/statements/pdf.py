"""Statements in PDF, which teams get as they are."""

from typing import IO

from pypdf import PdfReader


def pdf_fault(content: IO[bytes]) -> str:
    """Return why a browser could not show this PDF; empty if it can."""
    try:
        reader = PdfReader(content)
        if reader.is_encrypted and not reader.decrypt(""):
            return "The PDF needs a password."
        return "" if reader.pages else "The PDF has no pages."
    except Exception:  # the library can raise anything for a damaged file
        return "It is not a PDF, or a damaged one."
    finally:
        content.seek(0)
