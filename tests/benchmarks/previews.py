"""What it costs to find the effects of a change: in a class against the page Progress, and in a large contest beside submissions."""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from itertools import count

from django.contrib.auth import get_user_model
from django.db import connection, connections
from django.test import Client, override_settings

from contests.models import Activity, Assignment, Participant
from contests.scoreboard import live
from contests.submissions.submit import submit
from judging import queue
from judging.errors import StorageBusy
from tests.benchmarks.large_contest import LargeContest, large_contest
from tests.benchmarks.measure import Figure, Spread, in_turn, ratio
from tests.benchmarks.size import SMALL, Size
from tests.support.pages.open_forms import OpenForm

SETTINGS = "/admin/contest/large/settings/"
PUPILS, TRIES_OF_A_PUPIL = 300, 30
TEAMS, TRIES_OF_A_TEAM = 10_000, 10
MOST_AGAINST_PROGRESS = 3


def previews(address: str, size: Size) -> Iterator[Figure]:
    """The question about a change in a class, against its page Progress."""
    contest = large_contest(address, teams=PUPILS // 10 if size is SMALL else PUPILS, each=TRIES_OF_A_PUPIL)
    Activity.objects.update(scoring="best")
    with as_operator() as client:
        questions = {
            "every cell changes": _asking(client, SETTINGS, scoring="icpc"),
            "the best or the last submission": _asking(client, SETTINGS, scoring="last"),
            "one pupil's points": lambda: OpenForm(client, f"/admin/contests/participant/{contest.teams[0]}/disqualify/"),
        }
        progress = partial(milliseconds, lambda: client.get("/admin/contest/large/progress/"))
        progress()
        for name, ask in questions.items():
            ours, floor = in_turn(partial(milliseconds, ask), progress, rounds=size.rounds)
            yield Figure("previews", name, "ms", ours, floor, ratio(ours, floor), most=MOST_AGAINST_PROGRESS)


def large_previews(address: str, size: Size) -> Iterator[Figure]:
    """Changes to a large contest: whether a harmless one ranks it, and whether a question makes submissions or claims wait."""
    contest = large_contest(address, teams=TEAMS // 50 if size is SMALL else TEAMS, each=TRIES_OF_A_TEAM)
    team = f"/admin/contests/participant/{contest.teams[0]}"
    problem = f"/admin/contests/assignment/{Assignment.objects.first().id}/adjust/"
    with as_operator() as client:
        harmless = {SETTINGS: {"title": "Larger"}, f"{team}/adjust/": {"seat": "1"}, problem: {"tries": 99, "letter": "Z"}}
        saving = [partial(OpenForm(client, form).save, **typed) for form, typed in harmless.items()]
        # The page Settings has ranked the contest, to show where the medals end.
        live.forget()
        spent = Spread.of([milliseconds(save) for save in saving])
        ranked = live.live_contest(contest.activity).size
        yield Figure("large-previews", "rows ranked by harmless changes", "ms", spent, None, ranked, most=0)

        questions = [_asking(client, SETTINGS, penalty_minutes=5), lambda: OpenForm(client, f"{team}/disqualify/")]
        # The first one also fills the process's ranking.
        questions[0]()
        with _submitting(contest) as met_locks:
            spent = Spread.of([milliseconds(ask) for ask in questions * size.rounds])
        note = f"of {len(met_locks)}"
        yield Figure("large-previews", "submissions and claims that met a lock", "ms", spent, None, sum(met_locks), most=0, note=note)


@contextmanager
def as_operator() -> Iterator[Client]:
    with override_settings(ALLOWED_HOSTS=["*"], SECURE_SSL_REDIRECT=False, OPERATOR_2FA=False):
        client = Client()
        client.force_login(get_user_model()._default_manager.create(username="bench", is_staff=True, is_superuser=True))
        yield client
    connections.close_all()


def _asking(client: Client, address: str, **typed: object) -> Callable[[], None]:
    """Return what sends a form that was opened once, and gets the question."""
    values = OpenForm(client, address).values | {"reason": "To measure it"} | typed

    def ask() -> None:
        assert b'id="effects"' in client.post(address, values).content

    return ask


def milliseconds(act: Callable[[], object]) -> float:
    began = time.perf_counter()
    act()
    return (time.perf_counter() - began) * 1000


@contextmanager
def _submitting(contest: LargeContest) -> Iterator[list[bool]]:
    """Submit and claim in a thread that waits for no lock. Provide for each pair whether it met one."""
    met_locks: list[bool] = []
    stop = threading.Event()

    def work() -> None:
        with connection.cursor() as cursor:
            cursor.execute("SET lock_timeout = '1ms'")
        teams = list(Participant.objects.filter(id__in=contest.teams[:20]))
        problems = list(Assignment.objects.select_related("round__activity", "lane"))
        for number in count():
            if stop.wait(0.01):
                break
            try:
                submit(teams[number % len(teams)], problems[number % len(problems)], files=(), props="", key=None)
                queue.claim(contest.machine.id)
            except StorageBusy:
                met_locks.append(True)
            else:
                met_locks.append(False)
        connection.close()

    thread = threading.Thread(target=work)
    thread.start()
    try:
        yield met_locks
    finally:
        stop.set()
        thread.join()
