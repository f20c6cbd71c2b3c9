"""The scenarios. Each gets an empty database and file storage, so that none is slowed by another's rows."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import patch

from tests.benchmarks.actions import actions
from tests.benchmarks.caches import caches
from tests.benchmarks.claims import claims
from tests.benchmarks.events import events
from tests.benchmarks.fallback import fallback
from tests.benchmarks.fresh_runner import fresh_runner
from tests.benchmarks.holding import retagging, senders
from tests.benchmarks.idle import idle
from tests.benchmarks.imports import imports
from tests.benchmarks.last_hour import last_hour
from tests.benchmarks.measure import Figure
from tests.benchmarks.opening import opening, stored_in
from tests.benchmarks.own_judges import own_judges
from tests.benchmarks.pairs import pairs
from tests.benchmarks.previews import large_previews, previews
from tests.benchmarks.runs import runs
from tests.benchmarks.scoreboard import scoreboard
from tests.benchmarks.scratch import scratch_database
from tests.benchmarks.short_tests import short_tests
from tests.benchmarks.size import Size
from tests.benchmarks.submitting import submitting
from tests.benchmarks.typing_class import typing_class
from tests.benchmarks.verdicts import compiling, judging, rarer_judging
from tests.benchmarks.waits import waits
from tests.benchmarks.webhooks import webhooks
from tests.benchmarks.whole_verdicts import whole_verdicts


@dataclass(frozen=True, slots=True)
class Scenario:
    """A sentence for people, and what yields its figures when it is given a database's address and a size."""

    sentence: str
    run: Callable[[str, Size], Iterator[Figure]]
    needs_database: bool = True


SCENARIOS = {
    "judging": Scenario("usual submissions, against the same compiler and runs with no sandbox", judging, needs_database=False),
    "rarer-judging": Scenario("a checker, a dialogue and a large input, against the same", rarer_judging, needs_database=False),
    "short-tests": Scenario("the processor time of a short test, against a bare run", short_tests, needs_database=False),
    "compiling": Scenario("compilers with their precompiled files, against without", compiling, needs_database=False),
    "fresh-runner": Scenario("a new runner's first verdict, and how long preparing a language delays others", fresh_runner),
    "own-judges": Scenario("a function against a Python submission, and an image against bare Podman", own_judges),
    "runs": Scenario("from Run to the output, alone and for a whole class, against compiling and running bare", runs),
    "typing": Scenario("the processor time of a class in an exam whose pupils type all the time, against without typing", typing_class),
    "claims": Scenario("the claim as the queue grows, against a bare SKIP LOCKED claim", claims),
    "events": Scenario("a claim and a submission among two hundred events, against the same in one event", events),
    "fallback": Scenario("an empty claim of a fallback's runner, against the same without a fallback", fallback),
    "verdicts": Scenario("a team's submission, all calls of our runner for it, and the team's open page", whole_verdicts),
    "idle": Scenario("the processor time of idle sites; and a server with runners that have no work, against without them", idle),
    "pairs": Scenario("claims and reports over HTTP, against half the rate of a view that only authenticates", pairs),
    "waits": Scenario("waiting claims and work that trickles in, against a raw ASGI handler waiting the same way", waits),
    "webhooks": Scenario("a verdict's way to its webhook, against an open scoreboard; and a claim meanwhile", webhooks),
    "scoreboard": Scenario("the scoreboard and a team's page after a verdict, against a tenth of the teams", scoreboard),
    "caches": Scenario("teams' pages and their streams with each home-made cache switched off, against with it", caches),
    "previews": Scenario("the question about a change in a class of three hundred, against the page Progress", previews),
    "large-previews": Scenario("changes and their questions among ten thousand teams, beside submissions and claims", large_previews),
    "retagging": Scenario("retagging two hundred runners, against two; and reports and revocations meanwhile", retagging),
    "senders": Scenario("for how long a change to a contest of ten thousand teams holds submissions", senders),
    "last-hour": Scenario("ten verdicts a second among ten thousand teams, beside thousands of open pages", last_hour),
    "last-hour-2": Scenario("the same with two server processes", partial(last_hour, processes=2)),
    "submitting": Scenario("from Submit to the verdict on the screen of a browser, against the judging itself", submitting),
    "opening": Scenario("a thousand teams who want the first problem when it opens, beside thousands of scoreboards", opening),
    "actions": Scenario("operators' actions on many submissions, jobs or teams", actions),
    "imports": Scenario("a dropped contest, against unzipping and zipping it; and a claim meanwhile", imports),
}


def run(name: str, size: Size, *, durable: bool) -> Iterator[Figure]:
    """The scenario's figures as they come. `durable`: commits wait for the disk."""
    scenario = SCENARIOS[name]
    database = scratch_database(durable=durable) if scenario.needs_database else nullcontext("")
    with _scratch_storage(), database as address:
        yield from scenario.run(address, size)


@contextmanager
def _scratch_storage() -> Iterator[None]:
    """Give this process, and the servers that it starts, a new folder for their files.

    A storage belongs to one database. With that of the user's site, or of an earlier scenario,
    a server finds another site's marker and hands out no job.
    """
    with TemporaryDirectory() as data, stored_in(Path(data)), patch.dict(os.environ, ASSIZE_DATA=data):
        for name in list(os.environ):
            if name.startswith("ASSIZE_S3_"):
                del os.environ[name]
        yield
