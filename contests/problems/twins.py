"""Find the other uses of a contest's problems: the same problem, a copy of it, or its package dropped once more."""

from typing import NamedTuple
from uuid import UUID

from config.shared.database import database_now, prepared_cursor
from contests.models import Activity
from contests.models.problems import InheritedHiding
from contests.visibility.hidden_twins import OWN_PROBLEMS, secret_twins, twins_among

# A copy for practice is left out: it shows no more than its original says. So are two contests that no account can both reach.
# So are other organizers' contests: by listing a login, anybody could otherwise learn which problems they keep secret.
_TWINS = f"""
WITH own AS ({OWN_PROBLEMS}), twins AS MATERIALIZED (
    SELECT ours.lane_id AS own_lane, r.activity_id, a.lane_id FROM ({twins_among("own", "contests_assignment")}) pairs
        JOIN contests_assignment ours ON ours.id = pairs.own
        JOIN contests_assignment a ON a.id = pairs.twin
        JOIN contests_round r ON r.id = a.round_id
        JOIN contests_activity other ON other.id = r.activity_id
        JOIN contests_activity mine ON mine.id = %(contest)s AND mine.organization_id IS NOT DISTINCT FROM other.organization_id
    WHERE NOT EXISTS (SELECT FROM contests_practicecopy p WHERE p.copy_id IN (r.activity_id, %(contest)s))
), sharing AS MATERIALIZED (
    SELECT c.id FROM contests_activity c WHERE c.id IN (SELECT activity_id FROM twins) AND (
        %(contest)s IN (c.id, c.practice_for_id)
        OR EXISTS (SELECT FROM contests_activity here WHERE here.id = %(contest)s AND here.practice_for_id = c.id)
        OR EXISTS (SELECT FROM contests_participant theirs JOIN contests_participant ours USING (user_id)
            WHERE theirs.activity_id = c.id AND ours.activity_id = %(contest)s))
)
SELECT own_lane::text, activity_id, lane_id::text, activity_id IN (SELECT id FROM sharing) FROM twins
WHERE activity_id IN (SELECT id FROM sharing)
    OR EXISTS (SELECT FROM contests_activity c WHERE c.id IN (twins.activity_id, %(contest)s) AND (c.public OR c.enrolment_open))
ORDER BY 1, 2, 3
"""


class Twin(NamedTuple):
    """The problem in `own_lane` is also in this `lane` of a `contest`, which can be the same one."""

    own_lane: str
    contest: UUID
    lane: str
    shares_teams: bool
    """True if an account takes part in both contests, or if one is the practice session of the other."""


def read_twins(contest: UUID) -> tuple[Twin, ...]:
    """Return the other uses of a contest's problems, with one query."""
    with prepared_cursor() as cursor:
        cursor.execute(_TWINS, {"contest": contest})
        return tuple(Twin(*row) for row in cursor.fetchall())


def keep_hiding(contest: UUID) -> None:
    """Call this before a contest loses a problem or a team. What its secrets have hidden then stays hidden for later secrets."""
    others = {twin.contest for twin in read_twins(contest)} - {contest}
    rows = []
    for other in Activity.objects.filter(id__in=others):
        rows += [
            InheritedHiding(problem=twin.problem, secret=twin.secret, team_id=twin.team, moment=twin.inherited_at)
            for twin in secret_twins(other, at=database_now())
            if twin.inherited_at
        ]
    InheritedHiding.objects.bulk_create(rows, ignore_conflicts=True)
