"""Read texts that change whenever the rows behind a team's page change, with one statement.

These markers decide no access, and never leave the server. `fingerprints.py` makes digests of
those that a reader may learn about.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Any, NamedTuple
from uuid import UUID

from config.shared.database import prepared_cursor
from contests.registry import STALE
from judging.ledger.restarts import SERVER_RUN

# A table's alias stands for its whole row here, so a new column is covered by itself.
# Add a new table if teams' pages show its rows.
# After a restart of the database the rows can have gone back, so the server's run counts too.
_SETUP = f"""
md5(concat_ws('/', activity, {SERVER_RUN},
    (SELECT options FROM contests_contestoptions options WHERE options.activity_id = activity.id),
    (SELECT string_agg(pause::text, ',' ORDER BY pause.id)
        FROM contests_interruption pause WHERE pause.activity_id = activity.id),
    (SELECT string_agg(concat(assignment, problem.title,
            (SELECT count(*) FROM judging_problemversion WHERE problem_id = problem.id),
            (SELECT config FROM judging_lane WHERE id = assignment.lane_id),
            (SELECT digests FROM contests_checkedwarnings WHERE assignment_id = assignment.id),
            ARRAY(SELECT file_id FROM contests_statementpdf
                WHERE assignment_id = assignment.id ORDER BY language)),
            ',' ORDER BY assignment.id)
        FROM contests_round part
            JOIN contests_assignment assignment ON assignment.round_id = part.id
            JOIN judging_problem problem ON problem.id = assignment.problem_id
        WHERE part.activity_id = activity.id)))
"""


class SubmissionMarkers(NamedTuple):
    """A team's submissions in one part, as texts that change with them.

    contests/sql/submission_markers.sql makes them.
    Those that came after the team's end stand apart for each problem, which is their `late_lane`.
    """

    part: str
    late_lane: UUID | None
    is_waiting: bool
    identities: str
    states: str
    results: str
    progress: str | None


class TeamMarkers(NamedTuple):
    """A team's submissions, and a text that changes with the features' rows about the team."""

    sent: Sequence[SubmissionMarkers] = ()
    of_features: str = ""


@dataclass(frozen=True, slots=True)
class ChangeMarkers:
    """The markers of one contest, and of some of its teams."""

    setup: str
    """It changes with the contest's settings and problems. Empty if there is no such contest."""
    teams: dict[int | None, TeamMarkers]
    """By account. If no account has a team, None has the markers of a team without any rows.

    The page that such teams share is rendered with those.
    """


@cache
def _statement() -> str:
    # The features' queries refer to the alias `team`.
    of_features = ", ".join(["''", *(f"({query})" for query in STALE)])
    of_submissions = ", ".join(f"sent.{name}" for name in SubmissionMarkers._fields)
    # Each parameter stands in a subquery, which hides its value from PostgreSQL.
    # Otherwise each call is planned anew, and that costs most of its time.
    return f"""
    WITH contest AS MATERIALIZED (
        SELECT activity.id, {_SETUP} AS setup
        FROM contests_activity activity WHERE activity.slug = (SELECT %(slug)s::text)
    ), team AS MATERIALIZED (
        SELECT * FROM contests_participant WHERE activity_id = (SELECT id FROM contest)
            AND user_id = ANY ((SELECT string_to_array(%(accounts)s, ','))::integer[]))
    SELECT contest.setup, team.user_id, concat_ws('/', {of_features}), {of_submissions}
    FROM contest
        LEFT JOIN team ON true
        LEFT JOIN contest_submission_markers(ARRAY(SELECT id FROM team)) sent ON sent.team_id = team.id
    ORDER BY sent.part, sent.late_lane
    """


def read_markers(slug: str, accounts: Collection[int]) -> ChangeMarkers:
    """Read the markers. Do this first, because a page must not be older than its fingerprints."""
    values: dict[str, Any] = {"slug": slug, "accounts": ",".join(map(str, accounts))}
    with prepared_cursor() as cursor:
        cursor.execute(_statement(), values)
        rows = cursor.fetchall()

    sent = defaultdict(list)
    of_features = {}
    for _, account, text, part, *texts in rows:
        of_features[account] = text
        if part is not None:
            sent[account].append(SubmissionMarkers(part, *texts))
    teams = {account: TeamMarkers(sent[account], text) for account, text in of_features.items()}
    return ChangeMarkers(setup=rows[0][0] if rows else "", teams=teams)
