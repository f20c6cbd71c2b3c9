"""Verify problem versions: submit the jury's solutions, and compare their verdicts with the expected ones.

A verification has an item for each solution. An item and its job change in one transaction. So each
solution is submitted exactly once, even if workers overlap or crash.
"""

from typing import Any
from uuid import UUID

from django.conf import settings
from django.db.models import Exists, Func, OuterRef, Q, QuerySet

from judging.files import open_file
from judging.json_documents import compact, read_object
from judging.models import (
    Attachment,
    Job,
    PromiseState,
    Result,
    Verification,
    VerificationItem,
    VerificationState,
)
from judging.queue.background.batches import cancel_safely, each_safely, some_of
from judging.queue.cancel import cancel_all
from judging.queue.public_reasons import public_reason
from judging.queue.submit import NewSubmission, SourceFile, submit_within
from judging.rules.states import OPEN, JobState
from judging.transactions import one_read, one_transaction
from judging.verification import checker_trial, wrong_programs
from judging.verification.expected import (
    bound_ms,
    fallback_language,
    may_lose_points,
    must_pass,
    no_runner_has,
    not_kept,
    timed_tests,
    tries_both_pythons,
)
from judging.verification.languages import all_lack, declared_languages, runners_for
from judging.verification.progress import IS_CHECK, MOST_MS, slowest_ms
from runners.agent.rules.inferred_limit import EVERY_TEST
from runners.agent.rules.pythons import BY_DEFAULT, CPYTHON, PYPY, is_from_cpython
from runners.agent.rules.verdicts import Verdict

CHUNK = 50
MOST_READ = 4 << 20
MOST_NOTE = 2000
GONE = "its result is gone"
NOT_COMPARED = "judged, but what its runner left could not be read"
TURN = 10_000
"""A solution lets this many later jobs pass for each step of `_turn`. No import brings more."""


def verify(most: int = CHUNK) -> int:
    """Submit, compare or cancel at most `most` items, and return their number.

    It is 0 when nothing is left to do.
    """
    with one_read():
        live = list(Verification.objects.filter(state__in=[VerificationState.WORKING, VerificationState.CANCELLING]).order_by("created_at"))
    return some_of(live, _step, most=most)


def end_cancelled(verification: UUID) -> None:
    """End a cancelled verification without waiting for the reaper, so that runners take none of its jobs."""
    with one_read():
        batch = Verification.objects.filter(id=verification, state=VerificationState.CANCELLING).first()
        most = batch.items.count() if batch else 0
    if batch and _end_some(batch, most):
        _end_some(batch, most)  # It is closed by the step that finds no open job.


def _step(batch: Verification, most: int) -> int:
    return _work(batch, most) if batch.state == VerificationState.WORKING else _end_some(batch, most)


def _work(batch: Verification, most: int) -> int:
    with one_read():
        waiting = list(batch.items.filter(state=PromiseState.WAITING).values_list("id", flat=True)[:most])
        judged = list(_judged(batch)[:most])
    done = each_safely(waiting, send_in, of="verification") + each_safely(judged, compare, of="verification")
    done += _skip_unfit(batch)
    if not waiting:
        _close_if_whole(batch)
    return done


def _skip_unfit(batch: Verification) -> int:
    """Skip the waiting solutions in a language that no runner has any longer."""
    with one_read():
        is_queued = Exists(Job.objects.filter(id=OuterRef("job"), state=JobState.QUEUED))
        queued = list(batch.items.filter(is_queued, state=PromiseState.SENT))
        languages = {item.language for item in queued}
        lacking = {language for language in languages if all_lack(language, lane=batch.lane_id, version=batch.version_id)}
    return each_safely([item for item in queued if item.language in lacking], _skip, of="verification")


def _skip(item: VerificationItem) -> bool:
    """Cancel an item's job. The next step finds the job ended, and gives the item its reason."""
    assert item.job is not None
    reason = no_runner_has(item.language)
    return item.job in cancel_all([item.job], by=item.verification.by, reason=reason)


def _judged(batch: Verification) -> QuerySet[VerificationItem, int]:
    """Return the submitted items whose job has ended, or was even pruned.

    A failed job has not ended while its runner's late output is still to be read.
    """
    open_still = Job.objects.filter(Q(state__in=OPEN) | Q(waiting_outcome__isnull=False), id=OuterRef("job"))
    return batch.items.filter(~Exists(open_still), state=PromiseState.SENT).values_list("id", flat=True)


def send_in(item: int) -> bool:
    """Submit an item's solution, or skip it if no runner has its language.

    Return True if this call did either.
    """
    with one_transaction():
        # The item can be locked before the thread, because no other transaction knows the new
        # thread yet.
        row = _locked().filter(id=item, state=PromiseState.WAITING, verification__state=VerificationState.WORKING).first()
        if row is None:
            return False
        if not _choose_language(row):
            return False
        if all_lack(row.language, lane=row.verification.lane_id, version=row.verification.version_id):
            VerificationItem.objects.filter(id=item).update(state=PromiseState.SKIPPED, note=no_runner_has(row.language))
            return True
        receipt = submit_within(_submission(row), actor=row.verification.by)
        VerificationItem.objects.filter(id=item).update(state=PromiseState.SENT, submission=receipt.submission, job=receipt.job)
    return True


def _locked() -> QuerySet[VerificationItem]:
    items = VerificationItem.objects.select_for_update(of=("self",))
    return items.select_related("verification__lane", "verification__version__problem")


def _choose_language(row: VerificationItem) -> bool:
    """Choose the language of a solution that suits two.

    Return False while the lane has no runner.
    """
    fallback = fallback_language(row.promise)
    if not fallback:
        return True
    runners = runners_for(row.verification.version.problem, row.verification.lane.pools)
    if runners and row.language not in declared_languages(runners):
        row.language = fallback
        row.save(update_fields=["language"])
    return bool(runners)


def _submission(row: VerificationItem) -> NewSubmission:
    """Describe an item's submission. It has no author, because it is the jury's."""
    batch = row.verification
    files = row.files.select_related("file").order_by("position")
    props: dict[str, object] = {"type": batch.lane.problem_type, "language": row.language}
    is_our_choice = row.first_job or fallback_language(row.promise)
    if row.language == PYPY and is_our_choice and (batch.pythons is None or CPYTHON in batch.pythons):
        props[BY_DEFAULT] = True
    return NewSubmission(
        lane=batch.lane_id,
        version=batch.version_id,
        files=tuple(SourceFile(each.role, each.file_name, each.file_id, each.file.sha256) for each in files),
        organization=batch.version.problem.organization,
        props=compact(props, most_bytes=settings.LIMITS.opaque_bytes),
        lets_pass=TURN * _turn(row),
    )


def _turn(row: VerificationItem) -> int:
    """Return how urgent a solution is, so that slow solutions do not hold up other problems.

    0: teams' submissions to a new problem wait for it.
    1: the problem's time limit or default Python depends on it.
    2: any other solution.
    """
    first_solution = row.verification.items.exclude(IS_CHECK).first()
    if row.name == checker_trial.NAME or row == first_solution:
        return 0
    is_awaited = must_pass(row.promise) or timed_tests(row.promise) or tries_both_pythons(row.promise)
    return 1 if is_awaited else 2


def compare(item: int) -> bool:
    """Store whether an item got the expected verdict.

    Return True if this call did. Raises StorageUnavailable.
    """
    with one_read():
        row = VerificationItem.objects.select_related("verification__lane", "verification__version__problem").get(id=item)
        columns = _compared(row, row.job)
        # A solution that has gone on from PyPy to Python 3 was tried in both already.
        other = _python_to_try(row) if columns["found"] and "language" not in columns else ""
        if row.first_job:
            columns = _better_try(row, columns)
    with one_transaction():
        locked = _locked().filter(id=item, state=PromiseState.SENT, job=row.job).first()
        if locked is None:
            return False
        if other and locked.verification.state == VerificationState.WORKING:
            locked.language, locked.first_job = other, row.job
            receipt = submit_within(_submission(locked), actor=locked.verification.by)
            columns = {
                "language": other,
                "first_job": row.job,
                "job": receipt.job,
                "submission": receipt.submission,
            }
        VerificationItem.objects.filter(id=item).update(**columns)
    return True


def _compared(row: VerificationItem, job_id: UUID | None) -> dict[str, Any]:
    """Return the item's columns as they follow from one of its jobs."""
    assert job_id is not None
    job = Job.objects.filter(id=job_id).first()
    result = Result.objects.filter(job=job_id).first()
    files = _files_of(result.token) if result and result.verdict else {}
    state, found, note = _outcome(row, job, result, files)
    bound = _bound_ms(row, result, files.get("details")) if result and found else None
    columns = {"state": state, "found": found, "note": note[:MOST_NOTE], "bound_ms": bound}
    if result and job_id == row.job and row.language == PYPY and is_from_cpython(read_object(result.props)):
        columns["language"] = CPYTHON
    return columns


def _bound_ms(row: VerificationItem, result: Result, details: bytes | None) -> float | None:
    if details is not None:
        bound = bound_ms(row.promise, result.verdict, details)
        return bound if bound is not None and 0 <= bound < MOST_MS else None
    # Another maker's runner may name only the time of the slowest test.
    has_whole_time = result.verdict not in (Verdict.TIME_LIMIT, Verdict.COMPILATION_ERROR)
    return slowest_ms(result) if has_whole_time and EVERY_TEST in timed_tests(row.promise) else None


def _python_to_try(row: VerificationItem) -> str:
    """Return the other Python if the solution has yet to be tried in it, and a runner has it."""
    if row.first_job or not tries_both_pythons(row.promise):
        return ""
    other = _other_python(row)
    runners = runners_for(row.verification.version.problem, row.verification.lane.pools)
    # A runner that is away counts too. Otherwise the problem would be proved without this Python.
    return other if any(other in (runner.languages or ()) for runner in runners) else ""


def _other_python(row: VerificationItem) -> str:
    return CPYTHON if row.language == PYPY else PYPY


def _better_try(row: VerificationItem, second: dict[str, Any]) -> dict[str, Any]:
    """Return the columns of a solution that was tried in both Pythons. Its first try counts, unless only the second has passed."""
    first, first_language = _compared(row, row.first_job), _other_python(row)
    tries = {first_language: first, row.language: second}
    passed_in = [language for language, columns in tries.items() if _has_passed(row, columns)]
    first_job = Job.objects.filter(id=row.first_job).first() if row.first_job else None
    if first_job is None or (passed_in == [row.language] and "language" not in second):
        return second | {"passed_in": passed_in}
    first |= {"language": first_language, "job": first_job.id, "submission": first_job.submission_id}
    # A second try that was cancelled says nothing about its Python. One that went on to Python 3 shows that both defaults are alike.
    says_more = second["found"] and "language" not in second
    return first | {"passed_in": passed_in if says_more else []}


def _has_passed(row: VerificationItem, columns: dict[str, Any]) -> bool:
    is_accepted = columns["found"] == Verdict.ACCEPTED or may_lose_points(row.promise)
    return is_accepted and columns["state"] == PromiseState.KEPT


def _outcome(row: VerificationItem, job: Job | None, result: Result | None, files: dict[str, bytes]) -> tuple[PromiseState, str, str]:
    if result is None or not result.verdict:
        state, found, note = _without_verdict(job, result)
        return state, found, checker_trial.without_verdict(note) if row.name == checker_trial.NAME else note
    if row.name == checker_trial.NAME:
        return checker_trial.outcome(result.verdict, result.props)
    if wrong_programs.is_beside_grader(row.name):
        return wrong_programs.outcome(row.name, result, files.get("log", b""))
    if row.name.startswith(wrong_programs.PREFIX):
        return wrong_programs.outcome(row.name, result)
    faults = not_kept(row.promise, result.verdict, files.get("details"), files.get("log"))
    if faults:
        if result.verdict == Verdict.TIME_LIMIT and not row.first_job and row.language == fallback_language(row.promise):
            faults.append("it ran without PyPy, which the format's own tools use")
        return PromiseState.BROKEN, result.verdict, "; ".join(faults)
    lost_points = result.verdict == Verdict.PARTIAL and may_lose_points(row.promise)
    return PromiseState.KEPT, result.verdict, _points_in_words(result) if lost_points else ""


def _points_in_words(result: Result) -> str:
    of_all = f" of {result.max_score:g}" if result.max_score else ""
    return f"the grader accepts it with only {result.score or 0:g}{of_all} points"


def _without_verdict(job: Job | None, result: Result | None) -> tuple[PromiseState, str, str]:
    """Return the state, verdict and note of an item whose job brought no verdict.

    A failed job breaks the verification. A cancelled job does not.
    """
    why = (job.reason if job else "") or ""
    if job and result and result.runner_id and result.failure_reason:
        # Observers can read the note, and the result's reason may quote a judge's messages.
        why = public_reason(result.failure_reason, job=job.id, runner=result.runner_id)
    if job is None or job.state == JobState.FAILED:
        return PromiseState.BROKEN, "", f"given up: {why or GONE}"
    return PromiseState.ENDED, "", why or str(job.state)


def _files_of(token: UUID) -> dict[str, bytes]:
    """Return the details and the log that are attached to a lease, unless they are too large."""
    found = {}
    attached = Attachment.objects.filter(delivery=token, name__in=["details", "log"])
    for item in attached.filter(file__size_bytes__lte=MOST_READ).select_related("file"):
        with open_file(item.file) as content:
            found[item.name] = content.read(MOST_READ)
    return found


def _close_if_whole(batch: Verification) -> None:
    """Mark a verification as done once no item is waiting or being judged."""
    unsettled = VerificationItem.objects.filter(verification=OuterRef("id"), state__in=[PromiseState.WAITING, PromiseState.SENT])
    with one_transaction():
        whole = Verification.objects.filter(~Exists(unsettled), id=batch.id, state=VerificationState.WORKING)
        whole.update(state=VerificationState.DONE, settled_at=Func(function="judge_now"))


def _end_some(batch: Verification, most: int) -> int:
    """Cancel the open jobs of a cancelled verification, including running ones."""
    with one_read():
        jobs = list(Job.objects.filter(lane=batch.lane_id, state__in=OPEN).values_list("id", flat=True)[:most])
    by, reason = batch.settled_by or batch.by, f"the verification was cancelled: {batch.reason}"
    cancel_safely(jobs, by=by, reason=reason, of="verification")
    with one_read():
        judged = list(_judged(batch)[:most])
    compared = each_safely(judged, compare, of="verification")
    if not jobs:
        with one_transaction():
            # A package that cannot be read now does not keep the verification open.
            batch.items.filter(state=PromiseState.SENT).update(state=PromiseState.ENDED, note=NOT_COMPARED)
            Verification.objects.filter(id=batch.id, state=VerificationState.CANCELLING).update(state=VerificationState.CANCELLED)
    return len(jobs) + compared
