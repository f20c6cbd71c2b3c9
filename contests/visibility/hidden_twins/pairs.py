"""Find the problems that two contests have in common. Only these queries know what a twin is."""

from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from config.shared.database import prepared_cursor
from contests.models import Activity

_CONTENT = """
SELECT a.id, a.problem_id, v.created_at, f.sha256, nullif(o.digest, '') AS digest FROM {} a
    LEFT JOIN judging_problemversion v ON v.problem_id = a.problem_id
    LEFT JOIN judging_storedfile f ON f.id = v.package_id
    LEFT JOIN contests_versionorigin o ON o.version_id = v.id
"""


def twins_among(ours: str, theirs: str) -> str:
    """Return SQL that pairs the assignments of two relations where they are the same problem.

    They are if they share the library's problem, or have had the same package. A copy keeps all versions, with their dates.
    Each has been the other's twin `since` its first such version.
    """
    # A join for each column lets PostgreSQL use its index, instead of reading all of `theirs`.
    alike = " UNION ALL ".join(
        f"""SELECT mine.id AS own, mine.created_at AS own_at, other.id AS twin, other.created_at AS twin_at
            FROM mine JOIN ({_CONTENT.format(theirs)}) other USING ({column})"""
        for column in ("problem_id", "sha256", "digest")
    )
    return f"""
        WITH mine AS MATERIALIZED ({_CONTENT.format(ours)})
        SELECT own, min(own_at) AS own_since, twin, min(twin_at) AS twin_since FROM ({alike}) alike
        WHERE own <> twin AND EXISTS (SELECT FROM {ours}) AND EXISTS (SELECT FROM {theirs})
        GROUP BY own, twin
    """


OWN_PROBLEMS = """
SELECT a.id, a.problem_id FROM contests_round r JOIN contests_assignment a ON a.round_id = r.id
WHERE r.activity_id = (SELECT %(contest)s::uuid)
"""

# It holds for each part `r` of a contest `c` that keeps a secret, and for a few more: `Past` decides.
_MAY_BE_SECRET = """
(greatest(c.opens_at, r.opens_at) > %(at)s
    OR r.id IN (SELECT round_id FROM contests_windowlength)
    OR c.id IN (SELECT activity_id FROM contests_contestoptions WHERE feedback = 'exam'))
AND coalesce(least(c.closes_at, r.closes_at), 'infinity') > %(at)s - interval '1 minute'
    * (SELECT coalesce(max(t.extra_minutes), 0) FROM contests_personaltime t WHERE t.activity_id = c.id)
"""

# Every page asks this, and mostly `secret` is empty.
_SHARED = f"""
WITH own AS ({OWN_PROBLEMS}), secret AS MATERIALIZED (
    SELECT a.id, a.problem_id FROM contests_activity here
        JOIN contests_activity c ON c.id <> here.id AND c.organization_id IS NOT DISTINCT FROM here.organization_id
        JOIN contests_round r ON r.activity_id = c.id
        JOIN contests_assignment a ON a.round_id = r.id
    WHERE here.id = (SELECT %(contest)s::uuid) AND {_MAY_BE_SECRET}
        AND NOT EXISTS (SELECT FROM contests_allowedtwin t WHERE t.secret_id = a.id AND t.activity_id = here.id)
)
SELECT * FROM ({twins_among("own", "secret")}) twins
WHERE own_since IS NOT NULL AND twin_since IS NOT NULL ORDER BY own, twin
"""

# Only a problem that was open when a secret began needs this.
_EVER_SHARED = f"""
WITH own AS ({OWN_PROBLEMS}), twins AS MATERIALIZED ({twins_among("own", "contests_assignment")})
SELECT twins.*, t.allowed_at FROM twins
    JOIN contests_assignment a ON a.id = twins.twin
    JOIN contests_round r ON r.id = a.round_id
    JOIN contests_activity c ON c.id = r.activity_id
    JOIN contests_activity here ON here.id = (SELECT %(contest)s::uuid)
    LEFT JOIN contests_allowedtwin t ON t.secret_id = a.id AND t.activity_id = here.id
WHERE c.id <> here.id AND c.organization_id IS NOT DISTINCT FROM here.organization_id
    AND own_since IS NOT NULL AND twin_since IS NOT NULL
    AND (here.public OR EXISTS (SELECT FROM contests_participant theirs JOIN contests_participant ours USING (user_id)
        WHERE theirs.activity_id = c.id AND ours.activity_id = here.id))
"""

# Every look for alerts asks this. Only contests with a common account can take a problem from a team.
_SHARING = f"""
WITH secret AS MATERIALIZED (
    SELECT a.id, a.problem_id, c.id AS contest FROM contests_activity c
        JOIN contests_round r ON r.activity_id = c.id
        JOIN contests_assignment a ON a.round_id = r.id
    WHERE {_MAY_BE_SECRET}
), sharing AS MATERIALIZED (
    SELECT DISTINCT ours.activity_id AS here, theirs.activity_id AS there FROM contests_participant theirs
        JOIN contests_participant ours ON ours.user_id = theirs.user_id AND ours.activity_id <> theirs.activity_id
    WHERE theirs.activity_id IN (SELECT contest FROM secret)
), own AS MATERIALIZED (
    SELECT a.id, a.problem_id, r.activity_id AS contest FROM contests_round r JOIN contests_assignment a ON a.round_id = r.id
    WHERE r.activity_id IN (SELECT here FROM sharing)
)
SELECT DISTINCT own.contest FROM ({twins_among("own", "secret")}) twins
    JOIN own ON own.id = twins.own
    JOIN secret ON secret.id = twins.twin
    JOIN sharing ON sharing.here = own.contest AND sharing.there = secret.contest
WHERE NOT EXISTS (SELECT FROM contests_allowedtwin t WHERE t.secret_id = secret.id AND t.activity_id = own.contest)
"""


def sharing_secrets(now: datetime) -> list[Activity]:
    """Return the contests whose teams may have one of their problems as a secret in another contest."""
    with prepared_cursor() as cursor:
        cursor.execute(_SHARING, {"at": now})
        ids = [contest for (contest,) in cursor.fetchall()]
    # No work counts in practice, and a copy for practice hides only what its original hides from visitors.
    return list(Activity.objects.filter(id__in=ids, practice_for=None, copy_for_practice=None).order_by("id"))


class Pair(NamedTuple):
    """A problem here and its twin there, each with the time since which it has their package."""

    own: UUID
    own_since: datetime
    twin: UUID
    twin_since: datetime


def possibly_secret(contest: Activity, *, at: datetime) -> list[Pair]:
    """Return the contest's problems with those twins whose times could make them a secret."""
    with prepared_cursor() as cursor:
        cursor.execute(_SHARED, {"contest": contest.id, "at": at})
        return [Pair(*row) for row in cursor.fetchall()]


def ever_shared(contest: Activity) -> list[tuple[Pair, datetime | None]]:
    """Return the contest's problems with all their twins, and when a twin's jury allowed each."""
    with prepared_cursor() as cursor:
        cursor.execute(_EVER_SHARED, {"contest": contest.id})
        return [(Pair(*pair), allowed_at) for *pair, allowed_at in cursor.fetchall()]
