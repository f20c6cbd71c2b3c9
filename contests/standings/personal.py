"""Personal time and late work in published results, and the same from the ledger. Standard library only."""

from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Any

from contests.standings.compute import MINUTE, TeamClock
from contests.standings.late import LatePenalty, LateWork
from contests.standings.timetable import Part, Timetable, Window, team_clock


def personal_rule(times: Timetable) -> list[dict[str, object]]:
    """Return each team's start and end in each round where they are its own."""
    return [
        {"team": own.team, "round": own.part.position, "startedAt": _text(own.started_at), "endsAt": _text(own.ends_at)}
        for own in times.personal()
    ]


def published_clocks(document: Mapping[str, Any], start: datetime) -> dict[tuple[str, str], TeamClock]:
    """Return the teams' own clocks in a document, by team and problem."""
    return {
        (own["team"], problem["id"]): team_clock(_moment(own["startedAt"]), _moment(own["endsAt"]), since=start)
        for own in document["rules"].get("personal", ())
        for problem in document["problems"]
        if problem["id"].startswith(f"{own['round']}/")
    }


def late_rule(times: Timetable) -> list[dict[str, object]]:
    """Return the terms of each round that takes late work."""
    return [
        {"round": part.position, "deadline": _text(part.period.end), "percentPerDay": part.late.percent_per_day, "days": part.late.days}
        for part in times.parts
        if part.late
    ]


def published_late_work(document: Mapping[str, Any], start: datetime) -> dict[str, LateWork]:
    """Return the terms of late work in a document, by problem."""
    found = {}
    for rule in document["rules"].get("late", ()):
        work = LateWork(datetime.fromisoformat(rule["deadline"]) - start, LatePenalty(rule["percentPerDay"], rule["days"]))
        for problem in document["problems"]:
            if problem["id"].startswith(f"{rule['round']}/"):
                found[problem["id"]] = work
    return found


def recorded_timetable(rows: Mapping[str, Mapping[str, Mapping[str, Any]]]) -> Timetable:
    """Return the timetable that follows from a contest's rows in the ledger."""
    [contest] = rows["activity"].values()
    lengths = {row["round_id"]: int(row["minutes"]) * MINUTE for row in rows.get("window_length", {}).values()}
    late = {row["round_id"]: LatePenalty(int(row["percent_per_day"]), int(row["days"])) for row in rows.get("late_period", {}).values()}
    parts = [
        Part.within(
            _window(contest),
            _window(row),
            id_=key,
            position=int(row["position"]),
            title=row["title"],
            length=lengths.get(key),
            late=late.get(key),
        )
        for key, row in rows.get("round", {}).items()
    ]
    own = {(row["team_id"], row["round_id"]): row for row in rows.get("personal_time", {}).values()}
    read = datetime.fromisoformat
    return Timetable(
        parts=tuple(sorted(parts, key=lambda part: part.position)),
        stops=tuple((read(row["starts_at"]), read(row["ends_at"])) for row in rows.get("interruption", {}).values()),
        starts={key: read(row["started_at"]) for key, row in own.items() if row["started_at"]},
        extras={key: int(row["extra_minutes"]) * MINUTE for key, row in own.items()},
        disqualified=frozenset(row["team_id"] for row in rows.get("disqualification", {}).values()),
    )


def _window(row: Mapping[str, Any]) -> Window:
    return Window(_moment(row["opens_at"]), _moment(row["closes_at"]))


def _moment(text: str | None) -> datetime | None:
    return datetime.fromisoformat(text) if text else None


def _text(moment: datetime | None) -> str | None:
    return f"{moment.astimezone(UTC):%Y-%m-%dT%H:%M:%S.%f}Z" if moment else None
