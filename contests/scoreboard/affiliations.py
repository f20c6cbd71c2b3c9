"""Teams' affiliations. The ledger does not record countries and logos, so a page reads them for the teams that it shows."""

from collections.abc import Iterable
from functools import lru_cache
from typing import NamedTuple

from django.urls import get_script_prefix, reverse

from config.shared.database import prepared_cursor
from contests.models import Activity

_OF_TEAMS = """
SELECT t.id::text, nullif(t.affiliation, t.name), p.country, p.logo_id::text
FROM contests_participant t LEFT JOIN contests_teamprofile p ON p.team_id = t.id
WHERE t.id = ANY (string_to_array(%s, ',')::uuid[])
"""


class Affiliation(NamedTuple):
    """A team's university and country, and the address of its logo."""

    text: str = ""
    logo: str = ""


def affiliations_of(activity: Activity, teams: Iterable[str]) -> dict[str, Affiliation]:
    """Return the affiliation of each of these teams."""
    prefix = get_script_prefix()
    with prepared_cursor() as cursor:
        cursor.execute(_OF_TEAMS, [",".join(teams)])
        return {team: _affiliation(prefix, activity.slug, name, country, logo) for team, name, country, logo in cursor.fetchall()}


@lru_cache(maxsize=10_000)
def _affiliation(_prefix: str, slug: str, name: str | None, country: str | None, logo: str | None) -> Affiliation:
    text = " · ".join(filter(None, (name, country)))
    return Affiliation(text, reverse("logo", args=[slug, logo]) if logo else "")
