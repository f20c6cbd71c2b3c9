"""Read a contest's rules, problems and grades from the rows that the ledger has of it.

`comparisons.py` compares them with a published document. Standard library only.
"""

import json
from collections import defaultdict
from collections.abc import Mapping
from datetime import datetime
from typing import Any

from contests.standings.points import Subtask, VersionPoints, asks_to_scale
from contests.standings.published import WITH_INDEPENDENT_POINTS, moment
from contests.standings.published_values import grade_member
from contests.standings.without_facts import RecordedWorth

Row = Mapping[str, Any]
"""The columns of a row as texts. A boolean is "true" or "false", and NULL is None."""
Rows = Mapping[str, Mapping[str, Row]]
"""The rows of one contest, by table and id. `contests/audited.py` lists the tables."""
VersionFacts = Mapping[str, Mapping[str, Row]]
"""The highest score and the subtasks of problems' versions, by problem and version."""


def scaled_lanes(rows: Rows, *, format_version: int) -> set[str]:
    """Return the lanes that a document of this format calls scaled."""
    # Older formats scale only the problems that the jury's own function or image judges.
    table = "assignment" if format_version >= WITH_INDEPENDENT_POINTS else "own_judge"
    candidates = rows.get(table, {}).values()
    return {row["lane_id"] for row in candidates if asks_to_scale(config_of(row, rows))}


def recorded_worth(rows: Rows, lane: str) -> RecordedWorth | None:
    """Return the points that a problem had when the site moved to today's rule, if recorded."""
    for row in rows.get("earlier_worth", {}).values():
        if row["lane_id"] == lane:
            return RecordedWorth(
                since=moment(row["since"]),
                max_score=None if row["max_score"] is None else float(row["max_score"]),
                points=float(row["points"]),
                ignores_scaling=row["ignores_scaling"] == "true",
                is_for_accepted=row["is_for_accepted"] == "true",
            )
    return None


def own_judge_since(rows: Rows, lane: str) -> datetime | None:
    """Return from when on a problem's results have the mark of an own judge, if they do."""
    own_judges = rows.get("own_judge", {}).values()
    return next((moment(row["since"]) for row in own_judges if row["lane_id"] == lane), None)


def present_version(assignment: Row, facts: VersionFacts) -> str | None:
    """Return the version that an assignment is pinned to, else its problem's newest one with facts."""
    versions = facts.get(assignment["problem_id"], {})
    newest = max(versions, key=lambda version: int(versions[version]["number"]), default=None)
    return assignment["version_id"] or newest


def config_of(assignment: Row, rows: Rows) -> object:
    """Return the configuration that the contest lays over a problem's package."""
    configuration = rows.get("configuration", {}).get(assignment["lane_id"])
    try:
        return json.loads(configuration["config"]) if configuration else {}
    except ValueError:
        return {}


def points_of(row: Row) -> VersionPoints:
    """Return how a version gives points."""
    subtasks = tuple(Subtask(subtask["id"], subtask["points"]) for subtask in json.loads(row["subtasks"]))
    max_score = None if row["max_score"] is None else float(row["max_score"])
    # The ledger has this column only where it is true.
    return VersionPoints(max_score, subtasks, "is_one_point" in row)


def problem_of_lane(rows: Rows) -> dict[str, str]:
    """Return the published name of the problem whose submissions have this lane."""
    return {assignment["lane_id"]: name for name, assignment in assignments_by_name(rows).items()}


def recorded_rules(rows: Rows) -> dict[str, object]:
    """Return the contest's rules, under the names that a document gives them."""
    [activity] = rows["activity"].values()
    removed = sorted([moment(cut["starts_at"]), moment(cut["ends_at"])] for cut in rows.get("interruption", {}).values())
    return {
        "scoring": activity["scoring"],
        "startsAt": moment(activity["opens_at"] or activity["created_at"]),
        "endsAt": moment_if_any(activity["closes_at"]),
        "penaltyMinutes": int(activity["penalty_minutes"]),
        "compileErrorsCost": activity["compile_errors_cost"] == "true",
        "removed": removed,
    }


def assignments_by_name(rows: Rows) -> dict[str, Row]:
    """Return the problems by their published names, such as "1/A": the part and the letter."""
    found = {}
    for assignment in rows.get("assignment", {}).values():
        part = rows["round"][assignment["round_id"]]
        found[f"{part['position']}/{assignment['slug']}"] = assignment
    return found


def recorded_grades(rows: Rows) -> dict[str, dict[str, object]]:
    """Return the grades by hand, by team and problem."""
    assignments = {assignment["id"]: name for name, assignment in assignments_by_name(rows).items()}
    found: dict[str, dict[str, object]] = defaultdict(dict)
    for row in rows.get("grade", {}).values():
        problem = assignments.get(row["assignment_id"], "an unknown problem")
        measure = row.get("measure", "")
        grade = grade_member(row["points"], row["max_score"], measure, at=moment(row["at"]))
        found[row["team_id"]][problem] = grade
    return found


def moment_if_any(text: str | None) -> object:
    return moment(text) if text else None
