"""Parse JSON bodies of a limited size, and render JSON answers."""

import json
from collections.abc import Iterator, Mapping
from typing import Any

import msgspec
from django.conf import settings
from django.core.exceptions import RequestDataTooBig
from django.http import UnreadablePostError
from django.utils.functional import Promise
from rest_framework.negotiation import DefaultContentNegotiation
from rest_framework.parsers import BaseParser
from rest_framework.renderers import JSONRenderer
from rest_framework.request import Request

from judging import json_documents
from judging.errors import MalformedJson, MalformedRequest, PayloadTooLarge
from judging.files.multipart import declared_length
from runners.agent.text import unicode_encoding

# Besides programs, people send only names and reasons.
PEOPLES_BODY_BYTES = 256 * 1024


def body_of(request: Request, *, most_bytes: int) -> bytes:
    """Return the body. One that is declared too long is not read. Raises PayloadTooLarge."""
    too_large = PayloadTooLarge(f"The body may have at most {most_bytes} bytes.")
    if declared_length(request) > most_bytes:
        raise too_large
    try:
        # Django reads no more than was declared.
        return request.read()
    except RequestDataTooBig:  # the server did not take the body from the client
        raise too_large from None


class PeoplesParser(BaseParser):
    media_type = "application/json"
    most_bytes = PEOPLES_BODY_BYTES

    def parse(self, stream: Any, media_type: Any = None, parser_context: Any = None) -> Any:
        try:
            body = body_of(stream, most_bytes=self.most_bytes)
            # Windows tools write a byte order mark, or UTF-16.
            text = body.decode(unicode_encoding(body))
            return json.loads(text, parse_constant=json_documents.refuse_constant)
        except UnicodeDecodeError as error:
            raise MalformedJson(f"The body is not UTF-8, from byte {error.start} on.") from error
        except json.JSONDecodeError as error:
            raise MalformedJson(f"The body is not JSON: {error}.") from error
        except (ValueError, RecursionError, UnreadablePostError) as error:
            raise MalformedJson from error


class JsonObject(Mapping[str, Any]):
    """A JSON object that keeps each member's text, for documents that pass byte for byte."""

    def __init__(self, written: dict[str, str]) -> None:
        self.written = written

    def __getitem__(self, name: str) -> Any:
        return json_documents.value(self.written[name])

    def get(self, name: str, default: Any = None) -> Any:
        # Most members are absent, and Mapping would raise an exception for each.
        return self[name] if name in self.written else default

    def __iter__(self) -> Iterator[str]:
        return iter(self.written)

    def __len__(self) -> int:
        return len(self.written)


class RunnersParser(BaseParser):
    media_type = "application/json"

    def parse(self, stream: Any, media_type: Any = None, parser_context: Any = None) -> Any:
        body = body_of(stream, most_bytes=settings.JSON_BODY_BYTES)
        try:
            written = json_documents.members(body.decode() or "{}")
        except ValueError as error:
            raise MalformedJson(f"The body is not JSON: {error}.") from None
        if written is None:
            raise MalformedRequest("The body must be a JSON object.")
        return JsonObject(written)


class Renderer(JSONRenderer):
    """Writes an opaque document as it is stored, which the standard library cannot."""

    def render(self, data: Any, accepted_media_type: Any = None, renderer_context: Any = None) -> bytes:
        if data is None:
            return b""
        return msgspec.json.encode(data, enc_hook=_as_text)


def _as_text(value: object) -> str:
    """msgspec knows neither lazy texts nor subclasses of str."""
    if not isinstance(value, str | Promise):
        raise NotImplementedError(f"A {type(value).__name__} cannot be written as JSON.")
    # `str` alone would return a SafeString as it is.
    return str.__str__(str(value))


class IgnoreAccept(DefaultContentNegotiation):
    """Answer in JSON, whatever the client would like."""

    def select_renderer(self, request: Request, renderers: Any, format_suffix: Any = None) -> Any:
        return renderers[0], renderers[0].media_type


class IgnoreContentType(IgnoreAccept):
    """Also read every body as JSON: other makers' runners may name any type, or none."""

    def select_parser(self, request: Request, parsers: Any) -> Any:
        return parsers[0]
