"""Leave the team's name and the forms' token out of shared pages, and put them in for each reader.

A page that many readers share (contests/serving/shared_pages.py) has a blank for each, which its templates print,
and the server keeps the pieces between the blanks.

The token is not replaced by a check of the request's origin, which would need no blank. Pupils share computers, and only a token
refuses a form that was left open before somebody else logged in.
"""

import secrets
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum
from functools import partial
from typing import Self

from django.http import HttpRequest
from django.utils.functional import SimpleLazyObject
from django.utils.html import escape

from config.shared.pages.caching import note_token

_EDGE = secrets.token_hex()
"""Stands on both sides of a blank. It never leaves the process, so no statement or team's name contains it."""


class Blank(StrEnum):
    """A value that differs between the readers of a shared page."""

    NAME = "name"
    TOKEN = "token"

    @property
    def mark(self) -> str:
        """Return what a template prints in place of the value."""
        return f"{_EDGE}{self}{_EDGE}"


@dataclass(frozen=True, slots=True)
class Pieces:
    """A shared page. One of its `blanks` stands between each two of its `texts`."""

    texts: list[bytes]
    blanks: list[Blank]

    @classmethod
    def of(cls, html: bytes) -> Self:
        parts = html.split(_EDGE.encode())
        return cls(parts[::2], [Blank(name.decode()) for name in parts[1::2]])

    def filled(self, values: Mapping[Blank, str]) -> bytes:
        """Return the page of the reader with these values."""
        parts = [self.texts[0]]
        for blank, text in zip(self.blanks, self.texts[1:], strict=True):
            parts += [escape(values[blank]).encode(), text]
        return b"".join(parts)


def is_shared(request: HttpRequest) -> bool:
    """Return True if the server itself asks for a page that many readers will get."""
    return "assize.newcomer" in request.META.get("asgi.scope", {})


def is_for_newcomers(request: HttpRequest) -> bool:
    """Return True if those readers are teams that have sent, asked and read nothing yet. When a contest opens, that is every team."""
    return bool(request.META.get("asgi.scope", {}).get("assize.newcomer"))


def blank_token(request: HttpRequest) -> dict[str, object]:
    """Context processor: on a shared page, let `{% csrf_token %}` print a blank."""
    return {"csrf_token": SimpleLazyObject(partial(_printed_token, request))} if is_shared(request) else {}


def _printed_token(request: HttpRequest) -> str:
    note_token(request)
    return Blank.TOKEN.mark
