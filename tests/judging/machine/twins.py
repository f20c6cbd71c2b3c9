"""Two stores that are told the same, and must answer and stand the same: ids differ, so each pair is learnt."""

from __future__ import annotations

import re
from collections import namedtuple
from collections.abc import Iterator
from dataclasses import fields, is_dataclass, replace
from typing import Any

from config.shared.database import prepared_cursor
from judging.models import Job as JobRow
from judging.models import Lane
from judging.models.submissions import RUNS_TURN
from judging.rules.states import Priority
from queue_contract.channel import Run
from queue_contract.interface import Delivery, Id, Job, Refused
from queue_contract.model import ModelWithNeeds
from runners.models import Runner
from tests.contract.postgres import answer_of, snapshot
from tests.contract.postgres_channel import kept_of, run_of
from tests.contract.postgres_needs import PostgresNeedsStore

_MODELS_ID = re.compile(r"(lane|runner|submission|job|token|result|outcome|nobody) \d+")
_TICK = "UPDATE test_clock SET ahead = ahead + interval '100 microseconds'"
"""The database's clock stands still between verbs. This keeps their order, which the model knows by counting."""
_FORGIVE = "UPDATE runners_runner SET resumed_at = judge_now() WHERE id = %s"
"""The model holds back no failing runner. Nor does the database, for leases from before `resumed_at`."""
_AS_THE_MODEL_STARTS = {f"{priority:d}{circle}": str(RUNS_TURN) for priority in Priority for circle in ("", " runs")}
"""A new runner of the database would start at a random turn."""
_DRIFT = 1.0
"""Seconds that all ticks of one example stay below."""
_COLUMNS = {field.attname: field.column for field in JobRow._meta.concrete_fields}
Stored = namedtuple("Stored", [*_COLUMNS, "verdict", "outcomes", "version"])  # type: ignore[misc]
_JOBS = f"""
SELECT {", ".join(f"j.{name}" for name in _COLUMNS.values())}, (SELECT r.verdict FROM judging_result r WHERE r.job_id = j.id),
    (SELECT count(*) FROM judging_outcome o WHERE o.job = j.id), (SELECT v.number FROM judging_problemversion v WHERE v.id = j.version_id)
FROM judging_job j
"""
_OFFERS = """
SELECT r.runner, t.head FROM unnest(%s::uuid[]) r (runner), LATERAL judge_pick(r.runner, '45 s', '2 min') p
LEFT JOIN judging_thread t ON t.id = p.thread AND p.answer = 'ready'
"""


class Twins:
    """The model and the database. Everything outside speaks the model's ids."""

    def __init__(self, clock: Any) -> None:
        self.model = ModelWithNeeds()
        self.store = PostgresNeedsStore(clock)
        self.began = self.store.now()
        self.real: dict[Id, Any] = {None: None}
        self._taken: set[Any] = set()
        self._equal: dict[Id, tuple[Job, Run, Stored]] = {}
        self._has_acted = True
        self._places_before: int | None = None

    def make(self, kind: str, **how: Any) -> Id:
        """A lane, a runner or an unknown id in both."""
        here, there = getattr(self.model, kind)(**how), getattr(self.store, kind)(**how)
        if kind == "runner":
            Runner.objects.filter(id=there).update(turns=_AS_THE_MODEL_STARTS)
        self.learn(here, there)
        self._has_acted = True
        return here

    def forward(self, seconds: float) -> None:
        self.model.forward(seconds)
        self.store.forward(seconds)
        self._has_acted = True

    def do(self, verb: str, *things: Any, **how: Any) -> Any:
        """One verb in both; the model's answer, or the Refused both met."""
        self._has_acted = True
        with prepared_cursor() as cursor:
            cursor.execute(_TICK)
        with self.model.client() as here, self.store.client() as there:
            expected = answer_of(lambda: getattr(here, verb)(*things, **how))
            translated = {name: self.began + value if name == "before" else self.translate(value) for name, value in how.items()}
            met = answer_of(lambda: getattr(there, verb)(*map(self.translate, things), **translated))
        # A contest holds a changed problem until its trial. The term's model covers that, and this one has no jury.
        Lane.objects.exclude(hold="").update(hold="")
        if isinstance(met, Delivery):
            with prepared_cursor() as cursor:
                cursor.execute(_FORGIVE, [met.runner])
        self.match(expected, met, f"{verb}{things}{how}")
        if any(job not in self.real for job in self.model.jobs):
            self._learn_opened()
        return expected

    def _learn_opened(self) -> None:
        """Pair the jobs that a verb opened without naming them. A job of an unknown submission is the one that generates tests."""
        new = JobRow.objects.exclude(id__in=[self.real[job] for job in self.model.jobs if job in self.real])
        rows = {(row.submission_id if row.submission_id in self._taken else None, row.attempt): row for row in new}
        for job in self.model.jobs.values():
            if job.id not in self.real:
                row = rows.get((self.real.get(job.submission), job.attempt))
                assert row is not None, f"attempt {job.attempt} at {job.submission} was not opened"
                self.learn(job.id, row.id)
                self.match(job.submission, row.submission_id, f"{job.id}.submission")

    def learn(self, here: Id, there: Any) -> None:
        assert there not in self._taken, f"{there} was issued twice"
        self._taken.add(there)
        self.real[here] = there

    def translate(self, value: Any) -> Any:
        """A thing of the model, or a tuple of them, as the database calls it; anything else is itself."""
        if isinstance(value, tuple):
            return tuple(map(self.translate, value))
        return self.real.get(value, value) if isinstance(value, str) else value

    def match(self, expected: Any, met: Any, place: str) -> None:
        """Raise AssertionError unless both say the same."""
        if isinstance(expected, Refused) or isinstance(met, Refused):
            said = [answer.code if isinstance(answer, Refused) else answer for answer in (expected, met)]
            assert said[0] == said[1], f"{place}: expected {said[0]}, met {said[1]}"
        elif is_dataclass(expected):
            assert type(expected) is type(met), f"{place}: expected {expected}, met {met}"
            if isinstance(expected, Job) and expected.state == "superseded":
                # A batch may lend a priority before or after it replaces a job. The heir has it either way.
                met = replace(met, priority=expected.priority)
            for field in fields(expected):
                self.match(getattr(expected, field.name), getattr(met, field.name), f"{place}.{field.name}")
        elif isinstance(expected, list):
            assert {self.real[item] for item in expected} == set(met), f"{place}: expected {expected}, met {met}"
        elif isinstance(expected, str) and _MODELS_ID.fullmatch(expected):
            if expected not in self.real:
                assert met is not None, f"{place}: expected {expected}, met nothing"
                self.learn(expected, met)
            assert self.real[expected] == met, f"{place}: expected {expected}, met {met}"
        elif place.endswith(".reason"):
            # Each store has its own words, except for a failed job: they name the count.
            given_up = expected.partition(":")[0] if expected.startswith("Given up") else ""
            assert met.startswith(given_up), f"{place}: expected {expected!r}, met {met!r}"
        elif place.endswith((".until", ".finished_at")) or place.startswith("renew"):
            self._match_moment(expected, met, place)
        else:
            assert expected == met, f"{place}: expected {expected!r}, met {met!r}"

    def _match_moment(self, expected: float | None, met: float | None, place: str) -> None:
        assert (expected is None) is (met is None), f"{place}: expected {expected}, met {met}"
        if expected is not None and met is not None:
            assert 0 <= met - self.began - expected < _DRIFT, f"{place}: expected {expected}, met {met - self.began}"

    def compare(self) -> None:
        """Every job stands the same in both, and every runner is offered the same."""
        if not self._has_acted:
            return
        self._has_acted = False
        with prepared_cursor() as cursor:
            cursor.execute(_JOBS)
            stored = {row.id: row for row in map(Stored._make, cursor.fetchall())}
        if self._places_before is None:
            # The database's sequence goes on from earlier examples.
            self._places_before = min(row.place for row in stored.values()) - 1
        for job, run in self._jobs():
            row = stored.pop(self.real[job.id], None)
            assert row is not None, f"{job.id} is missing"
            # Most jobs are in both stores as they were a step ago.
            if self._equal.get(job.id) != (job, run, row):
                self.match(job, snapshot(row, row.verdict), f"{job.id}")
                self.match(run, run_of(row, kept_of(row.id) if row.outcomes else ""), f"{job.id}, its run")
                entry = self.model.jobs[job.id]
                self.match(entry.version.number, row.version, f"{job.id}.version")
                self.match(entry.place, row.place - self._places_before, f"{job.id}.place")
                self._equal[job.id] = job, run, row
        assert not stored, f"jobs that should not be there: {stored}"
        offers = self._offers()
        for runner in self.model.runners:
            self.match(self.model.offered(runner), offers[self.real[runner]], f"offered to {runner}")

    def _jobs(self) -> Iterator[tuple[Job, Run]]:
        with self.model.client() as client:
            for job in self.model.jobs:
                yield client.job(job), client.run(job)

    def _offers(self) -> dict[Any, Any]:
        """For each runner the head of the thread that the claim's own query would pick."""
        with prepared_cursor() as cursor:
            cursor.execute(_OFFERS, [[self.real[runner] for runner in self.model.runners]])
            return dict(cursor.fetchall())
