"""A contest as other contest systems write it: one ZIP with the files of the ICPC Contest API, and the problems' packages beside them.

The files may be JSON or YAML. Members have the names of the Contest API; those of older forms are read too.
"""

import csv
import io
import json
import re
import tempfile
import zipfile
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from typing import IO, Any

from django.utils import timezone

from contests.errors import PackageRefused
from contests.models import HEX
from contests.problems.packages import letter_at
from judging.text import storable
from runners.agent.errors import Invalid
from runners.agent.packages.archive import unpack
from runners.agent.packages.yaml_documents import parse_yaml

MOST_BYTES = 16 << 20
"""Of one JSON file: five thousand teams have less."""
MOST_PENALTY = timedelta(hours=10)
LATEST_YEAR = 9000
"""Python has no date after the year 9999, and a contest has an end, too."""
LONGEST_GROUP = 64
LENGTH = re.compile(r"(?P<hours>[0-9]{1,4}):(?P<minutes>[0-9]{2}):(?P<seconds>[0-9]{2})(\.[0-9]+)?")
LETTER = r"[-a-zA-Z0-9_]{1,8}"
FORMS = (".json", ".yaml", ".yml")
COLUMNS = ("number", "team", "affiliation", "login", "password", "seat", "group")


@dataclass(frozen=True, slots=True)
class PackagedProblem:
    """A problem of the contest. `place` is the folder or ZIP with its package, None if the contest's ZIP has none."""

    name: str
    title: str
    letter: str
    color: str
    place: Path | None

    @contextmanager
    def opened(self) -> Iterator[IO[bytes]]:
        """Open the problem's package as one ZIP."""
        assert self.place is not None
        with self.place.open("rb") if self.place.is_file() else _zipped(self.place) as content:
            yield content


@dataclass(frozen=True, slots=True)
class ContestPackage:
    """The content of a contest's ZIP. `teams` is a table for `participant_import`; `groups` has the lines of teams in several groups."""

    title: str
    starts_at: datetime | None
    length: timedelta | None
    freeze: timedelta | None
    penalty_minutes: int | None
    problems: tuple[PackagedProblem, ...]
    teams: str
    groups: Mapping[int, list[str]]
    hidden: int


@contextmanager
def opened(content: IO[bytes]) -> Iterator[ContestPackage]:
    """Read a contest's ZIP, whose problems can be opened until the block ends. Raises PackageRefused with what is wrong."""
    with tempfile.TemporaryDirectory(prefix="assize-contest-") as folder:
        try:
            unpack(content, Path(folder))
            found = _read(Path(folder))
        except Invalid as error:
            raise PackageRefused("; ".join(error.faults[:5])) from error
        yield found


def _read(folder: Path) -> ContestPackage:
    places = sorted((path for form in FORMS for path in folder.rglob(f"contest{form}")), key=lambda path: len(path.parts))
    if not places:
        raise PackageRefused("It has no contest.json or contest.yaml. Problems alone are dropped in step 2.")
    said = {str(key).replace("-", "_"): value for key, value in _members(_document(places[0]), places[0].name).items()}
    length, teams = _length(said, "duration"), _listed(places[0].parent, "teams")
    freeze = _length(said, "scoreboard_freeze_duration", "scoreboard_freeze_length")
    frozen_at = _length(said, "scoreboard_freeze")
    table, groups = _teams(places[0].parent, [team for team in teams if not team.get("hidden")])
    return ContestPackage(
        title=str(said.get("formal_name") or said.get("name") or "").strip()[:200],
        starts_at=_moment(said.get("start_time")),
        length=length,
        freeze=length - frozen_at if length and frozen_at and not freeze else freeze,
        penalty_minutes=_penalty(said),
        problems=tuple(_problems(folder, _listed(places[0].parent, "problems", "problemset") or _list_in(said))),
        teams=table,
        groups=groups,
        hidden=sum(bool(team.get("hidden")) for team in teams),
    )


def _document(path: Path) -> Any:
    if path.stat().st_size > MOST_BYTES:
        raise PackageRefused(f"{path.name} is too large.")
    if path.suffix != ".json":
        return _storable(parse_yaml(path.read_bytes(), path.name))
    try:
        return _storable(json.loads(path.read_bytes()))
    except (ValueError, RecursionError) as error:
        raise PackageRefused(f"{path.name} is not JSON: {str(error)[:200]}.") from error


def _storable(value: Any) -> Any:
    """Return a document with every text as the database can hold it."""
    if isinstance(value, str):
        return storable(value)
    if isinstance(value, Mapping):
        return {key: _storable(one) for key, one in value.items()}
    return [_storable(one) for one in value] if isinstance(value, list) else value


def _members(document: Any, name: str) -> Mapping[str, Any]:
    if not isinstance(document, Mapping):
        raise PackageRefused(f"{name} must hold one contest, with its name and times.")
    return document


def _list_in(document: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """Return the problems that an older form lists inside of another document."""
    found = document.get("problemset") or document.get("problems") or []
    return [row for row in found if isinstance(row, Mapping)] if isinstance(found, list) else []


def _listed(folder: Path, *names: str) -> list[Mapping[str, Any]]:
    """Return the objects in the first file of these names; none without one."""
    path = next((path for name in names for form in FORMS if (path := folder / f"{name}{form}").is_file()), None)
    if path is None:
        if any((folder / f"{name}.tsv").is_file() for name in names):
            raise PackageRefused(f"{names[0]}.tsv is of an older form. Export the contest with {names[0]}.json.")
        return []
    document = _document(path)
    rows = _list_in(document) if isinstance(document, Mapping) else document or []
    if not isinstance(rows, list) or not all(isinstance(row, Mapping) for row in rows):
        raise PackageRefused(f"{path.name} must hold a list of objects.")
    return rows


def _length(said: Mapping[str, Any], *names: str) -> timedelta | None:
    """Return a length of time. YAML reads 5:00:00 as a number of seconds."""
    value = next((said[name] for name in names if said.get(name) is not None), None)
    found = LENGTH.fullmatch(value) if isinstance(value, str) else None
    if found:
        return timedelta(hours=int(found["hours"]), minutes=int(found["minutes"]), seconds=int(found["seconds"]))
    if value is None or (isinstance(value, (int, float)) and 0 <= value < 10**8):
        return timedelta(seconds=int(value)) if value else None
    raise PackageRefused(f"{names[0]} must be hours, minutes and seconds, such as 5:00:00.")


def _penalty(said: Mapping[str, Any]) -> int | None:
    """Return the minutes of a rejected try, which older forms write as a number."""
    value = said.get("penalty_time", said.get("penalty"))
    if type(value) is int and 0 <= value < 600:
        return value
    length = _length({"penalty_time": value}, "penalty_time")
    if length and length > MOST_PENALTY:
        raise PackageRefused(f"penalty_time must be at most {MOST_PENALTY}.")
    return None if length is None else int(length / timedelta(minutes=1))


def _moment(value: Any) -> datetime | None:
    """Return the start. One without a time zone is in the importing person's."""
    if value is None:
        return None
    with suppress(ValueError):
        at = datetime.fromisoformat(value) if isinstance(value, str) else value
        if isinstance(at, datetime) and at.year < LATEST_YEAR:
            return timezone.make_aware(at) if timezone.is_naive(at) else at
    raise PackageRefused("start_time must be a date and time, such as 2026-12-18T21:00:00+01:00.")


def _problems(folder: Path, rows: Iterable[Mapping[str, Any]]) -> Iterator[PackagedProblem]:
    """Yield the problems in their order, each with its package: a folder or ZIP that is called like it."""
    places = {path.parent.name.lower(): path.parent for path in folder.rglob("problem.yaml")}
    places |= {path.stem.lower(): path for path in folder.rglob("*.zip")}
    rows = list(rows) or [{"id": name} for name in sorted(places)]
    for number, row in enumerate(sorted(rows, key=lambda row: row["ordinal"] if type(row.get("ordinal")) is int else 0)):
        names = [str(row[key]) for key in ("short_name", "short-name", "id", "label", "letter") if row.get(key)]
        color = next((str(row[key]) for key in ("rgb", "color") if re.fullmatch(HEX, str(row.get(key)))), "")
        letter = str(row.get("label") or row.get("letter") or "")
        letter = letter if re.fullmatch(LETTER, letter) else letter_at(number)
        place = next((places[name.lower()] for name in names if name.lower() in places), None)
        title = str(row.get("name") or (names[0] if names else letter))
        yield PackagedProblem((names[0] if names else letter)[:60], title, letter, color, place)


def _teams(folder: Path, teams: list[Mapping[str, Any]]) -> tuple[str, dict[int, list[str]]]:
    """Return the teams as a table whose first line names the columns, and the groups of those that are in several."""
    if not teams:
        return "", {}
    groups = {str(row.get("id")): str(row.get("name"))[:LONGEST_GROUP] for row in _listed(folder, "groups")}
    universities = {str(row.get("id")): str(row.get("formal_name") or row.get("name")) for row in _listed(folder, "organizations")}
    accounts = {str(row.get("team_id")): row for row in _listed(folder, "accounts") if row.get("team_id") is not None}
    several: dict[int, list[str]] = {}
    text = io.StringIO()
    table = csv.writer(text, lineterminator="\n")
    table.writerow(COLUMNS)
    for line, team in enumerate(teams, start=2):
        said = team.get("group_ids")
        own = [groups[str(name)] for name in said if str(name) in groups] if isinstance(said, list) else []
        account, label = accounts.get(str(team.get("id")), {}), str(team.get("label") or team.get("id") or "")
        several |= {line: own} if len(own) > 1 else {}
        seat = team.get("location")
        university = universities.get(str(team.get("organization_id")), str(team.get("affiliation") or ""))
        cells = [label if label.isdecimal() else "", team.get("display_name") or team.get("name"), university]
        cells += [account.get("username"), account.get("password")]
        cells += [seat.get("description") if isinstance(seat, Mapping) else seat, own[0] if own else ""]
        table.writerow([" ".join(str(cell or "").split()) for cell in cells])
    return text.getvalue(), several


@contextmanager
def _zipped(folder: Path) -> Iterator[IO[bytes]]:
    """Pack a problem's folder."""
    with tempfile.TemporaryFile() as content:
        with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
            for path in sorted(path for path in folder.rglob("*") if path.is_file()):
                archive.write(path, path.relative_to(folder).as_posix())
        content.seek(0)
        yield content
