"""Tell the jury that its time limits were only tried under PyPy, while teams can also choose the slower Python 3."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import cached_property
from uuid import UUID

from django.urls import reverse
from django.utils.html import format_html

from config.shared.admin.confirmation import ConfirmSummaryMixin
from config.shared.admin.forms import NoteForm
from config.shared.confirmation import digest_of
from contests.admin.problems.rows import Row, rows_of
from contests.matters import WARNING, Check
from contests.models import Activity
from contests.models.problems import CheckedWarnings
from contests.problems import trials
from contests.problems.offered import offered, taken_by
from contests.problems.time_factors import time_factor_of
from contests.site.wording import worded
from judging.json_documents import read_object
from judging.models import VerificationItem
from judging.verification.progress import IS_CHECK
from runners.agent.packages.expected import PYPY
from runners.agent.rules.language_table import known_language
from runners.agent.rules.languages import Language

CPYTHON = "python3"


def python_checks(contest: Activity, rows: Sequence[Row]) -> Iterator[Check]:
    """Yield the one line of the list before the start, with its two remedies."""
    unmeasured = unmeasured_in_cpython(contest, rows)
    if not unmeasured:
        return
    settings = reverse("jury_settings", args=[contest.slug])
    words = format_html(
        '{} <a class="az-link" href="{}">Offer only PyPy</a>, or <a class="az-link" href="{}">give Python 3 more time</a>.',
        _in_words(contest, unmeasured),
        f"{settings}?languages#languages",
        f"{settings}#setting_time_factors",
    )
    leave = reverse("admin:contests_activity_leave_python", args=[contest.id])
    yield Check(WARNING, words, "Leave it", leave, "dialog", "contests.change_assignment")


def unmeasured_in_cpython(contest: Activity, rows: Sequence[Row]) -> list[Row]:
    """Return the problems whose accepted solutions ran under PyPy and not under Python 3, unless the jury has decided about them."""
    only_pypy = _accepted_only_under_pypy(rows)
    if not only_pypy:
        return []
    cpython = [language for language in offered(contest) if language.id == CPYTHON]
    left = CheckedWarnings.objects.filter(assignment__round__activity=contest, is_python_left=True)
    decided = set(left.values_list("assignment", flat=True))
    found = []
    for row in only_pypy:
        can_be_chosen = bool(cpython) and taken_by(row.task, row.version, cpython) == cpython
        if not can_be_chosen or row.task.id in decided:
            continue
        if not _has_more_time(row, cpython[0]):
            found.append(row)
    return found


def _has_more_time(row: Row, cpython: Language) -> bool:
    """Return True if Python 3 gets more than the general limit, and more than the jury's solutions have needed under PyPy."""
    config = read_object(row.task.lane.config)
    own, of_pypy = (time_factor_of(row.statement, config, one) for one in (cpython, known_language(PYPY)))
    if own <= 1:
        return False
    if own > of_pypy:
        return True
    # Both have a factor. It is a remedy only if PyPy can do without it.
    accepted = [one for one in row.timings if one.is_accepted and not one.must_time_out]
    needed = [one.seconds or 0 for one in accepted if one.language == PYPY]
    return max(needed, default=0) <= (row.limit or 0)


def _accepted_only_under_pypy(rows: Sequence[Row]) -> list[Row]:
    """Each problem's newest run with an accepted Python solution decides. So the answer stays while the solutions are tried again."""
    with_solutions = [row for row in rows if row.statement.solutions]
    versions = {version for row in with_solutions for version in row.alike}
    items = VerificationItem.objects.filter(~IS_CHECK, verification__version__in=versions, language__in=[PYPY, CPYTHON])
    runs: defaultdict[UUID, list[VerificationItem]] = defaultdict(list)
    for item in items.select_related("verification__lane").order_by("-id"):
        runs[item.verification_id].append(item)
    found = []
    for row in rows:
        own = [run for run in runs.values() if _is_of(run[0], row)]
        newest = next(filter(None, map(trials.accepted_in, own)), None)
        if newest == {PYPY}:
            found.append(row)
    return found


def _is_of(item: VerificationItem, row: Row) -> bool:
    """Only this contest's pools count, as in `trials.latest`."""
    batch = item.verification
    return batch.version_id in row.alike and set(batch.lane.pools) == set(row.task.lane.pools)


def _in_words(contest: Activity, rows: Sequence[Row]) -> str:
    letters = ", ".join(row.balloon.letter for row in rows)
    teams = worded("$Teams", contest)
    return (
        f"The accepted Python solutions of {letters} ran only under PyPy. Their time under Python 3 was not measured. "
        f"{teams} can also choose Python 3, which is often several times slower."
    )


class LeavePythonForm(ConfirmSummaryMixin, NoteForm):
    """The jury takes neither remedy, for the problems that the dialog names."""

    @cached_property
    def rows(self) -> list[Row]:
        return unmeasured_in_cpython(self.obj, rows_of(self.obj))

    def get_digest(self) -> str:
        return digest_of([row.task.id for row in self.rows])

    def get_summary(self) -> Iterator[object]:
        yield _in_words(self.obj, self.rows) if self.rows else "This no longer affects any problem."

    def save(self) -> None:
        for row in self.rows:
            CheckedWarnings.objects.update_or_create(assignment=row.task, defaults={"is_python_left": True})
