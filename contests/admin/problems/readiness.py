"""The notices about one problem, the gravest first. Its row shows the first one's badge."""

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING

from django.urls import reverse

from contests.models import Activity, Assignment
from contests.notices import BUSY, TO_DO, WARNING, WRONG, Button, Notice
from contests.problems.doubts import Review
from contests.problems.hold_alerts import doubt_notice
from contests.problems.statements import State
from contests.site.wording import worded
from runners.agent.packages.formats import KINDS

if TYPE_CHECKING:
    from contests.admin.problems.rows import Row

MOST_NOTES = 3


def first_badge(notices: Iterable[Notice]) -> str:
    return next((notice.badge for notice in notices if notice.badge), "")


def show_problems(contest: Activity) -> Button:
    """Return the button that opens the problems among the steps of a new contest."""
    return Button("Show", reverse("jury_overview", args=[contest.slug], query={"step": "problems"}))


def faults_of(row: Row) -> Iterator[Notice]:
    """Yield the first reason why a problem cannot be judged yet, if there is one."""
    letter, show = row.task.slug, show_problems(row.task.round.activity)

    def fault(badge: str) -> Notice:
        return Notice(WRONG, f"Problem {letter} {badge}", button=show, badge=badge)

    lacks_tests = row.task.problem.problem_type in KINDS and not row.statement.tests
    if row.version is None or lacks_tests:
        yield fault("needs a usable package")
    elif row.lacks_language:
        yield language_notice(row.task)
    elif row.generating:
        yield fault(row.generating.label)
    elif row.needs_limit and row.progress.is_running:
        title = f"Measuring the time limit of {letter}"
        yield Notice(BUSY, title, button=show, badge="needs a time limit")
    elif row.needs_limit:
        yield fault("needs a time limit")
    elif row.is_held:
        # The notice of the doubt says why.
        yield Notice(WRONG, "", badge="waits for your answer")


def warnings_of(row: Row) -> Iterator[Notice]:
    """Yield all else that the director must look at."""
    letter, show = row.task.slug, show_problems(row.task.round.activity)
    yield from trial_notices(row)
    if row.open_findings:
        yield doubt_notice(row)

    if row.readability.state is State.INCOMPLETE:
        title = f"The statement of {letter} is incomplete."
        notes = " ".join(row.readability.notes[:MOST_NOTES])
        yield Notice(WARNING, title, notes, show, badge="incomplete statement")
    elif row.readability.state is State.MISSING:
        # The checklist names all such problems in one line.
        yield Notice(WARNING, "", badge="no statement")
    elif row.readability.state is State.CONVERTING:
        yield Notice(BUSY, "", badge="converting the statement")

    if row.progress.is_running:
        yield Notice(BUSY, "", badge="being tried")
    if row.progress.untried_program:
        program = "tests" if row.statement.runs_unit_tests else row.statement.own_program
        title = f"{letter}: {row.progress.untried_program}" if row.progress.needs_submission else ""
        yield Notice(WARNING, title, button=show, badge=f"{program or 'judge'} not tried")
    if row.progress.lacks_wrong_programs:
        yield Notice(WARNING, "", badge="wrong programs not tried")


def language_notice(task: Assignment) -> Notice:
    """Return the notice about a problem that takes none of the offered languages."""
    title = f"No language is left for {task.slug}."
    detail = "Nobody can submit a program until the settings allow one that it takes, and a runner has it."
    button = Button("Open settings", reverse("jury_settings", args=[task.round.activity.slug]))
    return Notice(WRONG, title, detail, button, badge="has no language left")


def trial_notices(review: Review) -> Iterator[Notice]:
    """Yield the notices about jury solutions that did not fare as expected."""
    trial, tally = review.trial, review.tally
    if trial is None or tally is None:
        return
    solutions = worded("$jury solutions", review.task.round.activity)
    button = Button("Look at them", reverse("admin:judging_verification_change", args=[trial.id]))
    is_grave = review.surprises or tally.unjudged == tally.total
    for level, count, outcome in (
        (TO_DO, review.surprises, "got another verdict than expected"),
        (WARNING, tally.unjudged, "could not be judged"),
    ):
        if count:
            title = f"{review.task.slug}: {count} of {tally.total} {solutions} {outcome}."
            badge = "look at the jury solutions" if is_grave else ""
            yield Notice(level, title, button=button, icon="error", badge=badge)
