"""Compare a rejudging's results with those before it. A few queries are enough for any number of submissions."""

from collections import Counter, defaultdict
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.db.models import Count, F, Max, OuterRef, QuerySet, Subquery

from judging.models import ItemState, Job, Rejudging, RejudgingState, Result, Submission
from judging.models.counting import Counting
from judging.rules.states import JobState

NOTHING, GIVEN_UP, VOIDED, OPEN_STILL = "no verdict", "given up", "voided", "not judged yet"
CHANGES_NOTHING = frozenset({GIVEN_UP, VOIDED, OPEN_STILL})
"""The name of an attempt without a verdict that counts: the earlier verdict stays."""
MOST_CHANGES = 500


@dataclass(frozen=True, slots=True)
class Progress:
    """Items by what became of them; `skipped` counts by note."""

    total: int
    waiting: int
    queued: int
    running: int
    judged: int
    given_up: int
    ended: int
    skipped: dict[str, int]


@dataclass(frozen=True, slots=True)
class Verdict:
    """A verdict word, or what stands for it, and points where there are any."""

    words: str
    score: float | None = None

    def replaces(self, old: Verdict) -> bool:
        """Return True if this run's verdict counts in the place of another one."""
        return self != old and self.words not in CHANGES_NOTHING


@dataclass(frozen=True, slots=True)
class Change:
    """A submission whose verdict or score is another one now. `unsteady`: its runs did not agree."""

    submission: Submission
    old: Verdict
    new: Verdict
    unsteady: bool


@dataclass(frozen=True, slots=True)
class Standing:
    """The best score of an author in a lane, before and after; None where there is none."""

    author: UUID | None
    lane: UUID
    old: float | None
    new: float | None


@dataclass(frozen=True, slots=True)
class Comparison:
    """`matrix` counts submissions by (old, new) verdict word. `changes` is cut at MOST_CHANGES, `more` are left out.

    `overtaken` counts those that are in none of them: a later attempt counts whether this is applied or not.
    """

    matrix: dict[tuple[str, str], int]
    changes: list[Change]
    more: int
    standings: list[Standing]
    unsteady: int
    overtaken: int

    def rows(self) -> list[tuple[str, str, int, bool]]:
        """Return the matrix line by line: old and new word, how many, and whether another verdict counts by it."""
        return [(old, new, count, Verdict(new).replaces(Verdict(old))) for (old, new), count in self.matrix.items()]


def progress(batch: Rejudging) -> Progress:
    """How far it is, in two queries."""
    state = Subquery(Job.objects.filter(id=OuterRef("job")).values("state")[:1])
    counted = batch.items.annotate(at=state).values_list("state", "at", "note").annotate(n=Count("id")).order_by()
    by: Counter[str] = Counter()
    skipped: Counter[str] = Counter()
    for item, job, note, number in counted:
        # A job whose row is gone had finished long ago.
        by[job or JobState.COMPLETED if item == ItemState.OPENED else item] += number
        if item == ItemState.SKIPPED:
            skipped[note] += number
    return Progress(
        total=sum(by.values()),
        waiting=by[ItemState.WAITING],
        queued=by[JobState.QUEUED],
        running=by[JobState.RUNNING],
        judged=by[JobState.COMPLETED],
        given_up=by[JobState.FAILED],
        ended=by[JobState.CANCELLED] + by[JobState.SUPERSEDED],
        skipped=dict(skipped),
    )


def compare(batch: Rejudging) -> Comparison:
    """Old and new verdicts of every submission, and whose best score changes."""
    late = overtaken(batch) if batch.state == RejudgingState.OPEN else set()
    opened = batch.items.filter(state=ItemState.OPENED).order_by("id").values_list("submission", "before", "job")
    items = [item for item in opened if item[0] not in late]
    results = _results(opened.values("before")) | _results(opened.values("job"))
    first: dict[UUID, UUID | None] = {}
    runs: dict[UUID, list[Verdict]] = defaultdict(list)
    for submission, before, job in items:
        first.setdefault(submission, before)
        runs[submission].append(results.get(job, Verdict(OPEN_STILL)))
    pairs = {each: (results.get(first[each], Verdict(NOTHING)), _last(found)) for each, found in runs.items()}
    unsteady = {each for each, found in runs.items() if len({said for said in found if said.words not in CHANGES_NOTHING}) > 1}
    # Without repeats, a further run follows a change of the problem, so it may well differ.
    if batch.repeats == 1:
        unsteady = set()
    differ = [each for each, (old, new) in pairs.items() if new.replaces(old) or each in unsteady]
    shown = Submission.objects.select_related("lane__problem").in_bulk(differ[:MOST_CHANGES])
    return Comparison(
        matrix=dict(sorted(Counter((old.words, new.words) for old, new in pairs.values()).items())),
        changes=[Change(shown[each], *pairs[each], each in unsteady) for each in differ[:MOST_CHANGES] if each in shown],
        more=max(0, len(differ) - MOST_CHANGES),
        standings=_standings({each: pairs[each] for each in shown}),
        unsteady=len(unsteady),
        overtaken=len(late),
    )


def overtaken(batch: Rejudging) -> set[UUID]:
    """Return the submissions of which a later verdict than this rejudging's counts already: applying changes nothing there."""
    judged = Result.objects.filter(job__in=batch.items.filter(job__isnull=False).values("job"), verdict__gt="")
    attempts = judged.values_list("submission").annotate(last=Max("attempt")).order_by()
    followed = attempts.filter(last__lt=F("submission__attempts"))
    last = dict(followed.values_list("submission", "last"))
    found = Submission.objects.filter(id__in=last).values_list("id", Counting("id"))
    counting = {submission: one.number for submission, one in found if one and one.verdict}
    return {submission for submission, number in counting.items() if number > last[submission]}


def _last(runs: list[Verdict]) -> Verdict:
    """The run that counts: the last with a verdict, as `apply` has it."""
    told = [said for said in runs if said.words not in CHANGES_NOTHING]
    return told[-1] if told else runs[-1]


def _results(jobs: QuerySet[Any]) -> dict[UUID | None, Verdict]:
    found: dict[UUID | None, Verdict] = {}
    # The row of a job can have been removed with time.
    voided_at = Subquery(Job.objects.filter(id=OuterRef("job")).values("voided_at"))
    rows = Result.objects.filter(job__in=jobs).values_list("job", "verdict", "score", voided_at)
    for job, verdict, score, voided in rows:
        found[job] = Verdict(VOIDED) if voided else Verdict(verdict or GIVEN_UP, score)
    return found


def _standings(changed: dict[UUID, tuple[Verdict, Verdict]]) -> list[Standing]:
    """Whose best score in a lane changes when these results count in the place of the old ones."""
    about = set(Submission.objects.filter(id__in=changed, author__isnull=False).values_list("author", "lane"))
    counted = Submission.objects.filter(deleted_at=None, excluded_at=None, author__in={author for author, _ in about})
    old: dict[Any, list[float | None]] = defaultdict(list)
    new: dict[Any, list[float | None]] = defaultdict(list)
    rows = counted.filter(lane__in={lane for _, lane in about}).values_list("id", "author", "lane", Counting("id"))
    for id_, author, lane, counting in rows:
        now = Verdict("", counting.score if counting else None)
        before, after = changed.get(id_, (now, now))
        old[author, lane].append(before.score)
        new[author, lane].append(after.score)
    both = [Standing(author, lane, _best(old[author, lane]), _best(new[author, lane])) for author, lane in sorted(about, key=str)]
    return [each for each in both if each.old != each.new]


def _best(scores: list[float | None]) -> float | None:
    return max((score for score in scores if score is not None), default=None)
