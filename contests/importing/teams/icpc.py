"""Join the ICPC's files on teams, accounts, groups and organizations, in TSV, JSON or YAML, into one table."""

import re
import unicodedata
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from contests.errors import PackageRefused
from contests.importing.documents import Record, is_set, parse, records, text_of
from contests.importing.teams import tsv
from contests.importing.teams.columns import TITLES
from contests.importing.teams.lines import NUMBER
from contests.importing.teams.table import MAX_COLUMNS, MAX_TEAMS, TOO_LONG, TOO_WIDE, as_text
from contests.models.external_ids import MAIN_GROUP_ID
from judging.text import FORMULA, many

DOCUMENT_START = re.compile(r'[\[{]\s*([{"\]]|$)|---$|-$|- +\{?"?[\w-]+"?:(\s|$)|(teams|accounts|users):$')
NOT_KEPT = ("members", "photo", "video", "ip", "email")


@dataclass
class Registration:
    """The records of all files, by kind. Teams outside a `main_group` are guests."""

    kinds: dict[str, list[Record]] = field(default_factory=lambda: {kind: [] for kind in tsv.MEMBERS})
    main_group: str = ""
    notes_on_files: list[str] = field(default_factory=list)

    def add(self, text: str, name: str) -> None:
        """Add a file. Raises PackageRefused."""
        if name.lower().endswith(".tsv") or tsv.is_tsv(text, name):
            file = tsv.read(text, name)
            kind, rows = file.kind, file.records
            self.notes_on_files += file.notes
        else:
            kind, rows = _document(text, name)
        if len(rows) > tsv.MAX_RECORDS:
            raise PackageRefused(TOO_LONG)
        self.kinds[kind] += rows

    def joined(self) -> list[Record]:
        """Return the teams, hidden ones too, each with its `account`, `organization` and `groups`."""
        accounts = [account for account in self.kinds["accounts"] if _is_team(account)]
        by_team = {_team_id(account): account for account in reversed(accounts)}
        teams = [{**team, "account": by_team.get(_key(text_of(team, "id")) or "?", {})} for team in self.kinds["teams"]]
        groups, organizations = ({_key(text_of(row, "id")): row for row in self.kinds[kind]} for kind in ("groups", "organizations"))
        return [
            {
                **team,
                "organization": organizations.get(_key(text_of(team, "organization_id")), {}),
                "groups": {group: groups.get(_key(group), {}) for group in _group_ids(team) if group != MAIN_GROUP_ID},
            }
            for team in teams or _teams_of(accounts)
        ]

    def teams(self) -> list[Record]:
        return [team for team in self.joined() if not self.leaves_out(team)]

    def leaves_out(self, team: Record) -> bool:
        """Return True for a hidden team of another system. Assize, known by its main group, marks only guests as hidden."""
        return is_set(team, "hidden") and self.main_group != MAIN_GROUP_ID

    def table(self) -> str:
        """Return a table with a line for each of `teams`. Raises PackageRefused."""
        teams = self.teams()
        width = max((len(team["groups"]) for team in teams), default=0)
        if len(teams) > MAX_TEAMS or width > MAX_COLUMNS:
            raise PackageRefused(TOO_LONG if len(teams) > MAX_TEAMS else TOO_WIDE)
        cells = [_cells(team, self.main_group) for team in teams]
        columns = [column for column in TITLES if column in {"name", "number"} or any(row.get(column) for row in cells)]
        rows = [[TITLES[column] for column in columns] + ["Group"] * max(width, 1)]
        for place, (team, row) in enumerate(zip(teams, cells, strict=True), start=1):
            if not row["name"]:
                raise PackageRefused(f"Team {place} of the list has no name.")
            groups = [_cell(text_of(group, "name") or key) for key, group in team["groups"].items()]
            rows.append([row[column] for column in columns] + groups)
        return as_text(rows) if teams else ""

    def notes(self) -> Iterator[str]:
        """Yield what the table leaves out."""
        yield from self.notes_on_files
        teams = self.teams()
        if hidden := len(self.joined()) - len(teams):
            yield f"{many(hidden, 'hidden team')} left out."
        used = {text_of(team["account"], "username") for team in teams}
        if others := [login for account in self.kinds["accounts"] if (login := text_of(account, "username")) not in used]:
            names = ", ".join(others[:20]) + ", …" * (len(others) > 20)
            yield f"Left out: {many(len(others), 'account')} of the jury, of no listed team or beyond a team's first ({names})."
        if any(text_of(account, "type").strip().lower() in {"judge", "admin"} for account in self.kinds["accounts"]):
            yield "The command import_jury makes the jury's accounts."
        if any(not group for team in teams for group in team["groups"].values()):
            yield "Some groups are called by their ids. Their names are in groups.tsv or groups.json: add that file."
        if any(team.get("organization_id") and not (team["organization"] or team.get("affiliation")) for team in teams):
            yield "Some affiliations are called by their ids. Their names are in organizations.json: add that file."
        if dropped := [key for key in NOT_KEPT if any(team.get(key) or team["account"].get(key) for team in teams)]:
            yield f"Not kept of the teams: {', '.join(dropped)}."


def is_icpc(text: str, name: str) -> bool:
    """Return True for one of these files, False for an ordinary table."""
    if name.lower().endswith((".json", ".yaml", ".yml")) or tsv.is_tsv(text, name):
        return True
    lines = (found[0] for found in re.finditer(r"[^\r\n]+", text))
    first = next((line for line in lines if line.strip() and not line.startswith("#")), "")
    return bool(DOCUMENT_START.match(first.strip()))


def _document(text: str, name: str) -> tuple[str, list[Record]]:
    document, kind = parse(text, name), tsv.kind_of(name)
    if isinstance(document, Mapping) and len(document) == 1 and (wrapped := tsv.kind_of(str(next(iter(document))))):
        document, kind = next(iter(document.values())), wrapped
    rows = records(document, name)
    if not kind and any({"rgb", "time_limit", "letter"} & row.keys() for row in rows):
        raise PackageRefused(f"{name} is a list of problems, not of teams.")
    signs = {"username": "accounts", "formal_name": "organizations"}
    return kind or next((signs[key] for row in rows for key in signs if key in row), "teams"), rows


def _key(text: str) -> str:
    return re.sub(r"^(INST-(U-)?|0+(?=\d))", "", text.strip())


def _is_team(account: Record) -> bool:
    return text_of(account, "type").strip().lower() in {"team", ""}


def _team_id(account: Record) -> str:
    """Without a `team_id`, the digits of a login such as team-071 are the team's number."""
    digits = re.fullmatch(r"\D*(\d+)", text_of(account, "username")) if account.get("type") else None
    return _key(text_of(account, "team_id") or (digits[1] if digits else ""))


def _teams_of(accounts: list[Record]) -> list[dict[str, object]]:
    """Make teams of accounts that came without a list of teams, as the users of CMS do."""
    first = {text_of(account, "team_id") or place: account for place, account in reversed(list(enumerate(accounts)))}
    are_numbered = len(set(map(_team_id, first.values()))) == len(first)
    return [
        {
            "id": _team_id(account) if are_numbered else "",
            "name": text_of(account, "name") or f"{text_of(account, 'first_name')} {text_of(account, 'last_name')}".strip(),
            "affiliation": text_of(account, "team"),
            "hidden": account.get("hidden"),
            "account": account,
        }
        for account in reversed(first.values())
    ]


def _group_ids(team: Record) -> list[str]:
    given = team.get("group_ids") or team.get("group_id")
    return [key for one in (given if isinstance(given, list) else [given]) if (key := text_of({"id": one}, "id").strip())]


def _cells(team: Record, main_group: str) -> dict[str, str]:
    account, organization, location = team["account"] or team, team["organization"], team.get("location")
    label = text_of(team, "label", "id").strip()
    is_number = NUMBER.fullmatch(unicodedata.normalize("NFKC", label))
    is_guest = (main_group and main_group not in _group_ids(team)) or any(is_set(group, "hidden") for group in team["groups"].values())
    cells = {
        "name": text_of(team, "display_name", "name") or text_of(account, "username"),
        "number": label if is_number else "",
        "label": "" if is_number else label,
        "affiliation": text_of(organization, "formal_name", "name") or text_of(team, "affiliation", "institution", "organization_id"),
        "login": text_of(account, "username"),
        "seat": text_of(location, "description") if isinstance(location, Mapping) else text_of(team, "location", "room", "seat"),
        "icpc_id": text_of(team, "icpc_id"),
        "country": text_of(team, "country", "nationality") or text_of(organization, "country"),
        "guest": "yes" if is_guest else "",
        "external_id": text_of(team, "id"),
        "affiliation_id": text_of(organization, "id") or text_of(team, "organization_id"),
        "short_affiliation": text_of(organization, "name") or text_of(team, "short_affiliation"),
        "group_ids": ",".join({text_of(group, "name") or key: key for key, group in team["groups"].items()}.values()),
    }
    return {column: _cell(text) for column, text in cells.items()} | {"password": text_of(account, "password")}


def _cell(text: str) -> str:
    text = re.sub(r"[\t\r\n]+", " ", text).strip()
    return f"'{text}" if text.startswith("'") and FORMULA.match(text) else text
