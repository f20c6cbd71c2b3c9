"""Operators' actions on many submissions, jobs or teams, through their pages, commands or API.

trial_run.py is the contest, table.py lists the actions, and meter.py measures one.
"""

from collections.abc import Iterator

from django.db import connection
from django.utils.text import slugify

from contests.models import Grain
from tests.benchmarks.actions.meter import Cost, cost_of
from tests.benchmarks.actions.table import all_actions
from tests.benchmarks.actions.trial_run import TrialRun
from tests.benchmarks.measure import Figure, Spread
from tests.benchmarks.previews import as_operator
from tests.benchmarks.scratch import direct
from tests.benchmarks.size import FULL, SMALL, Size

TEAMS = 60


def actions(address: str, size: Size) -> Iterator[Figure]:
    """PostgreSQL must run on this machine, and have no other work."""
    usual = TEAMS // 10 if size is SMALL else TEAMS
    cases = {f"{usual} teams": (usual, Grain.SUBMISSION)}
    if size is FULL:
        cases[f"{usual * 10} teams"] = (usual * 10, Grain.SUBMISSION)
        # There, a submission also waits for a change of the team's earlier ones.
        cases[f"{usual} teams, judged in order"] = (usual, Grain.CONTESTANT)
    with direct(address) as straight:
        # Its time would count for whichever action comes next.
        for table in connection.introspection.table_names():
            straight.execute(f"ALTER TABLE {table} SET (autovacuum_enabled = off)")
    with as_operator() as client:
        # The first request for a page also loads its code and templates.
        for _, act in all_actions(TrialRun("first", client, teams=2)):
            act()
        for case, (teams, grain) in cases.items():
            trial = TrialRun(slugify(case), client, teams=teams, grain=grain)
            for name, act in all_actions(trial):
                yield _figure(f"{case}: {name}", cost_of(act, trial.contest.id, address))


def _figure(case: str, cost: Cost) -> Figure:
    held = cost.longest_hold * 1000
    note = f"{cost.statements} statements, holds up a submission for {held:.0f} ms"
    return Figure("actions", case, "s", Spread.of([cost.seconds]), None, cost.seconds, note=note)
