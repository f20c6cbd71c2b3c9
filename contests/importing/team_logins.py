"""Decide which login each line of a table of teams means, and make up the missing ones."""

import re
import unicodedata
from itertools import chain, count
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import QuerySet

from config.shared.accounts.login_keys import key_of
from config.shared.limit import Limit
from contests.accounts.logins import Namesakes
from contests.importing.teams.lines import Line
from contests.models import Activity, Participant, TeamProfile
from contests.models.options import is_class
from contests.scoreboard.stored import folded

LONGEST_ADDRESS = 20
"""Of a contest's address, in a login that people type."""
LONGEST_NAME = 40
LIGATURES = str.maketrans({"æ": "ae", "œ": "oe", "þ": "th", "ð": "d"})


def known_accounts(namesakes: Namesakes, only: Limit | None) -> dict[str, User]:
    """Return these accounts by login. With `only`, return those alone that take part within this limit."""
    if only is None:
        return {account.username: account for account in namesakes.accounts}
    teams = Participant.objects.filter(only.on_contest("activity"), user__in=namesakes.accounts)
    return {team.user.username: team.user for team in teams.select_related("user")}


def spell_as_stored(lines: list[Line], *, only: Limit | None) -> None:
    """Give the login of each known account its stored spelling. Add a fault where a login is ambiguous, or is another line's."""
    named = [line for line in lines if line.login]
    namesakes = Namesakes(line.login for line in named)
    known = known_accounts(namesakes, only)
    first: dict[User | str, tuple[int, str]] = {}
    for line in named:
        account = namesakes.meant_by(line.login)
        if account is None and namesakes.of(line.login):
            line.faults.append("several accounts have this login: write it exactly as the team's account has it")
        number, spelling = first.setdefault(account or key_of(line.login), (line.number, line.login))
        # `lines_of` has marked the lines that repeat a login exactly.
        if spelling != line.login:
            line.faults.append(f"this login name comes more than once, first in line {number} as {spelling}")
        if account is not None and account.username in known:
            line.login = account.username


def self_joined(activity: UUID) -> QuerySet[Participant]:
    """Return the places whose owners chose their own names and logins, and to which no list has been tied."""
    registered = Participant.objects.filter(activity=activity, user__registration__isnull=False)
    return registered.exclude(profile__code_state__gt="").exclude(profile__school_id__gt="")


def follow_codes(activity: UUID, lines: list[Line], *, with_codes: bool) -> None:
    """Let a listed login mean its place here, whichever account has that now.

    `with_codes`: every other line gets a personal code. Its login then names no account, because a stranger may have chosen it.
    """
    teams = _places_to_match(activity, with_codes=with_codes)
    rows = list(teams.values_list("user__username", "name", "profile__listed_login", "profile__code_state"))
    by_listed_login = {key_of(listed): login for login, _, listed, _ in rows if listed}
    # The organizer has not chosen the login of an account that entered a code, so that login counts only beside the place's name.
    names = {login: name if code_state else None for login, name, _, code_state in rows}
    for line in lines:
        if line.made_up:
            continue
        is_here = line.login in names and names[line.login] in (None, line.name)
        if found := by_listed_login.get(key_of(line.login)):
            line.listed_login, line.login = line.login, found
        elif with_codes and not is_here:
            line.listed_login, line.login = line.login, ""


def _places_to_match(activity: UUID, *, with_codes: bool) -> QuerySet[Participant]:
    """With codes, a person must not get a listed place, or its school's id, by joining under a listed name."""
    teams = Participant.objects.filter(activity=activity)
    return teams.exclude(id__in=self_joined(activity)) if with_codes else teams


def school_ids_in(activity: UUID) -> dict[str, str]:
    """Return the school's ids of a contest's teams, by login."""
    profiles = TeamProfile.objects.filter(team__activity=activity).exclude(school_id="")
    return dict(profiles.values_list("team__user__username", "school_id"))


def find_again(activity: UUID, lines: list[Line], *, with_codes: bool = False) -> None:
    """Give each line what it does not say of its team here, found by login, or else by name and, if the table has one, number."""
    here: dict[str, list[tuple[int | None, str]]] = {}
    teams = _places_to_match(activity, with_codes=with_codes).order_by("number")
    for name, number, login in teams.values_list("name", "number", "user__username"):
        here.setdefault(unicodedata.normalize("NFC", name), []).append((number, login))
    numbers = {login: number for teams in here.values() for number, login in teams}
    for line in lines:
        line.number_of_team = line.number_of_team or numbers.get(line.login)
    school_ids = school_ids_in(activity)
    # Those whose id is known choose first, so that a new namesake cannot take their place.
    known_ids = set(school_ids.values())
    unnamed = [line for line in lines if line.made_up]
    unnamed.sort(key=lambda line: line.school.get("school_id") not in known_ids)
    for line in unnamed:
        fitting = [team for team in here.get(line.name, ()) if line.number_of_team in {None, team[0]}]
        if own_id := line.school.get("school_id"):
            same = [team for team in fitting if school_ids.get(team[1]) == own_id]
            fitting = same or [team for team in fitting if team[1] not in school_ids]
        found = next(iter(fitting), None)
        if found:
            here[line.name].remove(found)
            line.number_of_team, line.login = found
            line.made_up = False


def make_up_logins(activity: UUID, lines: list[Line], *, is_limited: bool) -> None:
    """Give each new team without a login one that no account has: team17, or finals-17 if other contests have such teams.

    A pupil gets one from the name.
    """
    new = [line for line in lines if line.made_up and not line.gets_code]
    if not new:
        return
    contest = Activity.objects.select_related("options").filter(id=activity).first()
    address = contest.slug if contest else "contest"
    if is_class(contest):
        # A limited operator must not learn from a name that is taken which pupils other organizers have.
        _name_pupils(new, lines, ending=f".{address[:LONGEST_ADDRESS].lower()}" if is_limited else "")
        return
    own = (f"{address[:LONGEST_ADDRESS].lower()}{again}-" for again in chain([""], count(2)))
    # A limited operator must not learn from a name that is taken which teams other organizers have.
    beginning = next(each for each in chain([] if is_limited else ["team"], own) if _is_free(activity, each, new, lines))
    for line in new:
        line.login = f"{beginning}{line.number_of_team}"


def _name_pupils(new: list[Line], lines: list[Line], *, ending: str) -> None:
    """Give each a login such as ada.sample, or ada.sample2 if that is taken."""
    taken = {key_of(line.login) for line in lines if line.login}
    waiting = [(line, _stem(line) + ending) for line in new]
    first_try = 1
    while waiting:
        # One query for each round, in which a stem has as many numbers as it has namesakes.
        wanted = []
        next_number: dict[str, int] = {}
        for line, stem in waiting:
            number = next_number.get(stem, first_try)
            next_number[stem] = number + 1
            wanted.append((line, stem, f"{stem}{number}" if number > 1 else stem))
        taken |= {key_of(account.username) for account in Namesakes(login for _, _, login in wanted).accounts}
        waiting = []
        for line, stem, login in wanted:
            if key_of(login) in taken:
                waiting.append((line, stem))
            else:
                line.login = login
                taken.add(key_of(login))
        first_try = max(next_number.values())


def _stem(line: Line) -> str:
    """Return a name in letters that every keyboard has. One in another script gives the pupil's number."""
    plain = folded(line.name).translate(LIGATURES)
    words = re.findall(r"[a-z0-9]+", re.sub("['\N{RIGHT SINGLE QUOTATION MARK}]", "", plain))
    if not words or any(letter.isalpha() and not letter.isascii() for letter in plain):
        return f"pupil{line.number_of_team}"
    return ".".join(words)[:LONGEST_NAME].rstrip(".")


def _is_free(activity: UUID, beginning: str, new: list[Line], lines: list[Line]) -> bool:
    """Return True if logins that begin so would belong to no other account, for the new teams and for those that are here."""
    wanted = {key_of(f"{beginning}{line.number_of_team}") for line in new}
    if wanted & {key_of(line.login) for line in lines} or Namesakes(wanted).accounts:
        return False
    here = dict(Participant.objects.filter(activity=activity).values_list("user", "number"))
    others = Namesakes(f"{beginning}{number}" for number in here.values())
    return all(account.pk in here for account in others.accounts)
