"""Whether the runners of a lane lack a language."""

from uuid import UUID

from django.db import connection

_ALL_LACK = "SELECT bool_and(u.fits = 'language') FROM judge_runners_for(%s, %s) u WHERE u.approved"


def all_lack(language: str, *, lane: UUID, version: UUID) -> bool:
    """Return True if the lane has approved runners and none of them has the language."""
    with connection.cursor() as cursor:
        cursor.execute(_ALL_LACK, [lane, f"{version} {language}"])
        return bool(cursor.fetchone()[0])
