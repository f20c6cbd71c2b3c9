"""Find the pools that a lane had at an earlier time. A lane keeps only its present ones, but the ledger has every retag."""

import json
from collections import defaultdict
from collections.abc import Iterable
from datetime import UTC, datetime
from itertools import pairwise
from typing import NamedTuple
from uuid import UUID

from django.db.models import Q

from contests.models import Assignment, Round
from judging.models import Lane, LedgerRecord
from judging.rules.states import RecordType
from runners.models import pools_of

EVER, NEVER = datetime(1970, 1, 1, tzinfo=UTC), datetime(9000, 1, 1, tzinfo=UTC)


class Span(NamedTuple):
    since: datetime
    until: datetime
    pools: list[str]


class PoolHistory:
    """The retags of some lanes' contests and parts, and the moves of their problems. Two queries for any number of lanes."""

    def __init__(self, lanes: Iterable[Lane]) -> None:
        assignments: list[Assignment] = [lane.assignment for lane in lanes if hasattr(lane, "assignment")]
        contests = {assignment.round.activity_id for assignment in assignments}
        self._rounds = Round.objects.filter(activity__in=contests).in_bulk()
        self._parts: dict[UUID, list[UUID]] = defaultdict(list)
        for part in self._rounds.values():
            self._parts[part.activity_id].append(part.id)
        subjects = {*contests, *self._rounds, *(assignment.id for assignment in assignments)}
        records = LedgerRecord.objects.filter(job__in=subjects, type=RecordType.CHANGED)
        routing = records.filter(Q(data__was__has_key="pools") | Q(data__was__has_key="round_id"))
        self._changes: dict[UUID, list[LedgerRecord]] = defaultdict(list)
        for record in routing.order_by("n"):
            self._changes[record.job].append(record)

    def spans_of(self, lane: Lane) -> list[Span]:
        """Return the pools that the lane has had, each with its time."""
        subjects = []
        if hasattr(lane, "assignment"):
            contest = lane.assignment.round.activity_id
            subjects = [lane.assignment.id, contest, *self._parts[contest]]
        moments = sorted({record.at for subject in subjects for record in self._changes[subject]})
        return [Span(since, until, self.pools_at(lane, since)) for since, until in pairwise([EVER, *moments, NEVER])]

    def pools_between(self, lanes: Iterable[Lane], start: datetime, end: datetime) -> set[str]:
        """Return every pool that judged these lanes' work at some time from the start to the end."""
        spans = [span for lane in lanes for span in self.spans_of(lane)]
        overlapping = [span for span in spans if span.since <= end and span.until > start]
        return {pool for span in overlapping for pool in span.pools}

    def pools_at(self, lane: Lane, moment: datetime) -> list[str]:
        """Return the pools that judged the lane's work at this moment."""
        if not hasattr(lane, "assignment"):
            return list(lane.pools)
        assignment = lane.assignment
        contest = assignment.round.activity
        former_round = self._value_at(assignment.id, "round_id", moment)
        round_id = UUID(former_round) if former_round else assignment.round_id
        # A part that was deleted since has its last pools in the record of its deletion.
        present = self._rounds[round_id].pools if round_id in self._rounds else []
        of_round = self._pools_at(round_id, present, moment)
        return pools_of(of_round or self._pools_at(contest.id, contest.pools, moment))

    def _pools_at(self, row: UUID, present: list[str], moment: datetime) -> list[str]:
        former = self._value_at(row, "pools", moment)
        return present if former is None else list(json.loads(former))

    def _value_at(self, row: UUID, column: str, moment: datetime) -> str | None:
        """Return what the first change after the moment replaced; None if the column has not changed since."""
        for record in self._changes[row]:
            if record.at > moment and column in record.data["was"]:
                return str(record.data["was"][column])
        return None
