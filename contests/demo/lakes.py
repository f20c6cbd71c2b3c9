"""A contest of twenty teams, played anew with every demo: real programs, sent by real accounts and judged by the demo's runners."""

import random
import threading
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta

from django.contrib.auth.hashers import make_password
from django.contrib.auth.models import User
from django.db import connections

from config.shared.accounts import demo_passwords
from config.shared.database import database_now
from contests.demo.api_client import Caller, Unexpected
from contests.demo.seed import TEAM, Part, make_problem
from contests.demo.solutions import SOLUTIONS, Solution
from contests.features.clarifications import questions as clarifications
from contests.models import Activity, Assignment, Organization, Participant, Round
from contests.pools.routing import assign
from contests.schedule.contest_changes import FollowTimes
from contests.schedule.store import create_contest
from judging import queue
from judging.errors import JobStateWrong
from judging.models import Job, Submission
from judging.rules.states import OPEN

TITLE = "Northern Lakes Collegiate"
PASSWORD = demo_passwords.TEAM
DURATION, FREEZE, AWARDS = timedelta(minutes=30), timedelta(minutes=24), timedelta(minutes=33)
PAUSE_SECONDS = 4.0
"""At least, between two programs: the machine has other things to do."""

PARTS = (
    Part("A", "alpine-ferry", "Alpine Ferry", 1),
    Part("B", "broken-lock-gates", "Broken Lock Gates", 1),
    Part("C", "counting-gulls", "Counting Gulls", 1),
    Part("D", "drift-ice", "Drift Ice", 1),
    Part("E", "evening-regatta", "Evening Regatta", 1),
    Part("F", "fog-signals", "Fog Signals", 1),
    Part("G", "guard-of-the-weir", "Guard of the Weir", 1),
    Part("H", "harbour-cranes", "Harbour Cranes", 1),
)
SOLVED = (0.95, 0.9, 0.85, 0.8, 0.6, 0.7, 0.45, 0.15)
"""How likely a team solves each problem in the end."""

TEAMS = (
    ("Los Punteros", "Universidad del Valle Alto"),
    ("Segfault Sailors", "TU Lindau"),
    ("Три богатыря", "Северный университет"),
    ("segment tree huggers", "Nordmark University"),
    ("Binary Bandits", "University of Oakmere"),
    ("The Lazy Propagators", "Kaldvik Institute of Technology"),
    ("Ошибка 404", "Приморский технический университет"),
    ("O(no)", "University of Westhaven"),
    ("Dijkstra's Detour", "TU Lindau"),
    ("Two Pointers One Keyboard", "Polytechnic of Brandsee"),
    ("湖畔三人", "东湖理工大学"),
    ("Ctrl Alt Elite", "Polytechnic of Brandsee"),
    ("Monte Carlo Fallacy", "École Supérieure de Montclair"),
    ("Heap Heap Hooray", "University of Westhaven"),
    ("Null Island", "Kaldvik Institute of Technology"),
    ("Greedy Never Works", "Nordmark University"),
    ("Sleep Sort", "Stenbruk University College"),
    ("We Read Problem F First", "Friedrich-Wilhelms-Hochschule Neustadt an der Weinstraße"),
    ("Saudade de Árvore", "Universidade de Porto Claro"),
    ("First Contest, Be Kind", "Stenbruk University College"),
)
STORY_TEAM = len(TEAMS)
"""Sends the programs of the demo's story."""


@dataclass(frozen=True, slots=True)
class Try:
    """One program that a team sends so long after the start, by the number of the team."""

    after: timedelta
    team: int
    solution: Solution


def account_of(team: int) -> str:
    """Return the login of a team, counted from 1."""
    return f"{TEAM}{team}"


def seed() -> Activity:
    """Return the contest that is running; begin a new one when the last is over."""
    now = database_now()
    running = Activity.objects.filter(slug__startswith="lakes-", demo=True, public=True, closes_at__gt=now + DURATION / 2).first()
    return running or begin()


def clear_left_over() -> int:
    """Cancel the story's programs that an earlier demo left waiting, and return their number."""
    team = Participant.objects.filter(user__username=account_of(STORY_TEAM))
    names = {solution.file for solution in SOLUTIONS}
    played = Submission.objects.filter(author__in=team.values("id"), files__file_name__in=names)
    left = list(Job.objects.filter(submission__in=played, state__in=OPEN).values_list("id", flat=True))
    for job in left:
        with suppress(JobStateWrong):
            queue.cancel(job, by="system", reason="left by an earlier demo")
    return len(left)


def begin() -> Activity:
    now = database_now().replace(microsecond=0)
    number = Activity.objects.filter(slug__startswith="lakes-", demo=True).count() + 1
    contest = Activity(
        organization=Organization.objects.get(slug="demo"),
        slug=f"lakes-{number}",
        title=TITLE if number == 1 else f"{TITLE}, round {number}",
        demo=True,
        printing=True,
    )
    create_contest(contest, FollowTimes(now, now + DURATION, now + FREEZE, now + AWARDS))
    round_ = Round.objects.create(activity=contest, title="Final")
    for place, part in enumerate(PARTS, start=1):
        task = assign(round_, make_problem(contest.organization, part, folder="lakes"), slug=part.letter)
        Assignment.objects.filter(id=task.id).update(position=place)
    password = make_password(PASSWORD)
    for team, (name, university) in enumerate(TEAMS, start=1):
        user, _ = User.objects.get_or_create(username=account_of(team), defaults={"password": password})
        Participant.objects.create(activity=contest, user=user, number=team, name=name, affiliation=university, seat=f"Table {team}")
    asker = Participant.objects.get(activity=contest, user__username=account_of(4))
    clarifications.ask(asker, "May the two lighthouses have the same interval?", about=Assignment.objects.get(round=round_, slug="F"))
    # Public last: a demo that was stopped before this begins another contest the next time.
    contest.public = True
    contest.save(update_fields=["public"])
    return contest


def tries(chance: random.Random) -> Iterator[Try]:
    """Yield what the teams send, in its order: the easy problems first, the strong teams sooner, and now and then a wrong try.

    It fills the whole contest, so that results wait in the freeze.
    """
    planned = []
    for team in range(1, len(TEAMS) + 1):
        for place, part in enumerate(PARTS):
            solves = chance.random() < SOLVED[place] * (1.1 - team * 0.03)
            if not solves and chance.random() < 0.7:
                continue
            moment = (place + 1) * (1 + team * 0.04) + chance.uniform(0, 3)
            wrong = int(chance.expovariate(1.2)) if solves else chance.randint(1, 2)
            files = ["wrong.py"] * wrong + ["right.py"] * solves
            for later, file in enumerate(files):
                verdict = "Accepted" if file == "right.py" else "Wrong answer"
                planned.append((moment + later * 0.7, team, Solution(f"lakes/{part.letter}", file, "python3", verdict)))
    planned.sort(key=lambda one: one[:2])
    first, last = planned[0][0], planned[-1][0]
    for moment, team, solution in planned:
        yield Try(DURATION * 0.98 * (moment - first) / (last - first), team, solution)


class Teams:
    """Sends the teams' programs, in a thread of its own, until the contest or the demo ends."""

    def __init__(self, contest: Activity, *, caller: Callable[[str, str], Caller]) -> None:
        self._contest = contest
        self._start = contest.opens_at or database_now()
        self._caller = caller
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._play, name="teams", daemon=True)

    def begin(self) -> None:
        self._thread.start()

    def end(self) -> None:
        """Stop, and wait for the program that is under way."""
        self._over.set()
        if self._thread.is_alive():
            self._thread.join()

    def _play(self) -> None:
        callers: dict[int, Caller] = {}
        try:
            for one in tries(random.Random(self._contest.slug)):
                wait = self._start + one.after - database_now()
                if self._over.wait(max(PAUSE_SECONDS, wait.total_seconds())):
                    return
                # Whoever tries the demo may give a team another password: the others go on.
                with suppress(Unexpected):
                    if one.team not in callers:
                        callers[one.team] = self._caller(account_of(one.team), PASSWORD)
                    callers[one.team].send(self._contest.slug, one.solution)
        finally:
            for caller in callers.values():
                caller.close()
            connections.close_all()
