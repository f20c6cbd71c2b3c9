"""Read a contest's rules, problems and teams from the ledger, as a published document has them. Standard library only."""

import hashlib
import json
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from datetime import datetime
from typing import Any

from contests.standings.personal import late_rule, personal_rule, recorded_timetable
from contests.standings.points import Subtask, VersionPoints, as_configured, asks_to_scale
from contests.standings.published import WITH_INDEPENDENT_POINTS, Document, moment, problem_of
from contests.standings.without_facts import RecordedWorth
from judging.text import instant

Rows = Mapping[str, Mapping[str, Mapping[str, Any]]]
"""The rows of one contest by table and id, each column as text."""
FactRows = Mapping[str, Mapping[str, Mapping[str, Any]]]
"""The facts of versions, by problem and version."""
Fact = tuple[str, object, object]
"""A difference: its subject, the published value and the ledger's value."""
SHOWN_TEXTS = ("affiliation", "name")
"""The texts of a team that results show, and whose salts they therefore give out."""
SALT = re.compile("(?:[0-9a-f]{32})?")


def facts_of_contest(document: Document, rows: Rows) -> Iterator[Fact]:
    """Yield every rule, problem and team of a document beside what the ledger has."""
    [activity] = rows["activity"].values()
    yield "the contest", document["activity"], activity["slug"]
    yield "the title", document["title"], activity["title"]
    rules = {**document["rules"], "startsAt": moment(document["rules"]["startsAt"]), "endsAt": _moment(document["rules"]["endsAt"])}
    rules["removed"] = [[moment(begin), moment(end)] for begin, end in rules["removed"]]
    yield from ((f"the rule {name}", rules[name], true) for name, true in _rules(rows).items())
    times = recorded_timetable(rows)
    yield "personal time", document["rules"].get("personal", []), personal_rule(times)
    yield "the rule for late work", document["rules"].get("late", []), late_rule(times)
    published = {problem["id"]: float(problem["points"]) for problem in document["problems"]}
    yield "the table of points", published, {name: float(task["points"]) for name, task in _problems(rows).items()}
    yield "the list of problems", sorted(problem["id"] for problem in document["problems"]), sorted(_problems(rows))
    teams = {team["id"]: team for team in document["teams"]}
    known = rows.get("participant", {})
    yield "the list of teams", sorted(team["id"] for team in document["teams"]), sorted(known)
    disqualified = sorted(row["team_id"] for row in rows.get("disqualification", {}).values())
    yield "the list of disqualified teams", sorted(key for key, team in teams.items() if team.get("disqualified")), disqualified
    salts = document.get("salts", dict.fromkeys(teams, dict.fromkeys(SHOWN_TEXTS, "")))
    yield "the list of teams with salts", sorted(salts), sorted(teams)
    grades = _grades(rows)
    for key, team in teams.items():
        yield f"the list of grades by hand of {team['name']}", team.get("grades", {}), grades[key]
        for name, said, true in _facts_of_team(team, known[key], salts[key], version=document["version"]):
            yield f"{name} of {team['name']}", said, true


def facts_of_versions(document: Document, rows: Rows, facts: FactRows) -> Iterator[Fact]:
    """Yield each problem's present version, and the facts of that and of its results' versions, beside what the ledger has."""
    recorded = {version: row for versions in facts.values() for version, row in versions.items()}
    used: dict[str, set[str]] = {problem["id"]: {problem["version"]} for problem in document["problems"]}
    for result in document["results"]:
        if "version" in result:
            used[problem_of(result)].add(result["version"])
    assignments = _problems(rows)
    scaled = scaled_lanes(rows, version=document["version"])
    for problem in document["problems"]:
        name, assignment = problem["id"], assignments[problem["id"]]
        is_scaled = assignment["lane_id"] in scaled
        yield f"whether problem {name} is scaled", problem.get("scaled", False), is_scaled
        if document["version"] >= WITH_INDEPENDENT_POINTS:
            recorded_at_upgrade = recorded_worth(rows, assignment["lane_id"])
            member = recorded_at_upgrade and worth_member(recorded_at_upgrade)
            yield f"the earlier worth of problem {name}", problem.get("earlierWorth"), member
        # A version without facts is not on record, so the ledger cannot contradict a document that names one.
        if assignment["version_id"] or problem["version"] in recorded:
            yield f"the version of problem {name}", problem["version"], _present_version(assignment, facts)
        versions = used[name] & recorded.keys()
        yield f"the list of versions of problem {name}", sorted(problem["versions"]), sorted(versions)
        for version in sorted(versions):
            points = as_configured(_points_of(recorded[version]), _config_of(assignment, rows), version=version)
            yield f"version {recorded[version]['number']} of problem {name}", problem["versions"][version], version_member(points)


def scaled_lanes(rows: Rows, *, version: int) -> set[str]:
    """Return the lanes that a document of this version calls scaled. Older ones scale only for an own judge."""
    table = "assignment" if version >= WITH_INDEPENDENT_POINTS else "own_judge"
    return {row["lane_id"] for row in rows.get(table, {}).values() if asks_to_scale(_config_of(row, rows))}


def recorded_worth(rows: Rows, lane: str) -> RecordedWorth | None:
    """Return what the upgrade recorded of a problem, if anything."""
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


def worth_member(recorded: RecordedWorth) -> dict[str, object]:
    """Return a recorded worth as a document writes it."""
    return {
        "since": instant(recorded.since),
        "maxScore": score_text(recorded.max_score),
        "points": score_text(recorded.points),
        "ignoresScaling": recorded.ignores_scaling,
        "forAccepted": recorded.is_for_accepted,
    }


def own_judge_since(rows: Rows, lane: str) -> datetime | None:
    """Return from when on a problem's results have the mark of an own judge, if they do."""
    own_judges = rows.get("own_judge", {}).values()
    return next((moment(row["since"]) for row in own_judges if row["lane_id"] == lane), None)


def unproved_versions(document: Document, rows: Rows, facts: FactRows) -> Iterator[str]:
    """Yield the problems whose earlier versions have facts, while the one that is published as present has none."""
    assignments = _problems(rows)
    for problem in document["problems"]:
        assignment = assignments[problem["id"]]
        if _present_version(assignment, facts) not in (None, problem["version"]):
            yield problem["id"]


def _present_version(assignment: Mapping[str, Any], facts: FactRows) -> str | None:
    """Return the version that an assignment is pinned to, else its problem's newest one with facts."""
    versions = facts.get(assignment["problem_id"], {})
    return assignment["version_id"] or max(versions, key=lambda version: int(versions[version]["number"]), default=None)


def _config_of(assignment: Mapping[str, Any], rows: Rows) -> object:
    configuration = rows.get("configuration", {}).get(assignment["lane_id"])
    try:
        return json.loads(configuration["config"]) if configuration else {}
    except ValueError:
        return {}


def _points_of(row: Mapping[str, Any]) -> VersionPoints:
    subtasks = tuple(Subtask(subtask["id"], subtask["points"]) for subtask in json.loads(row["subtasks"]))
    max_score = None if row["max_score"] is None else float(row["max_score"])
    return VersionPoints(max_score, subtasks, "is_one_point" in row)


def version_member(points: VersionPoints) -> dict[str, object]:
    """Return a version's facts as a document writes them."""
    subtasks = [{"id": subtask.id, "points": score_text(subtask.points)} for subtask in points.subtasks]
    member: dict[str, object] = {"maxScore": score_text(points.max_score), "subtasks": subtasks}
    if points.is_one_point:
        member["onePoint"] = True
    return member


def score_text(number: str | float | None) -> str | None:
    """Return a number of the ledger as a document writes a score."""
    return None if number is None else repr(float(number))


def problem_of_lane(rows: Rows) -> dict[str, str]:
    """Return the published name of the problem whose submissions have this lane."""
    return {task["lane_id"]: name for name, task in _problems(rows).items()}


def _rules(rows: Rows) -> dict[str, object]:
    [activity] = rows["activity"].values()
    removed = sorted([moment(cut["starts_at"]), moment(cut["ends_at"])] for cut in rows.get("interruption", {}).values())
    return {
        "scoring": activity["scoring"],
        "startsAt": moment(activity["opens_at"] or activity["created_at"]),
        "endsAt": _moment(activity["closes_at"]),
        "penaltyMinutes": int(activity["penalty_minutes"]),
        "compileErrorsCost": activity["compile_errors_cost"] == "true",
        "removed": removed,
    }


def _problems(rows: Rows) -> dict[str, Mapping[str, Any]]:
    return {f"{rows['round'][task['round_id']]['position']}/{task['slug']}": task for task in rows.get("assignment", {}).values()}


def _grades(rows: Rows) -> dict[str, dict[str, object]]:
    """Return the grades by hand, by team and problem."""
    assignments = {task["id"]: name for name, task in _problems(rows).items()}
    found: dict[str, dict[str, object]] = defaultdict(dict)
    for row in rows.get("grade", {}).values():
        problem = assignments.get(row["assignment_id"], "an unknown problem")
        found[row["team_id"]][problem] = grade_member(row["points"], row["max_score"], row.get("measure", ""), at=moment(row["at"]))
    return found


def grade_member(points: str | float | None, max_score: str | float | None, measure: str, *, at: datetime) -> dict[str, object]:
    """Return a grade as a document writes it. Its note is never published."""
    member: dict[str, object] = {"points": score_text(points), "maxScore": score_text(max_score), "at": instant(at)}
    if measure:
        member["measure"] = measure
    return member


def _facts_of_team(team: Mapping[str, Any], row: Mapping[str, Any], salts: Mapping[str, str], *, version: int) -> Iterator[Fact]:
    yield "the list of salts", sorted(salts), list(SHOWN_TEXTS)
    yield "the name", _salted_digest(team["name"], salts["name"]), row["name"]
    if version > 1:
        yield "the affiliation", _salted_digest(team.get("affiliation", ""), salts["affiliation"]), row["affiliation"]
    yield "the groups", team["groups"], sorted(json.loads(row["groups"]))
    yield "whether it is ranked", team["ranked"], row["ranked"] == "true"
    yield "the jury's penalty", team["penaltyMinutes"], int(row["penalty_minutes"])


def _salted_digest(text: str, salt: str) -> str:
    """Return a text as the ledger has it. A longer salt could swallow the beginning of the text, so it gives no digest."""
    if not SALT.fullmatch(salt):
        return "a text with a malformed salt"
    return hashlib.sha256(f"{salt}{text}".encode()).hexdigest()


def _moment(text: str | None) -> object:
    return moment(text) if text else None
