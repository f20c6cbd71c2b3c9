"""Serializer fields for what DRF's own would do otherwise.

Those would take "5" for a number and 1 for true. In a runner's request every member has its own
JSON type, and null is the same as absent.
"""

import math
from collections.abc import Callable
from contextlib import suppress
from typing import Any
from uuid import UUID

from django.core.validators import MaxLengthValidator, MinLengthValidator
from drf_spectacular.extensions import OpenApiSerializerFieldExtension
from drf_spectacular.types import OpenApiTypes
from drf_spectacular.utils import Direction, extend_schema_field
from msgspec import Raw
from rest_framework import serializers
from rest_framework.fields import empty

from judging.text import identifier, instant, storable


class Strict(serializers.Field):
    """Takes only values of the Python types in `types`."""

    types: tuple[type, ...]
    default_error_messages = {"required": "This member is required."}

    def validate_empty_values(self, data: Any) -> Any:
        return super().validate_empty_values(empty if data is None else data)

    def to_internal_value(self, data: Any) -> Any:
        if type(data) not in self.types:
            self.fail("invalid")
        return data

    def to_representation(self, value: Any) -> Any:
        return value


@extend_schema_field(bool)
class Flag(Strict):
    types = (bool,)
    default_error_messages = {"invalid": "Must be true or false."}


@extend_schema_field(int)
class WholeNumber(Strict):
    types = (int,)
    default_error_messages = {"invalid": "Must be a whole number."}


@extend_schema_field(float)
class Number(Strict):
    """A number of any size. One beyond all floats is infinite."""

    types = (int, float)
    default_error_messages = {"invalid": "Must be a number."}

    def to_internal_value(self, data: Any) -> float:
        return float(super().to_internal_value(data))


@extend_schema_field(int)
class Count(Number):
    """Described as a whole number. A fraction must not cost the runner its call."""


def finite(number: float) -> None:
    if not math.isfinite(number):
        raise serializers.ValidationError("Is too large.")


@extend_schema_field(str)
class Text(Strict):
    """A string exactly as it was sent. It may hold what the database cannot."""

    types = (str,)
    default_error_messages = {"invalid": "Must be a string."}


class StorableText(Text):
    """A string as the database can hold it. Blanks alone do not reach `min_length`."""

    def __init__(self, *, min_length: int = 0, max_length: int, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.min_length = min_length
        self.bounds = f"Must be {min_length} to {max_length} characters long."
        self.validators = [MinLengthValidator(min_length, self.bounds), MaxLengthValidator(max_length, self.bounds)]

    def to_internal_value(self, data: Any) -> str:
        text = storable(super().to_internal_value(data))
        if len(text.strip()) < self.min_length:
            raise serializers.ValidationError(self.bounds)
        return text


class Id(Text):
    """An id or a lease token. Any other string becomes None, which matches no row."""

    def to_internal_value(self, data: Any) -> UUID | None:
        return identifier(super().to_internal_value(data))


class List(Strict, serializers.ListField):
    """A list without the items that `child` refuses. Only the `first` so many are looked at."""

    types = (list,)
    default_error_messages = {"invalid": "Must be a list."}

    def __init__(self, *, first: Callable[[], int], **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.first = first

    def to_internal_value(self, data: Any) -> list[Any]:
        items = []
        for item in super().to_internal_value(data)[: self.first()]:
            with suppress(serializers.ValidationError):
                items.append(self.child.run_validation(item))
        return items


class ListSchema(OpenApiSerializerFieldExtension):
    """No member of an item is required, because the call succeeds without that item."""

    target_class = List

    def map_serializer_field(self, auto_schema: Any, direction: Direction) -> dict[str, Any]:
        item: dict[str, Any] = {}
        if isinstance(self.target.child, serializers.Serializer):
            item = auto_schema._map_serializer(self.target.child, direction)
            item.pop("required", None)
        return {"type": "array", "items": item}


class Texts(Strict, serializers.ListField):
    """A list of strings as the database can hold them. `each` limits their length."""

    types = (list,)
    default_error_messages = {"invalid": "Must be a list."}

    def __init__(self, *, each: int | None = None, **kwargs: Any) -> None:
        # The child only describes: anybody can send a million items, and it would take seconds for them.
        super().__init__(child=serializers.CharField(allow_blank=True, max_length=each), **kwargs)
        self.each = each or math.inf

    def to_internal_value(self, data: Any) -> Any:
        if not all(isinstance(item, str) for item in super().to_internal_value(data)):
            raise serializers.ValidationError("Must be a list of strings.")
        texts = tuple(storable(text) for text in data)
        if any(len(text) > self.each for text in texts):
            self.fail("max_length")
        return texts


@extend_schema_field(OpenApiTypes.OBJECT)
class Opaque(Strict):
    """A JSON object that is stored and passed on as text. `most_bytes` limits it in a request."""

    types = (str,)

    def __init__(self, *, most_bytes: Callable[[], int] = lambda: 0, **kwargs: Any) -> None:
        super().__init__(required=False, **kwargs)
        self.most_bytes = most_bytes

    def get_value(self, dictionary: Any) -> Any:
        written = dictionary.written.get(self.field_name) if dictionary else None
        return None if written == "null" else written

    def to_representation(self, value: str) -> Raw | None:
        return Raw(value.encode()) if value else None


class Metrics(Opaque):
    """Its text as it was sent, which cannot fail a request."""


class Instant(serializers.DateTimeField):
    """UTC, `Z`, and always six fractional digits: clients compare them as text."""

    def to_representation(self, value: Any) -> str:
        return instant(value)


@extend_schema_field({"type": "string", "pattern": "^[0-9a-f]{64}$"})
class Sha256(Text):
    pass
