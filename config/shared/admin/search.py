"""Search a list by ids."""

import re
from functools import reduce
from operator import or_
from typing import Any
from uuid import UUID

from django.db.models import Q, QuerySet
from django.http import HttpRequest

from config.shared.admin.options import BaseAdmin

HEX = frozenset("0123456789abcdef")
LONGEST_ID = 32
SUBMISSION_NUMBER = re.compile(r"[sS]([0-9]{1,15})")
FEW = 2000
"""As many rows as are looked up one by one, rather than met on a walk through the list's order."""


def id_range(text: str) -> tuple[UUID, UUID] | None:
    """The first and the last id that begin like this; None when no id can begin like this."""
    digits = text.strip().strip("…").replace("-", "").lower()
    if not 4 <= len(digits) <= LONGEST_ID or not set(digits) <= HEX:
        return None
    return UUID(digits.ljust(LONGEST_ID, "0")), UUID(digits.ljust(LONGEST_ID, "f"))


def is_named(term: str) -> Q:
    """Return the condition that a name has this part. hall-1 does not find hall-10."""
    number_ends = "(?![0-9])" if term[-1].isdecimal() else ""
    return Q(name__iregex=re.escape(term) + number_ends)


class SearchByIdMixin(BaseAdmin):
    """Lists that are searched by id, or by the id of what `also_found_by` names, whole or from its beginning."""

    search_fields: Any = ("id",)
    search_help_text = "An id, or how it begins"
    id_name = "id"
    also_found_by: tuple[str, ...] = ()
    submission_path = ""
    """From a row to its submission, in lists where s12 finds the rows of that submission."""

    def get_search_results(self, request: HttpRequest, queryset: QuerySet[Any], search_term: str) -> tuple[QuerySet[Any], bool]:
        """By ranges of ids; Django's own search would read every row as text.

        Each range is looked up by itself, in its own index's order: asked together with the list's, the database walks that.
        """
        if not search_term.strip():
            return queryset, False
        named = SUBMISSION_NUMBER.fullmatch(search_term.strip())
        if named and self.submission_path:
            return queryset.filter(**{f"{self.submission_path}__number": int(named[1])}), False
        ends = id_range(search_term)
        if ends is None:
            return queryset.none(), False
        names = (self.id_name, *self.also_found_by)
        ranges = [Q(**{f"{name}__gte": ends[0], f"{name}__lte": ends[1]}) for name in names]
        rows = self.model._default_manager.all()
        found = (rows.filter(each).order_by(name).values_list("pk", flat=True)[: FEW + 1] for name, each in zip(names, ranges, strict=True))
        few = {id_ for each in found for id_ in each}
        if len(few) <= FEW:
            return queryset.filter(pk__in=few), False
        return queryset.filter(reduce(or_, ranges)), False
