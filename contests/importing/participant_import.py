"""A list of participants as a table: read whole, every fault of every line told at once, and taken in whole or not at all.

A first line that names the columns lets them stand in any order (COLUMNS); without one they are login name, shown name and
password. A single column holds the names of teams. A new account without a password is given a generated one. Columns are
separated by commas, semicolons or tabs.

Only a login that the table names joins an account that exists. A login made up here always belongs to a new account.
"""

import csv
import hashlib
import re
import unicodedata
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from itertools import chain, count
from uuid import UUID

from django.contrib.auth.hashers import make_password
from django.contrib.auth.models import User
from django.contrib.auth.password_validation import validate_password
from django.core.exceptions import ValidationError
from django.db import IntegrityError
from django.db.models import QuerySet

from contests.accounts.passwords import generate, hash_generated
from contests.errors import RosterMoved
from contests.models import Activity, Participant
from judging.errors import NotFound
from judging.transactions import one_transaction

MOST_LINES = 5000
MOST_PASSWORDS = 1000
"""In one table: hashing one takes 25 ms of a processor, while the operator waits for the page."""

HASHED_AT_ONCE = 4
LONGEST_CELL = 10_000
REORDERING = frozenset("\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069\u200e\u200f\u061c")
"""Characters that would move the text beside a name."""

COLUMNS = {
    "login": ("login", "username", "user", "login name", "account"),
    "name": ("name", "team", "team name", "shown name"),
    "password": ("password",),
    "number": ("no.", "no", "number", "team number", "#"),
    "affiliation": ("affiliation", "university", "institution", "school", "organization", "organisation"),
    "group": ("group", "category", "site", "country"),
    "seat": ("seat", "room", "desk", "location"),
}
"""The names by which a first line may call the columns."""

UNNAMED = ("login", "name", "password")
ONE_COLUMN = "\x1f"
"""As a separator: no text has it, so each line is one cell."""

SHOWN_LENGTH = 200
LONGEST_ADDRESS = 20
"""Of a contest's address, in a login that people type."""

MOST_SHORT = 64
NUMBER = re.compile(r"[1-9][0-9]{0,4}")
NEEDS_PASSWORD = "new account, gets a generated password"
UNTOLD = "joins; gets an account if there is none of this name, else keeps its own password"


@dataclass(slots=True)
class Line:
    """One line of the table. `faults` say why it cannot be taken in; `note` what taking it in will do."""

    number: int
    login: str
    name: str
    password: str = field(repr=False, default="")
    faults: list[str] = field(default_factory=list)
    note: str = "new account"
    joins: bool = False
    """Joins with an account that exists already."""
    made_up: bool = False
    """The table names no login."""
    number_of_team: int | None = None
    affiliation: str = ""
    group: str = ""
    seat: str = ""


def read(text: str) -> list[Line]:
    """PURE: the lines of a table, blank ones left out, each with the faults that show without asking anybody."""
    rows = [(number, [cell.strip() for cell in cells], faults) for number, cells, faults in _rows(text)]
    rows = [row for row in rows if any(row[1])]
    columns = _columns(rows[0][1]) if rows else ()
    if columns:
        del rows[0]
    elif not any(any(cells[1:]) for _, cells, _ in rows):
        columns = ("name",)
    columns = columns or UNNAMED
    lines = [
        _line(number, dict(zip(columns, cells, strict=False)), [*faults, *_too_many(cells, columns)], named=columns == UNNAMED)
        for number, cells, faults in rows
    ]
    _mark_repeats(lines)
    return lines


def _columns(cells: list[str]) -> tuple[str, ...]:
    """Return what the columns are if this line names them, else nothing. One that has an unknown name is left out."""
    known = {word: column for column, words in COLUMNS.items() for word in words}
    found = tuple(known.get(cell.lower(), "") for cell in cells)
    is_alone = not any(cells[1:])
    is_heading = found[0] == "login" or ((is_alone or sum(map(bool, found)) > 1) and {"login", "name"} & set(found))
    return found if is_heading else ()


def _line(number: int, cells: dict[str, str], faults: list[str], *, named: bool) -> Line:
    """Return one line. Each must have a login if `named`, else one without a login gets one from `check`."""
    # As accounts are stored, so that no two spellings of one name pass for two accounts.
    login, name = unicodedata.normalize("NFKC", cells.get("login", "")), cells.get("name", "")
    said = cells.get("number", "")
    of_team = int(said) if NUMBER.fullmatch(said) else None
    if said and of_team is None:
        faults.append(f"{said[:20]} is no number of a team")
    affiliation, group, seat = (cells.get(column, "") for column in ("affiliation", "group", "seat"))
    faults += _faults_of_text(login, name, affiliation, group, seat)
    if not login and (named or not name):
        faults.insert(0, "no login name" if named else "no name of a team")
    told = Line(number, login, name or login, cells.get("password", ""), faults, number_of_team=of_team, made_up=not login)
    return replace(told, affiliation=affiliation, group=group, seat=seat)


def _too_many(cells: list[str], columns: tuple[str, ...]) -> list[str]:
    return ["more than three columns"] if columns == UNNAMED and any(cells[len(columns) :]) else []


def _rows(text: str) -> Iterator[tuple[int, list[str], list[str]]]:
    """The cells of each line with its number. A quote that is opened and not closed in its line is a fault of that line.

    No name has several lines: such a quote would swallow the lines that follow it.
    """
    lines = text.splitlines()[: MOST_LINES + 1]
    separator = _separator([line for line in lines if line.strip()])
    for number, line in enumerate(lines, start=1):
        try:
            cells = next(csv.reader([line[:LONGEST_CELL]], delimiter=separator, strict=True), [])
        except csv.Error:
            yield number, line[:SHOWN_LENGTH].split(separator)[:2], ["a quote that does not end where a column does"]
        else:
            yield number, cells, ["the line is too long"] if len(line) > LONGEST_CELL else []


def _separator(lines: list[str]) -> str:
    """Return what stands between the columns. In a list of names, a comma in one of them separates nothing."""
    found = max(",;\t", key="".join(lines).count)
    first = [cell.strip(' "') for cell in lines[0].split(found)] if lines else [""]
    is_list = len(first) == 1 if _columns(first) else 2 * sum(found in line for line in lines) < len(lines)
    return ONE_COLUMN if is_list else found


def mark_of(lines: Iterable[Line]) -> str:
    """PURE: by which one table as it was judged is told from another."""
    return hashlib.sha256(repr([(each, each.password) for each in lines]).encode("utf-8", "backslashreplace")).hexdigest()


def _faults_of_text(login: str, name: str, *more: str) -> list[str]:
    faults = []
    if len(name) > SHOWN_LENGTH:
        faults.append(f"the shown name has more than {SHOWN_LENGTH} characters")
    if any(len(each) > MOST_SHORT for each in more):
        faults.append(f"a column has more than {MOST_SHORT} characters")
    if any(unicodedata.category(character) in {"Cc", "Cs"} or character in REORDERING for character in "".join((login, name, *more))):
        faults.append("a control character")
    return faults


def _mark_repeats(lines: list[Line]) -> None:
    first: dict[str, int] = {}
    numbers: dict[int, int] = {}
    met = Counter(line.login for line in lines if line.login)
    for line in lines:
        if met[line.login] > 1:
            before = first.setdefault(line.login, line.number)
            where = f", first in line {before}" if before != line.number else ""
            line.faults.append(f"this login name comes more than once{where}")
        if line.number_of_team is not None and numbers.setdefault(line.number_of_team, line.number) != line.number:
            line.faults.append(f"team number {line.number_of_team} is also in line {numbers[line.number_of_team]}")


def check(activity: UUID, lines: list[Line], *, only: UUID | None = None) -> None:
    """Add to each line the faults and notes that only the accounts and the activity know. A few queries for any number.

    `only` is the one organization that whoever asks may see: of an account that never took part there nothing is told,
    not even that there is one.
    """
    _find_again(activity, lines)
    _number(activity, lines)
    _make_up_logins(activity, lines, is_limited=only is not None)
    logins = [line.login for line in lines if "\x00" not in line.login]
    known = {user.username: user for user in _accounts(logins, only)}
    elsewhere = _teams_elsewhere(logins, only)
    teams = Participant.objects.filter(activity=activity).values_list("user__username", "number", "name")
    there = {login for login, _, _ in teams} & set(known)
    taken: dict[int | None, tuple[str, str]] = {number: (login, name) for login, number, name in teams if number}
    for line in lines:
        login, name = taken.get(line.number_of_team, (line.login, ""))
        if login != line.login:
            line.faults.append(f"{name} has number {line.number_of_team} already")
    for line in lines:
        user = known.get(line.login)
        if user is None:
            line.faults += _faults_of_account(line)
            line.note = UNTOLD if only is not None and not line.made_up else line.note if line.password else NEEDS_PASSWORD
        elif user.is_staff and only is None:
            line.faults.append("this is an operator's account")
        else:
            line.joins = line.login not in there
            known_as = elsewhere.get(line.login, "this known account")
            line.note = f"uses {known_as} and its password" if line.joins else "takes part already"
    if sum(bool(line.password) for line in lines) > MOST_PASSWORDS:
        lines[-1].faults.append(f"more than {MOST_PASSWORDS} passwords in one table: divide it")


def _find_again(activity: UUID, lines: list[Line]) -> None:
    """Give each line what it does not say of its team here, found by login, or else by name and, if the table has one, number."""
    here: dict[str, list[tuple[int | None, str]]] = {}
    teams = Participant.objects.filter(activity=activity).order_by("number")
    for name, number, login in teams.values_list("name", "number", "user__username"):
        here.setdefault(name, []).append((number, login))
    numbers = {login: number for teams in here.values() for number, login in teams}
    for line in lines:
        line.number_of_team = line.number_of_team or numbers.get(line.login)
    for line in (line for line in lines if line.made_up):
        found = next((team for team in here.get(line.name, ()) if line.number_of_team in {None, team[0]}), None)
        if found:
            here[line.name].remove(found)
            line.number_of_team, line.login = found
            line.made_up = False


def _make_up_logins(activity: UUID, lines: list[Line], *, is_limited: bool) -> None:
    """Give each new team without a login one that no account has: team17, or finals-17 if other contests have such teams."""
    new = [line for line in lines if line.made_up]
    if not new:
        return
    address = Activity.objects.filter(id=activity).values_list("slug", flat=True).first() or "contest"
    own = (f"{address[:LONGEST_ADDRESS].lower()}{again}-" for again in chain([""], count(2)))
    # A limited operator must not learn from a name that is taken which teams other organizers have.
    beginning = next(each for each in chain([] if is_limited else ["team"], own) if _is_free(activity, each, new, lines))
    for line in new:
        line.login = f"{beginning}{line.number_of_team}"


def _is_free(activity: UUID, beginning: str, new: list[Line], lines: list[Line]) -> bool:
    """Return True if logins that begin so would belong to no other account, for the new teams and for those that are here."""
    wanted = {f"{beginning}{line.number_of_team}" for line in new}
    here = Participant.objects.filter(activity=activity)
    others = {f"{beginning}{number}" for number in here.values_list("number", flat=True)}
    foreign = User.objects.filter(username__in=others).exclude(participations__in=here)
    return not (wanted & {line.login for line in lines} or User.objects.filter(username__in=wanted).exists() or foreign.exists())


def _teams_elsewhere(logins: list[str], only: UUID | None) -> dict[str, str]:
    """Return the latest team of each account, in words."""
    teams = Participant.objects.filter(user__username__in=logins)
    teams = teams if only is None else teams.filter(activity__organization=only)
    rows = teams.order_by("joined_at").values_list("user__username", "name", "activity__title")
    return {login: f"the account of {name} in {contest}" for login, name, contest in rows}


def _accounts(logins: list[str], only: UUID | None) -> QuerySet[User]:
    """The accounts of these names, those alone that have taken part in something of this organization, if one is named."""
    found = User.objects.filter(username__in=logins)
    return found if only is None else found.filter(participations__activity__organization=only).distinct()


def _faults_of_account(line: Line) -> list[str]:
    """Return what Django says against a new account of this name and password."""
    if not line.login:
        return []
    account = User(username=line.login)
    faults: list[str] = []
    try:
        account.clean_fields(exclude=["password"])
    except ValidationError as error:
        faults += error.messages
    try:
        if line.password:
            validate_password(line.password, account)
    except ValidationError as error:
        faults += error.messages
    return faults


@dataclass(frozen=True, slots=True)
class Accounts:
    """The accounts that a table names and that exist, the hashed passwords of new ones, and the `generated` passwords, by login name."""

    known: Mapping[str, User]
    hashed: Mapping[str, str]
    generated: dict[str, str]


def take_in(activity: UUID, lines: list[Line], *, only: UUID | None = None) -> tuple[int, dict[str, str]]:
    """Make the accounts and places that are missing, all or none. Raises NotFound, RosterMoved.

    Return how many places are new, and the generated passwords by login name. For `only` see `check`.
    """
    if not Activity.objects.filter(id=activity).exists():
        raise NotFound
    accounts = accounts_of(lines, only=only)
    try:
        with one_transaction():
            return add_teams(activity, lines, accounts), accounts.generated
    except IntegrityError as error:
        raise RosterMoved from error


def accounts_of(lines: list[Line], *, only: UUID | None) -> Accounts:
    """Find the accounts of a table, and hash the passwords of new ones. That takes long, so call it before the transaction.

    For `only` see `check`: a line whose account is not to be told of costs a hash and shows a password whether there is an account
    or not, so that neither tells anything.
    """
    logins = [line.login for line in lines]
    known = {user.username: user for user in User.objects.filter(username__in=logins)}
    seen = set(_accounts(logins, only).values_list("username", flat=True))
    new = [line for line in lines if line.made_up or line.login not in seen]
    generated = {line.login: generate() for line in new if not line.password}
    # Hashing lets other threads run.
    with ThreadPoolExecutor(HASHED_AT_ONCE) as pool:
        slow = [line for line in new if line.password]
        hashed = dict(zip((line.login for line in slow), pool.map(make_password, [line.password for line in slow]), strict=True))
    return Accounts(known, hashed | {login: hash_generated(password) for login, password in generated.items()}, generated)


def add_teams(activity: UUID, lines: list[Line], accounts: Accounts) -> int:
    """Make what is missing, in the caller's transaction, and return how many places are new.

    Raises IntegrityError if another request changes the same teams, maybe only when the transaction ends.
    """
    _number(activity, lines)
    return sum(_place(activity, line, None if line.made_up else accounts.known.get(line.login), accounts.hashed) for line in lines)


def _number(activity: UUID, lines: list[Line]) -> None:
    """Give each team without a number the next free one, in the order of the table."""
    taken = set(Participant.objects.filter(activity=activity).values_list("number", flat=True)) | {line.number_of_team for line in lines}
    free = (number for number in count(1) if number not in taken)
    for line in lines:
        line.number_of_team = line.number_of_team or next(free)


def _place(activity: UUID, line: Line, user: User | None, hashed: Mapping[str, str]) -> bool:
    """One line's account and place; whether the place is new."""
    user = user or User.objects.create(username=line.login, password=hashed[line.login])
    said: dict[str, object] = {"name": line.name, "number": line.number_of_team, "affiliation": line.affiliation, "seat": line.seat}
    said |= {"groups": [line.group]} if line.group else {}
    return Participant.objects.get_or_create(activity_id=activity, user=user, defaults=said)[1]
