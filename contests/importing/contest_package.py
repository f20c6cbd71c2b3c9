"""A contest as other contest systems write it: one ZIP with its rules, its lists of teams and problems, and the problems' packages."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from contests.errors import PackageRefused
from contests.importing.contest_rules import ContestRules, read_rules
from contests.importing.documents import Record, is_set, parse, records, text_of
from contests.importing.problems.finding import is_history
from contests.importing.teams.files import read_text
from contests.importing.teams.icpc import Registration, is_icpc
from contests.importing.teams.logos import as_png, logo_files
from judging.text import storable

SALT = "contest package"
"""Signs the id of a ZIP, or of what was read from it, that is kept until its import is confirmed."""
MAX_FILE_MB = 16
FORMS = (".json", ".yaml", ".yml")
TEAM_FILES = (("teams2", "teams"), ("accounts",), ("groups",), ("organizations", "institutions2", "institutions"))
NOT_IMPORTED = {"languages", "persons", "team-members", "submissions", "judgements", "runs", "clarifications", "awards", "event-feed"}


@dataclass(frozen=True, slots=True)
class ContestPackage:
    """A contest without its problems. `teams` is a table, and `logos` are PNG files by the place of a team in it."""

    rules: ContestRules
    teams: str = field(repr=False)
    logos: Mapping[int, bytes] = field(repr=False)
    notes: list[str]


def contest_file(root: Path) -> Path:
    """Return the contest.json or contest.yaml of an unpacked ZIP. The lists lie beside it. Raises PackageRefused."""
    places = [path for form in FORMS for path in sorted(root.rglob(f"contest{form}")) if path.is_file()]
    if not places:
        raise PackageRefused("It has no contest.json or contest.yaml. Problems alone are dropped in step 2.")
    path = min(places, key=lambda path: len(path.parts))
    if sum(one.name == path.name and len(one.parts) == len(path.parts) for one in places) > 1:
        raise PackageRefused("It holds several contests. Make a ZIP of one.")
    return path


def read_contest(root: Path, path: Path) -> ContestPackage:
    """Read the rules in `path`, and the teams beside it. Raises PackageRefused with what is wrong."""
    folder, notes = path.parent, list(_leave_out_history(path.parent))
    document = _contest(parse(_text(path, notes), path.name), path.name)
    rules = replace(read_rules(document, notes), compile_errors_cost=_compile_errors_cost(folder / "judgement-types.json", notes))
    registration = Registration(main_group=text_of(document, "main_scoreboard_group_id"))
    registration.kinds["accounts"] += records(document.get("users"), "users")
    table = _teams(folder, registration, notes)
    return ContestPackage(rules, table, _logos(root, registration, notes), notes)


def _compile_errors_cost(path: Path, notes: list[str]) -> bool | None:
    types = records(parse(_text(path, notes), path.name), path.name) if path.is_file() else []
    return next((is_set(kind, "penalty") for kind in types if kind.get("id") == "CE" and "penalty" in kind), None)


def _leave_out_history(folder: Path) -> Iterator[str]:
    """Name what is not imported."""
    if names := sorted(path.name for path in folder.iterdir() if is_history(path) or (path.stem in NOT_IMPORTED and path.is_file())):
        yield f"Not imported: {', '.join(names)}."


def _contest(document: Any, name: str) -> Record:
    if not isinstance(document, Mapping):
        raise PackageRefused(f"{name} must hold one contest, with its name and times.")
    return {storable(str(key)).replace("-", "_"): value for key, value in document.items()}


def _text(path: Path, notes: list[str]) -> str:
    if path.stat().st_size > MAX_FILE_MB << 20:
        raise PackageRefused(f"{path.name} has more than the limit of {MAX_FILE_MB} MB.")
    found = read_text(path.read_bytes(), path.name)
    notes += found.notes
    return found.text


def _teams(folder: Path, registration: Registration, notes: list[str]) -> str:
    """Fill the registration from the package's files, and return the table of teams."""
    for names in TEAM_FILES:
        forms = (*FORMS, ".tsv", *((".csv", ".xlsx", ".xls") if "teams" in names else ()))
        paths = (folder / below / f"{name}{form}" for below in ("", "config", "registration") for form in forms for name in names)
        if path := next(filter(Path.is_file, paths), None):
            text = _text(path, notes)
            if "teams" in names and not is_icpc(text, path.name):
                registration.kinds["accounts"].clear()
                notes.append(f"Teams and their logins are read from {path.name} alone.")
                return text
            registration.add(text, path.name)
    notes += registration.notes()
    return registration.table()


def _logos(root: Path, registration: Registration, notes: list[str]) -> dict[int, bytes]:
    folders = {path.name: path for path in root.rglob("organizations/*")}
    teams = registration.teams()
    logos = {}
    for key, organization in {text_of(team, "organization_id"): team["organization"] for team in teams}.items():
        files = logo_files(folders.get(key), organization)
        if files or organization.get("logo"):
            logos[key] = next(filter(None, map(as_png, files)), b"")
    if missing := [key for key, logo in logos.items() if not logo]:
        notes.append(f"Logos that are not in the ZIP as PNG, JPEG, GIF or WebP of at most 16 megapixels: {', '.join(missing)}.")
    return {place: logo for place, team in enumerate(teams) if (logo := logos.get(text_of(team, "organization_id")))}
