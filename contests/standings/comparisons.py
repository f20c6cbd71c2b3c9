"""Compare the rules, problems and teams of a published document with the ledger.

Each function yields comparisons, and the checker stops at the first one whose values differ.
So a later comparison may rely on the earlier ones: once the lists of teams are equal, every
published team has a row. Standard library only.
"""

import hashlib
import json
import re
from collections.abc import Iterator, Mapping

from contests.standings import on_record
from contests.standings.on_record import Row, Rows, VersionFacts
from contests.standings.personal import late_rule, personal_rule, recorded_timetable
from contests.standings.points import as_configured
from contests.standings.published import WITH_INDEPENDENT_POINTS, Document, moment, problem_of
from contests.standings.published_values import version_member, worth_member

Comparison = tuple[str, object, object]
"""A subject in words, its published value, and its value in the ledger."""
SHOWN_TEXTS = ("affiliation", "name")
"""The texts of a team that results show, and whose salts they therefore give out."""
SALT = re.compile("(?:[0-9a-f]{32})?")
WITH_AFFILIATIONS = 2
"""The first version of the document's format that has teams' affiliations."""


def compare_contest(document: Document, rows: Rows) -> Iterator[Comparison]:
    """Compare the contest's name, rules, problems and teams."""
    [activity] = rows["activity"].values()
    yield "the contest", document["activity"], activity["slug"]
    yield "the title", document["title"], activity["title"]
    yield from _compare_rules(document["rules"], rows)
    yield from _compare_problems(document["problems"], rows)
    yield from _compare_teams(document, rows)


def _compare_rules(rules: Document, rows: Rows) -> Iterator[Comparison]:
    # One moment can be written in several ways, so times are compared as moments.
    published = {
        **rules,
        "startsAt": moment(rules["startsAt"]),
        "endsAt": on_record.moment_if_any(rules["endsAt"]),
        "removed": [[moment(begin), moment(end)] for begin, end in rules["removed"]],
    }
    for name, recorded in on_record.recorded_rules(rows).items():
        yield f"the rule {name}", published[name], recorded

    times = recorded_timetable(rows)
    yield "personal time", rules.get("personal", []), personal_rule(times)
    yield "the rule for late work", rules.get("late", []), late_rule(times)


def _compare_problems(problems: list[Document], rows: Rows) -> Iterator[Comparison]:
    assignments = on_record.assignments_by_name(rows)
    published = {problem["id"]: float(problem["points"]) for problem in problems}
    recorded = {name: float(row["points"]) for name, row in assignments.items()}
    yield "the table of points", published, recorded

    # A name that was published twice is only once in the table above.
    names = sorted(problem["id"] for problem in problems)
    yield "the list of problems", names, sorted(assignments)


def _compare_teams(document: Document, rows: Rows) -> Iterator[Comparison]:
    participants = rows.get("participant", {})
    published = sorted(team["id"] for team in document["teams"])
    yield "the list of teams", published, sorted(participants)

    teams = {team["id"]: team for team in document["teams"]}
    disqualified = sorted(key for key, team in teams.items() if team.get("disqualified"))
    recorded = sorted(row["team_id"] for row in rows.get("disqualification", {}).values())
    yield "the list of disqualified teams", disqualified, recorded

    # A document without salts is about a ledger whose digests have none.
    no_salts = dict.fromkeys(SHOWN_TEXTS, "")
    salts = document.get("salts", dict.fromkeys(teams, no_salts))
    yield "the list of teams with salts", sorted(salts), sorted(teams)

    grades = on_record.recorded_grades(rows)
    for key, team in teams.items():
        yield f"the list of grades by hand of {team['name']}", team.get("grades", {}), grades[key]
        compared = _compare_team(team, participants[key], salts[key], document["version"])
        for subject, said, true in compared:
            yield f"{subject} of {team['name']}", said, true


def _compare_team(
    team: Document,
    row: Row,
    salts: Mapping[str, str],
    format_version: int,
) -> Iterator[Comparison]:
    yield "the list of salts", sorted(salts), list(SHOWN_TEXTS)
    yield "the name", _salted_digest(team["name"], salts["name"]), row["name"]
    if format_version >= WITH_AFFILIATIONS:
        affiliation = _salted_digest(team.get("affiliation", ""), salts["affiliation"])
        yield "the affiliation", affiliation, row["affiliation"]
    yield "the groups", team["groups"], sorted(json.loads(row["groups"]))
    yield "whether it is ranked", team["ranked"], row["ranked"] == "true"
    yield "the jury's penalty", team["penaltyMinutes"], int(row["penalty_minutes"])


def _salted_digest(text: str, salt: str) -> str:
    """Return a text as the ledger has it."""
    # A longer salt could swallow the beginning of the text.
    if not SALT.fullmatch(salt):
        return "a text with a malformed salt"
    return hashlib.sha256(f"{salt}{text}".encode()).hexdigest()


def compare_versions(document: Document, rows: Rows, facts: VersionFacts) -> Iterator[Comparison]:
    """Compare how each problem gives points: its scaling, and the versions that judged it."""
    format_version = document["version"]
    assignments = on_record.assignments_by_name(rows)
    scaled = on_record.scaled_lanes(rows, format_version=format_version)
    used = _used_versions(document)
    recorded = {version: row for versions in facts.values() for version, row in versions.items()}

    for problem in document["problems"]:
        name = problem["id"]
        assignment = assignments[name]
        lane = assignment["lane_id"]
        yield f"whether problem {name} is scaled", problem.get("scaled", False), lane in scaled

        if format_version >= WITH_INDEPENDENT_POINTS:
            worth = on_record.recorded_worth(rows, lane)
            member = worth and worth_member(worth)
            yield f"the earlier worth of problem {name}", problem.get("earlierWorth"), member

        # A version without facts is not on record, so the ledger cannot contradict its name.
        if assignment["version_id"] or problem["version"] in recorded:
            present = on_record.present_version(assignment, facts)
            yield f"the version of problem {name}", problem["version"], present

        published = problem["versions"]
        versions = sorted(used[name] & recorded.keys())
        yield f"the list of versions of problem {name}", sorted(published), versions

        config = on_record.config_of(assignment, rows)
        for version in versions:
            row = recorded[version]
            points = as_configured(on_record.points_of(row), config, version=version)
            subject = f"version {row['number']} of problem {name}"
            yield subject, published[version], version_member(points)


def _used_versions(document: Document) -> dict[str, set[str]]:
    """Return, for each problem, its present version and those that judged its results."""
    used = {problem["id"]: {problem["version"]} for problem in document["problems"]}
    for result in document["results"]:
        if "version" in result:
            used[problem_of(result)].add(result["version"])
    return used


def unproved_versions(document: Document, rows: Rows, facts: VersionFacts) -> Iterator[str]:
    """Yield the problems whose published version has no facts, although an earlier one has."""
    assignments = on_record.assignments_by_name(rows)
    for problem in document["problems"]:
        present = on_record.present_version(assignments[problem["id"]], facts)
        if present not in (None, problem["version"]):
            yield problem["id"]
