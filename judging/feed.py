"""The earlier name of `judging.ledger.feed`, for programs that were written against the first release."""

from judging.ledger.feed import Cursor, CursorOutdated, Page, read

__all__ = ["Cursor", "CursorOutdated", "Page", "read"]
