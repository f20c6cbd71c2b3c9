"""The rules, problems and teams that published standings follow from."""

import hashlib
from collections import defaultdict
from collections.abc import Mapping
from typing import Any
from uuid import UUID

from contests.models import Activity, ManualGrade, Participant, disqualification_of
from contests.publishing.results import Rows
from contests.scoreboard.board import assignments_of
from contests.scoreboard.facts import present_points, version_points
from contests.standings.comparisons import SHOWN_TEXTS
from contests.standings.compute import Scoring
from contests.standings.personal import late_rule, personal_rule
from contests.standings.points import as_configured
from contests.standings.published import VERSION, problem_of, subtasks_in
from contests.standings.published_values import grade_member, version_member, worth_member
from contests.visibility.access import clock_start
from judging.json_documents import read_object
from judging.ledger.records import canonical
from judging.models import Result
from judging.text import instant


def basis_of(activity: Activity, rows: Rows) -> dict[str, Any]:
    """Return the members of a document that its standings follow from."""
    return {
        "version": VERSION,
        "results": rows,
        "rules": _rules(activity),
        "problems": _problems(activity, rows),
        "teams": _teams(activity),
        "subtasks": _subtasks(rows) if activity.scoring == Scoring.SUBTASKS else {},
    }


def salts_of(activity: Activity) -> dict[str, dict[str, str]]:
    """Return by team the salts of the texts that results show. The others stay secret, so that nobody can guess a seat or a reason."""
    teams = Participant.objects.filter(activity=activity).values_list("id", "salts")
    return {str(team): {column: salts.get(column, "") for column in SHOWN_TEXTS} for team, salts in teams}


def without_one_point(basis: Mapping[str, Any]) -> dict[str, Any]:
    """Return a basis in which a highest score of 1 stands for pass-fail, as it did before version 6."""
    problems = []
    for problem in basis["problems"]:
        versions = {version: _without(facts, "onePoint") for version, facts in problem["versions"].items()}
        problems.append({**problem, "versions": versions})
    return {**basis, "problems": problems}


def as_version_9(basis: Mapping[str, Any]) -> dict[str, Any]:
    """Return a basis without what the upgrade to version 10 has added. The measures of later grades stay, since those are changes."""
    results = [result if result.get("byHand") else _without(result, "measure") for result in basis["results"]]
    problems = []
    for problem in basis["problems"]:
        was_ignored = ["scaled"] if problem.get("earlierWorth", {}).get("ignoresScaling") else []
        problems.append(_without(problem, "earlierWorth", *was_ignored))
    return {**basis, "version": 9, "results": results, "problems": problems}


def as_version_2(basis: Mapping[str, Any]) -> dict[str, Any]:
    """Return a basis without the members that versions 3 and 10 add."""
    basis = as_version_9(basis)
    results = [_without(result, "version") for result in basis["results"]]
    problems = [_without(problem, "version", "versions") for problem in basis["problems"]]
    return {**basis, "version": 2, "results": results, "problems": problems}


def _without(members: Mapping[str, Any], *names: str) -> dict[str, Any]:
    return {name: value for name, value in members.items() if name not in names}


def as_version_1(basis: Mapping[str, Any]) -> dict[str, Any]:
    """Return a basis without the members that version 2 always has. Those of rulings stay, since they change the results."""
    teams = [_without(team, "affiliation") for team in basis["teams"]]
    return _without(as_version_2(basis), "version") | {"teams": teams}


def digest(basis: Mapping[str, Any]) -> str:
    """SHA-256, in hexadecimal, by which two sets of results are told apart, with the rules, problems and teams around them."""
    return hashlib.sha256(canonical(basis)).hexdigest()


def _rules(activity: Activity) -> dict[str, object]:
    times = activity.timetable(of_all=True)
    personal, late = personal_rule(times), late_rule(times)
    return {
        "scoring": str(activity.scoring),
        "startsAt": instant(clock_start(activity)),
        "endsAt": instant(activity.closes_at) if activity.closes_at else None,
        "penaltyMinutes": activity.penalty_minutes,
        "compileErrorsCost": activity.compile_errors_cost,
        "removed": [[instant(cut.starts_at), instant(cut.ends_at)] for cut in activity.interruptions.all()],
        **({"personal": personal} if personal else {}),
        **({"late": late} if late else {}),
    }


def _problems(activity: Activity, rows: Rows) -> list[dict[str, object]]:
    """Return each problem with the facts of its present version, and of those that its results are of."""
    tasks = list(assignments_of(activity))
    present_of = present_points(tasks)
    judged_by = defaultdict(set)
    for row in rows:
        if "version" in row:
            judged_by[problem_of(row)].add(str(row["version"]))
    facts = version_points(version for versions in judged_by.values() for version in versions)
    problems: list[dict[str, object]] = []
    for task in tasks:
        name = f"{task.round.position}/{task.slug}"
        present = present_of[str(task.lane_id)]
        versions = {version: as_configured(facts[version], present.config, version=version) for version in judged_by[name] & facts.keys()}
        if present.id and present.facts:
            versions[present.id] = present.facts
        problems.append(
            {
                "id": name,
                "title": task.problem.title,
                "points": task.points,
                "version": present.id,
                "versions": {version: version_member(points) for version, points in versions.items()},
                **({"scaled": True} if present.is_scaled else {}),
                **({"earlierWorth": worth_member(present.recorded)} if present.recorded else {}),
            }
        )
    return problems


def _teams(activity: Activity) -> list[dict[str, object]]:
    grades: dict[UUID, dict[str, object]] = defaultdict(dict)
    for grade in ManualGrade.objects.filter(team__activity=activity).select_related("assignment__round"):
        problem = f"{grade.assignment.round.position}/{grade.assignment.slug}"
        grades[grade.team_id][problem] = grade_member(grade.points, grade.max_score, grade.measure, at=grade.at)
    teams = Participant.objects.filter(activity=activity).select_related("disqualification").order_by("id")
    return [_team(team, grades[team.id]) for team in teams]


def _team(team: Participant, grades: Mapping[str, object]) -> dict[str, object]:
    return {
        "id": str(team.id),
        "name": team.name,
        "groups": sorted(team.groups),
        "ranked": team.ranked,
        "penaltyMinutes": team.penalty_minutes,
        "affiliation": team.affiliation,
        **({"disqualified": True} if disqualification_of(team) else {}),
        **({"grades": grades} if grades else {}),
    }


def _subtasks(rows: Rows) -> dict[str, list[float]]:
    jobs = [UUID(str(row["job"])) for row in rows if "job" in row]
    told = Result.objects.filter(job__in=jobs).values_list("job", "props")
    return {str(job): list(subtasks_in(read_object(props))) for job, props in told}
