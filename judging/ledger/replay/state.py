"""PURE: what is known of a thread after a record, and how a contradiction is told."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from types import MappingProxyType
from typing import NamedTuple
from uuid import UUID

from judging.ledger.records import RowText
from judging.ledger.replay.other_rows import Key, OtherRow
from judging.rules.job import JobRow
from judging.text import printable


class Kind(StrEnum):
    """The kind of a contradiction."""

    GAP = "gap"
    """A record is not where its number says: one is missing, or stands twice, or belongs elsewhere."""
    CHAIN = "chain"
    """A record's hash does not follow from the one before it, or is not the one that an anchor kept."""
    CLOCK = "clock"
    """A record is older than the one before it."""
    ILLEGAL = "illegal"
    """The published rules do not allow this from what was there."""
    DIGEST = "digest"
    """The rules leave another row than the one the record sealed."""
    TAIL = "tail"
    """The thread remembers another last record than the ledger has."""
    TABLE = "table"
    """A row of the tables is not what the ledger says it is."""


@dataclass(frozen=True, slots=True)
class Place:
    """A place in the ledger: a record's number in its thread, and the job or the other row that it is about, if any."""

    thread: UUID
    n: int
    job: UUID | None = None
    row: Key | None = None


@dataclass(frozen=True, slots=True)
class Difference:
    """A column's value by the ledger and the rules, and its value in the table."""

    column: str
    logged: object
    found: object


class Divergence(Exception):
    """The first place where the ledger, the rules and the tables do not agree.

    For `table`, the place is the last record that tells of the row. `about` says in people's words what it concerns; an audit of
    a database fills it in. `row` is the job's row as the rules leave it, where its digest is another than the sealed one.
    """

    about = ""

    def __init__(self, kind: Kind, words: str, place: Place, difference: Difference | None = None, *, row: JobRow | None = None) -> None:
        super().__init__(kind, words, place, difference)
        self.kind = kind
        self.words = words
        self.place = place
        self.difference = difference
        self.row = row

    def __str__(self) -> str:
        subject = ("job", self.place.job) if self.place.job else self.place.row
        named = f" ({subject[0]} {subject[1]})" if subject else ""
        about = f"{printable(self.about)}: " if self.about else ""
        text = f"{about}thread {self.place.thread}, record {self.place.n}: {self.kind}: {self.words}{named}"
        if self.difference is None:
            return text
        logged, found = (printable(str(value)) for value in (self.difference.logged, self.difference.found))
        return f"{text}; {self.difference.column}: logged {logged}, found {found}"

    def document(self) -> dict[str, str | int | None]:
        """As JSON for programs; values are their text, None where there is none."""
        values: dict[str, object] = {"kind": self.kind, "words": self.words, "about": self.about, "thread": self.place.thread}
        values |= {"job": self.place.job, "row": " ".join(self.place.row) if self.place.row else None}
        for name in ("column", "logged", "found"):
            values[name] = getattr(self.difference, name, None)
        return {name: None if value is None else str(value) for name, value in values.items()} | {"n": self.place.n}


class LeaseRow(NamedTuple):
    """One delivery as the ledger tells it; `ending` is empty, and `ended_at` None, while it lasts."""

    token: UUID
    job: UUID
    fence: int
    runner: UUID
    claimed_at: datetime
    ended_at: datetime | None = None
    ending: str = ""


class Judgement(NamedTuple):
    """A result as its record sealed it. Scores are their shortest exact text; `documents` digests the rest."""

    id: UUID
    token: UUID
    job: UUID
    submission: UUID
    attempt: int
    runner: UUID
    verdict: str
    score: str | None
    max_score: str | None
    infrastructure_failure: bool
    documents: str
    created_at: datetime


class Tale(NamedTuple):
    """The state of one job by the ledger; `n` is its last record's number.

    `row` is None when the row was reclaimed, or cannot be known because a record in between is not understood:
    `dark` tells the two apart. Deliveries up to `untold` came before a baseline. `removed` is a reclaimed row as it last was.
    """

    row: JobRow | None
    text: RowText | None
    n: int
    deliveries: tuple[LeaseRow, ...] = ()
    judgement: Judgement | None = None
    untold: int = 0
    dark: bool = False
    removed: JobRow | None = None


@dataclass(frozen=True, slots=True)
class Due:
    """The records that must come next, because several records of one thread belong to one decision.

    A new job `by` takes the place of `ended`, told before it is opened; or a job that came back gives way to `by`.
    """

    by: UUID
    at: datetime
    ended: tuple[JobRow, ...] = ()
    displaces: UUID | None = None


class State(NamedTuple):
    """A thread after its record `n`. A reader that goes on from here needs nothing that came before.

    `skipped` counts records that this version does not understand. `others` are the rows besides jobs. `not_upgraded` are the
    submissions of format 1 that have no `upgraded` record yet: while there are any, the thread follows that format.
    """

    thread: UUID
    n: int = 0
    tail: bytes = b""
    at: datetime | None = None
    tales: Mapping[UUID, Tale] = MappingProxyType({})
    due: Due | None = None
    skipped: int = 0
    others: Mapping[Key, OtherRow] = MappingProxyType({})
    not_upgraded: frozenset[UUID] = frozenset()

    @property
    def dark(self) -> bool:
        """Return whether some job's row is not known: then the thread's head is not known either."""
        return any(tale.dark for tale in self.tales.values())

    def rows(self) -> list[JobRow]:
        """The rows that the tables must hold, as far as they are known."""
        return [tale.row for tale in self.tales.values() if tale.row is not None]
