"""Make a change to contests, once its question is confirmed.

A change is a function that only writes to the database. It is called in a transaction. If it warns or can have effects, it is
rolled back, the effects are worked out, and the function is called again to save.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field, replace
from uuid import UUID

from django.db import transaction

from config.shared.confirmation import Question, Unconfirmed
from config.shared.turns import take_turn
from contests.changes import hiding
from contests.changes.effects import Effects, Topic
from contests.changes.trial import Trial, read_trial
from contests.scoreboard.changes import write_records
from contests.situations.setup import read_setup
from judging.errors import StorageBusy
from judging.transactions import joint_transaction, one_read

MOST_ATTEMPTS = 5
"""Each further one means that another request changed the contest, or a team sent something, meanwhile."""


class SentMeanwhile(StorageBusy):
    """A submission came in that this change did not know. Nothing was saved; try again."""


@dataclass(slots=True)
class Attempt:
    """One call of a change. A dialog with a preview of its own notes here what that has `said`, and if it `must_ask`."""

    can_ask: bool
    question: Question = field(default_factory=Question)
    said: set[Topic] = field(default_factory=set)
    must_ask: bool = False
    wants_exact_numbers: bool = False
    """True until one attempt was outdated by a submission. In a busy contest, every further one would be too."""


_attempt: ContextVar[Attempt | None] = ContextVar("attempt", default=None)


def current_attempt() -> Attempt:
    """Return the attempt under way. Outside of one, `can_ask` is False."""
    return _attempt.get() or Attempt(can_ask=False)


def warn(warnings: Sequence[str], *, key: object = None) -> None:
    """Give the change under way its warnings. It goes on writing, and is rolled back unless they are confirmed."""
    attempt = _attempt.get()
    assert attempt, "Outside of `make_change`, nobody would be asked."
    attempt.question = Question(warnings, key)


def make_change[T](contests: Collection[UUID], change: Callable[[], T], *, confirmed: str | None = None) -> T:
    """Save a change in one transaction, and return its result. Inside another change it is a part of that.

    `confirmed` is the digest of the question that the sender has read, or empty. With None nothing is asked,
    because the sender has said yes to whatever follows, or because the change does only what it names.
    Raises what the change raises, Unconfirmed, StorageBusy.
    """
    if _attempt.get() is not None:
        return change()
    checked: object = None
    was_outdated = False
    for _ in range(MOST_ATTEMPTS):
        attempt = Attempt(can_ask=confirmed is not None, wants_exact_numbers=not was_outdated)
        try:
            with _turn(contests, attempt):
                if confirmed is None:
                    return change()
                result, trials = _try(contests, change, attempt)
                basis = [trial.basis for trial in trials]
                is_warned = attempt.must_ask or not attempt.question.is_confirmed_by(confirmed)
                is_settled = not is_warned and (not trials or basis == checked)
                transaction.set_rollback(not is_settled)
        except SentMeanwhile:
            # The next attempt knows that submission, and so asks or refuses in the change's own words.
            was_outdated = True
            continue
        if is_settled:
            return result
        question = replace(attempt.question, effects=_effects_of(trials))
        if attempt.must_ask or not question.is_confirmed_by(confirmed):
            raise Unconfirmed(question)
        checked = basis
    raise StorageBusy("Others are changing this contest right now. Nothing was saved; try again.")


def find_effects(contests: Collection[UUID], change: Callable[[], object]) -> list[Effects]:
    """Return what a change would do, and save nothing. Raises what the change raises."""
    attempt = Attempt(can_ask=True)
    with _turn(contests, attempt):
        _, trials = _try(contests, change, attempt)
        transaction.set_rollback(True)
    return _effects_of(trials)


@contextmanager
def _turn(contests: Collection[UUID], attempt: Attempt) -> Iterator[None]:
    """Provide the transaction of a change. Changes to one contest take turns, by a lock that no submission or claim asks for."""
    token = _attempt.set(attempt)
    try:
        with joint_transaction():
            for contest in sorted(contests):
                take_turn(f"change {contest}")
            yield
    finally:
        _attempt.reset(token)


def _try[T](contests: Collection[UUID], change: Callable[[], T], attempt: Attempt) -> tuple[T, list[Trial]]:
    """Make the change, and return its result with the trials of the contests in which it can have effects."""
    newest_record = write_records()
    setups = list(filter(None, map(read_setup, sorted(contests))))
    lost = [hiding.losses_of(before) for before in setups]
    result = change()
    write_records()
    trials = []
    for before, losses in zip(setups, lost, strict=True):
        trial = read_trial(before, since_record=newest_record, said=attempt.said, lost=losses)
        if trial and not trial.is_harmless:
            trials.append(trial)
    # Only after the trials are read: they must name the effects that the operator has confirmed.
    for trial in trials:
        hiding.allow_as_asked(trial.losses)
    return result, trials


def _effects_of(trials: Sequence[Trial]) -> list[Effects]:
    with one_read():
        found = [trial.effects() for trial in trials]
    return [effects for effects in found if effects]
