"""Find the pools that a lane had at an earlier time. A lane keeps only its present ones, but the ledger has every retag."""

import json
from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime
from uuid import UUID

from django.db.models import Q

from contests.models import Assignment, Round
from judging.models import Lane, LedgerRecord
from judging.rules.states import RecordType
from runners.models import pools_of


class PoolHistory:
    """The retags of some lanes' contests and parts, and the moves of their problems. Two queries for any number of lanes."""

    def __init__(self, lanes: Iterable[Lane]) -> None:
        assignments: list[Assignment] = [lane.assignment for lane in lanes if hasattr(lane, "assignment")]
        contests = {assignment.round.activity_id for assignment in assignments}
        self._rounds = Round.objects.filter(activity__in=contests).in_bulk()
        subjects = {*contests, *self._rounds, *(assignment.id for assignment in assignments)}
        records = LedgerRecord.objects.filter(job__in=subjects, type=RecordType.CHANGED)
        routing = records.filter(Q(data__was__has_key="pools") | Q(data__was__has_key="round_id"))
        self._changes: dict[UUID, list[LedgerRecord]] = defaultdict(list)
        for record in routing.order_by("n"):
            self._changes[record.job].append(record)

    def pools_between(self, lanes: Iterable[Lane], start: datetime, end: datetime) -> set[str]:
        """Return every pool that judged these lanes' work at some time from the start to the end."""
        changes = {record.at for records in self._changes.values() for record in records}
        moments = [start, *(moment for moment in changes if start < moment <= end)]
        return {pool for lane in lanes for moment in moments for pool in self.pools_at(lane, moment)}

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
