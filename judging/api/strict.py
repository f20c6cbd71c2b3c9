"""What the operators' calls share: no member is ignored, lists have cursors, and consequences are confirmed.

The lenient calls ignore unknown members, so they use only `ConfirmMember`.
"""

from collections.abc import Mapping, Sequence
from typing import Any

from django.core.exceptions import ValidationError
from django.http import QueryDict
from django_filters.rest_framework import DjangoFilterBackend
from rest_framework import exceptions, serializers
from rest_framework.pagination import CursorPagination
from rest_framework.request import Request

from config.shared.signing import REASON_LENGTH
from judging.errors import MalformedRequest
from judging.text import storable

MOST_NAMED = 20
CURSOR_PARAMETERS = ("cursor", "pageSize")


class StrictSerializer(serializers.Serializer):
    """Refuses a member that it does not know: that is a typing mistake.

    An optional member of JSON that is empty counts as absent, as an empty cell of a table does, unless its field allows blanks.
    """

    def to_internal_value(self, data: Any) -> Any:
        if isinstance(data, Mapping) and (unknown := _unknown(data, known=list(self.fields))):
            raise serializers.ValidationError(unknown)
        # In a form or an address it is a shell's unset variable, which DRF would take for absent.
        if isinstance(data, QueryDict):
            for name, values in data.lists():
                if "" in values and not getattr(self.fields[name], "allow_blank", False):
                    raise serializers.ValidationError({name: ["This is empty."]})
        if type(data) is dict:
            for name, value in data.items():
                _refuse_long_list(self.fields[name], value)
            empty = [name for name in data if _counts_as_absent(self.fields[name], data[name])]
            data = {name: value for name, value in data.items() if name not in empty}
        return super().to_internal_value(data)


def _counts_as_absent(field: serializers.Field, value: object) -> bool:
    if field.required or field.allow_null:
        return False
    is_blank = isinstance(value, str) and not value.strip()
    return value is None or (is_blank and not getattr(field, "allow_blank", False))


def _refuse_long_list(field: serializers.Field, value: object) -> None:
    """DRF checks every item before it counts them, and then names only the items' faults."""
    most = field.max_length if isinstance(field, serializers.ListField) else None
    if most and isinstance(value, list) and len(value) > most:
        sentence = f"Send at most {most} at once, not {len(value)}."
        raise serializers.ValidationError({str(field.field_name): [sentence]})


def _unknown(given: Mapping[str, Any], *, known: Sequence[str]) -> dict[str, list[str]]:
    names = [storable(name[:100]) for name in given if name not in known]
    return {name: [f"Unknown. This call takes: {', '.join(known)}."] for name in names[:MOST_NAMED]}


class ConfirmMember(serializers.CharField):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(
            required=False,
            allow_blank=True,
            max_length=100,
            help_text="The `confirm` of the answer that named this call's consequences.",
            **kwargs,
        )


class ActSerializer(StrictSerializer):
    """An act whose reason is kept with it."""

    reason = serializers.CharField(default="", allow_blank=True, max_length=REASON_LENGTH)
    confirm = ConfirmMember()


class FinalActSerializer(ActSerializer):
    """An act that cannot be undone, and so needs its reason."""

    reason = serializers.CharField(max_length=REASON_LENGTH)


class Cursors(CursorPagination):
    """The newest first. Ids sort by their time."""

    ordering = "-id"
    page_size = 100
    page_size_query_param = "pageSize"
    max_page_size = 1000

    def get_page_size(self, request: Request) -> int:
        """DRF would take another size in silence."""
        size = serializers.IntegerField(min_value=1, max_value=self.max_page_size)
        try:
            return size.run_validation(request.query_params.get("pageSize", self.page_size))
        except serializers.ValidationError as error:
            raise serializers.ValidationError({"pageSize": error.detail}) from None

    def paginate_queryset(self, queryset: Any, request: Request, view: Any = None) -> Any:
        try:
            return super().paginate_queryset(queryset, request, view)
        except exceptions.NotFound, ValidationError, ValueError:
            raise MalformedRequest(errors={"cursor": ["Take it from `next` or `previous`."]}) from None


def _has_blank(values: Sequence[str]) -> bool:
    return any(not value.strip() for value in values)


class StrictFilters(DjangoFilterBackend):
    """An empty or mistyped filter would list everything, and a script might act on the first row."""

    def filter_queryset(self, request: Request, queryset: Any, view: Any) -> Any:
        given = request.query_params
        filters = list(view.filterset_class.base_filters) if view.filterset_class else []
        empty = [name for name in filters if _has_blank(given.getlist(name))]
        errors = {name: ["This filter is empty."] for name in empty}
        # A released list has no cursors, and its released requests have no filters.
        if view.paginator or any(name in given for name in filters):
            errors |= _unknown(given, known=[*filters, *(CURSOR_PARAMETERS if view.paginator else ())])
        if errors:
            raise MalformedRequest(errors=errors)
        return super().filter_queryset(request, queryset, view)


class Paged:
    """For a viewset with DRF's `ListModelMixin`. It must stand before the viewset among the bases."""

    pagination_class: Any = Cursors
    filter_backends: Any = [StrictFilters]
    filterset_class: Any = None
