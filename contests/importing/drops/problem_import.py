"""Import the problems of one drop. A candidate is marked as done in the transaction that adds its problem, so a repeat doubles none."""

import time
from collections.abc import Iterable
from dataclasses import asdict, replace
from pathlib import Path

from django.contrib.admin.models import CHANGE, LogEntry
from django.contrib.auth.models import User
from django.db.models import F

from config.shared.confirmation import Unconfirmed
from config.shared.database import database_now
from config.shared.limit import Limit, reaches
from config.shared.signing import sign
from contests.changes.effects import Topic, secrets_in, sentences_of
from contests.changes.hiding import allowing
from contests.changes.path import current_attempt, make_change
from contests.errors import ContestHasBegun, PackageRefused
from contests.importing.drops import states
from contests.importing.drops.asking import answered, with_earlier_answers
from contests.importing.drops.turns import Turn
from contests.importing.problems.adding import (
    PreparedPackage,
    State,
    changed_namesake,
    label_of,
    may_have_effects,
    prepare_limited,
    summarize_limited,
    typed_work_lost,
    use_prepared,
)
from contests.importing.problems.finding import Search
from contests.importing.problems.found import Found, Readings
from contests.models import Assignment, CandidateState, Drop, DropCandidate, DropPurpose, DropState
from contests.pools.routing import configure
from contests.problems import packages, trials
from contests.problems.measured_limits import give_way_to_package, set_usual_limit
from contests.problems.titles import title_from_name
from contests.visibility.access import has_started
from contests.visibility.lookups import limit_of
from judging.errors import Refusal, StorageBusy, StorageUnavailable
from judging.models import present_version
from judging.text import cut, storable
from judging.transactions import one_transaction


def import_problems_of(
    drop: Drop,
    upload: Path,
    *,
    is_agreed: bool = False,
    turn: Turn | None = None,
) -> None:
    """Search the upload, record its candidates, and import those that are recognised or confirmed.

    With `is_agreed`, the sender has said yes to all effects. That confirms no guess.
    Raises DropEnded, TurnOver, a Refusal.
    """
    search = Search()
    began_at = time.monotonic()
    turn = turn or Turn(others_wait=lambda: False)
    with search.readings_of(upload, name=drop.name) as readings:
        turn.allow_for(time.monotonic() - began_at)
        if drop.candidates.exists():
            # The last attempt may have been killed between adding a problem and trying it.
            for imported in drop.candidates.exclude(assignment=None):
                _prove(imported)
        else:
            _record(drop, with_earlier_answers(drop, readings), search)
        by_key = {storable(found.key): found for found in readings.candidates}
        while candidate := _next_or_finish(drop):
            turn.end_if_due()
            _import(drop, candidate, by_key.get(candidate.key), is_agreed=is_agreed)
            turn.note_step()


def import_unread(drop: Drop, *, is_agreed: bool) -> None:
    """Make the upload itself the package of one problem. Raises DropEnded, a Refusal."""
    _record(drop, Readings([Found(drop.name, key=drop.name)]), Search())
    while candidate := _next_or_finish(drop):
        _import(drop, candidate, None, is_agreed=is_agreed)


def _prepare(drop: Drop, found: Found | None) -> PreparedPackage:
    if drop.problem_type:
        assert drop.upload is not None
        title = drop.title or cut(title_from_name(drop.name), packages.TITLE_LENGTH)
        package = packages.Package(drop.problem_type, title)
        return PreparedPackage(package, drop.upload, limits={}, external_id="")
    if found is None:
        raise PackageRefused("Assize was updated, and now reads this file differently. Drop it again.")
    return prepare_limited(found)


def _record(drop: Drop, readings: Readings, search: Search) -> None:
    if drop.purpose == DropPurpose.REPLACEMENT and len(readings.candidates) > 1:
        candidates = _rival_candidates(drop, readings)
    else:
        candidates = [_candidate(drop, position, found) for position, found in enumerate(readings.candidates)]
    waiting = [candidate for candidate in candidates if candidate.state == CandidateState.WAITING]
    is_whole_contest = any(name.startswith("contest.") for name in search.contest_files)

    with one_transaction():
        states.lock_running(drop)
        if drop.candidates.exists():
            return
        DropCandidate.objects.bulk_create(candidates)
        Drop.objects.filter(id=drop.id).update(
            total=len(waiting),
            skipped=_storable(search.skipped),
            contest_files=sorted(search.contest_files),
            kept_id=drop.upload_id if is_whole_contest and drop.purpose == DropPurpose.PROBLEMS else None,
        )
        names = [drop.name, *(candidate.name for candidate in candidates)]
        states.dismiss_refusals(drop.contest_id, names, before=drop)


def _candidate(drop: Drop, position: int, found: Found, *, doubt: str = "") -> DropCandidate:
    candidate = DropCandidate(
        drop=drop,
        position=position,
        key=storable(found.key),
        name=storable(label_of(found)),
        state=CandidateState.WAITING,
        doubt=storable(found.doubt or doubt),
        is_ticked=found.ticked,
        excludes=_storable(sorted(found.excludes)),
        passed_over=_storable(found.passed_over),
    )
    if candidate.doubt:
        candidate.rows = _stored_rows(found)
        summary = summarize_limited(found)
        candidate.state = CandidateState.UNCONFIRMED
        candidate.title = storable(summary.title)
        candidate.format = summary.format
        candidate.tests = summary.tests
        candidate.seconds = summary.seconds
        candidate.reason = storable(summary.fault)
        candidate.is_ticked = found.ticked and not summary.fault
    return candidate


def _rival_candidates(drop: Drop, readings: Readings) -> list[DropCandidate]:
    """Return candidates of which only one can be chosen, for the replacement of one problem. Raises PackageRefused."""
    if not readings.has_doubt:
        raise PackageRefused("It holds several problems. Choose the ZIP of one.")
    doubt = "The ZIP holds several problems, and only one can be the new package."
    candidates = [_candidate(drop, position, found, doubt=doubt) for position, found in enumerate(readings.candidates)]
    has_one_best = len(readings.best()) == 1
    for candidate in candidates:
        candidate.is_ticked = candidate.is_ticked and has_one_best
        candidate.excludes = [other.key for other in candidates if other is not candidate]
    return candidates


def _stored_rows(found: Found) -> list[dict[str, object]]:
    return [asdict(replace(row, name=storable(row.name), hint=storable(row.hint))) for row in found.rows]


def _storable(texts: Iterable[str]) -> list[str]:
    return [storable(text) for text in texts]


def _next_or_finish(drop: Drop) -> DropCandidate | None:
    """Return the next candidate to import. If there is none, end the drop or let it wait for a confirmation. Raises DropEnded."""
    with one_transaction():
        row = states.lock_running(drop)
        if candidate := row.candidates.filter(state=CandidateState.WAITING).first():
            return candidate
        if row.candidates.filter(state=CandidateState.UNCONFIRMED).exists():
            states.ask(row)
        else:
            states.end(row, DropState.DONE)
    return None


def _import(drop: Drop, candidate: DropCandidate, found: Found | None, *, is_agreed: bool) -> None:
    try:
        if found and found.exercise:
            found = answered(drop, found, {row["name"]: row["answer"] for row in candidate.rows})
            # The answers may not fit together, or another drop has taken the name since.
            was_told = bool(found.fault) and storable(found.fault) == candidate.reason
            if found.doubt and not was_told:
                _ask_about_rows(drop, candidate, found)
                return
        _add_or_ask(drop, candidate, _prepare(drop, found), is_agreed=is_agreed)
    except StorageBusy, StorageUnavailable:
        raise
    except Refusal as refusal:
        with one_transaction():
            states.lock_running(drop)
            if _is_waiting(candidate):
                mark(candidate, CandidateState.REFUSED, reason=storable(refusal.detail))
    else:
        _prove(candidate)


def _ask_about_rows(drop: Drop, candidate: DropCandidate, found: Found) -> None:
    anew = _candidate(drop, candidate.position, found)
    columns = ("rows", "doubt", "reason", "is_ticked", "title", "format", "tests", "seconds", "overwrites_id", "effects", "effects_mark")
    with one_transaction():
        states.lock_running(drop)
        _ask_again(candidate, **{column: getattr(anew, column) for column in columns})


def _add_or_ask(drop: Drop, candidate: DropCandidate, prepared: PreparedPackage, *, is_agreed: bool) -> None:
    """Import a candidate, or make one question of all that a director has not agreed to: typed work, points and secrets."""
    about_typed_work: dict[str, object] = {}

    def write() -> None:
        with packages.adding_transaction():
            row = states.lock_running(drop)
            if not _is_waiting(candidate):
                return
            attempt = current_attempt()
            # A drop has its own words for typed work, because the limits in a contest's list can replace some too.
            attempt.said.add(Topic.TYPED_WORK)
            about_typed_work.update(_typed_work_question(row, candidate, prepared) if attempt.can_ask else {})
            attempt.must_ask = bool(about_typed_work)
            _add(row, candidate, prepared)

    asks = not is_agreed and may_have_effects(drop.contest, prepared, replaced=_replaced_by(drop, prepared))
    try:
        with allowing(lambda contest: contest.id in candidate.allowed_secrets_of):
            make_change([drop.contest_id], write, confirmed=candidate.effects_mark if asks else None)
    except Unconfirmed as refusal:
        question = refusal.question
        # The trial has marked it as done.
        candidate.refresh_from_db()
        by_title = [effects.with_new_problems_by_title() for effects in question.effects]
        # The question is stored, and every operator of this contest can read it.
        limit = Limit(contests=frozenset({drop.contest_id}))
        sentences = _storable(sentence for effects in by_title for sentence in sentences_of(effects, limit=limit))
        about_effects = {"effects": sentences, "effects_mark": question.digest if sentences else "", "doubt": "", "is_ticked": True}
        about_effects |= {"secrets_of": [contest.id for contest in secrets_in(question.effects)], "allowed_secrets_of": []}
        with one_transaction():
            states.lock_running(drop)
            _ask(candidate, prepared, **about_effects | about_typed_work)


def _typed_work_question(drop: Drop, candidate: DropCandidate, prepared: PreparedPackage) -> dict[str, object]:
    """Return the columns of the question if a candidate would replace typed work, unless a director has agreed to that."""
    problem = _replaced_by(drop, prepared)
    version = present_version(problem) if problem else None
    if problem is None or version is None or version.id == candidate.overwrites_id:
        return {}
    loss = typed_work_lost(problem, prepared)
    return {"overwrites_id": version.id, "doubt": storable(loss), "is_ticked": False} if loss else {}


def _ask(candidate: DropCandidate, prepared: PreparedPackage, **question: object) -> None:
    """Make a question of a candidate that waits. The caller holds the drop's lock."""
    facts = prepared.package.facts
    described = {"title": storable(prepared.package.title), "tests": facts.tests if facts else 0}
    _ask_again(candidate, reason="", **described, **question)


def _ask_again(candidate: DropCandidate, **question: object) -> None:
    waiting = DropCandidate.objects.filter(id=candidate.id, state=CandidateState.WAITING)
    if waiting.update(state=CandidateState.UNCONFIRMED, **question):
        # A confirmation counts it again.
        Drop.objects.filter(id=candidate.drop_id).update(total=F("total") - 1)


def _replaced_by(drop: Drop, prepared: PreparedPackage) -> Assignment | None:
    """Return the problem that a package may change. None if it is added, refused, or has been dropped before."""
    if drop.purpose == DropPurpose.REPLACEMENT:
        assert drop.replaces_id is not None
        return Assignment.objects.filter(id=drop.replaces_id, round__activity=drop.contest_id).first()
    known = changed_namesake(drop.contest, prepared)
    now = database_now()
    return None if known and has_started(drop.contest, at=now) and has_started(known.round, at=now) else known


def _is_waiting(candidate: DropCandidate) -> bool:
    return DropCandidate.objects.filter(id=candidate.id, state=CandidateState.WAITING).exists()


def mark(candidate: DropCandidate, state: CandidateState, *, reason: str = "", assignment: Assignment | None = None) -> None:
    """Write a waiting candidate's result. The caller holds the drop's lock."""
    candidate.state = state
    candidate.reason = reason
    candidate.assignment = assignment
    candidate.save(update_fields=["state", "reason", "assignment"])
    Drop.objects.filter(id=candidate.drop_id).update(done=F("done") + 1)


def _add(drop: Drop, candidate: DropCandidate, prepared: PreparedPackage) -> None:
    """Add or replace the problem, in the caller's transaction. Check again what the request checked: minutes may have passed."""
    user = permitted_user(drop)
    if drop.purpose == DropPurpose.REPLACEMENT:
        state, problem = _replace(drop, prepared)
    else:
        part = drop.contest.rounds.filter(id=drop.part_id).first() if drop.part_id else None
        if drop.part_id and part is None:
            raise PackageRefused("The part that was to get it has been removed. Drop it again.")
        state, problem = use_prepared(drop.contest, prepared, after_start=False, part=part)
        if drop.problem_type and part and problem.round_id != part.id:
            raise PackageRefused(f"Problem {problem.slug} of another part has this title. Give the new one its own.")
    if drop.config and drop.config != (problem.lane.config or "{}"):
        if state is State.UNCHANGED:
            if _replaced_by(drop, prepared) is None:
                raise ContestHasBegun(f"The contest has begun. To configure problem {problem.slug}, open it.")
            state = State.REPLACED
        configure(problem, config="" if drop.config == "{}" else drop.config)
    if state is not State.UNCHANGED and "timeMs" not in prepared.limits:
        set_usual_limit(problem)
    mark(candidate, CandidateState[state.name], assignment=problem)
    if state is not State.UNCHANGED:
        note = f"Problem {problem.slug} from {candidate.name}"
        LogEntry.objects.log_actions(user.pk, [drop.contest], CHANGE, note)
    sign(drop.actor or f"user:{user.pk}")


def _replace(drop: Drop, prepared: PreparedPackage) -> tuple[State, Assignment]:
    problem = _replaced_by(drop, prepared)
    if problem is None:
        raise PackageRefused("The problem that it was to replace has been removed.")
    has_changed = packages.use_instead(problem, prepared.package, prepared.file)
    if has_changed:
        give_way_to_package(problem)
    return State.REPLACED if has_changed else State.UNCHANGED, problem


def permitted_user(drop: Drop) -> User:
    """Return the drop's user, if that account may still do what the drop does. Raises PackageRefused."""
    user = drop.user
    if user and user.is_staff and user.has_perm(drop.permission) and reaches(limit_of(user), drop.contest):
        return user
    raise PackageRefused("The account that dropped it may no longer change this contest. Drop it again.")


def _prove(candidate: DropCandidate) -> None:
    """Have the problem's solutions and its checker tried."""
    drop = Drop.objects.filter(id=candidate.drop_id).first()
    if drop and candidate.assignment:
        trials.prove(candidate.assignment, by=drop.actor or f"user:{drop.user_id}")
