"""Let transactions take turns, so that two of them never choose the same name or number."""

from itertools import chain, count
from typing import Any

from django.db import connection
from django.db.models import QuerySet


def take_turn(subject: str) -> None:
    """Wait for every other transaction that has named this subject, until it has ended.

    Read what is free only afterwards, and write the choice in the same transaction.
    """
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_advisory_xact_lock(hashtextextended(%s, 0))", [subject])


def take_slug(wanted: str, *, among: QuerySet[Any], subject: str) -> str:
    """Return `wanted` or, if one of these rows has it, `wanted-2` or the next free one."""
    take_turn(subject)
    taken = set(among.filter(slug__startswith=wanted).values_list("slug", flat=True))
    numbered = (f"{wanted}-{number}" for number in count(2))
    return next(slug for slug in chain([wanted], numbered) if slug not in taken)
