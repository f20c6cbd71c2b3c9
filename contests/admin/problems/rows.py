"""The problems of a contest as its director sees them, one row for each."""

from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from uuid import UUID

from django.http import HttpRequest

from contests.admin.problems.readiness import faults_of, first_badge, warnings_of
from contests.admin.problems.time_chart import TimeChart
from contests.admin.problems.trial_progress import TrialProgress
from contests.models import Activity
from contests.pools.routing import with_factors
from contests.problems.doubts import Review, reviews_of
from contests.problems.generating import Generating
from contests.problems.offered import leaves_no_language, offered
from contests.problems.review import digest_of
from contests.problems.statements import Readability, State, readability
from contests.problems.statements.translations import translations_of, with_handout
from contests.registry import GENERATING, INCOMING, IncomingProblems
from contests.scoreboard.board import POINTS, Balloon, assignments_of, balloon
from contests.site.viewer import Viewer
from judging.verification import Tally

PYPY_BY_DEFAULT = "Python programs run in PyPy 3 by default, because a correct solution passed only there."


@dataclass(frozen=True, kw_only=True)
class Row(Review):
    """One problem in the list."""

    balloon: Balloon
    readability: Readability
    generating: Generating | None
    """None if it has its tests."""

    lacks_language: bool
    """True if it takes none of the languages that teams are offered."""

    @property
    def own_config(self) -> str:
        return with_factors(self.task.lane.config, {})

    @property
    def needs_limit(self) -> bool:
        return self.statement.needs_limit

    @cached_property
    def progress(self) -> TrialProgress:
        return TrialProgress(self, self.generating)

    @cached_property
    def chart(self) -> TimeChart:
        return TimeChart(self, self.generating)

    @property
    def fault(self) -> str:
        """Return why it cannot be judged yet; empty if it can."""
        return first_badge(faults_of(self))

    @property
    def warning(self) -> str:
        """Return what the director must look at; empty if it is ready."""
        return first_badge(warnings_of(self))

    @property
    def warnings(self) -> list[str]:
        return [one.sentence for one in self.grave_findings]

    @cached_property
    def urgent_notes(self) -> list[str]:
        """Return the open warnings."""
        return [one.sentence for one in self.open_findings]

    @property
    def warnings_mark(self) -> str:
        """Return what tells a form whether the warnings are still those that its page showed."""
        return digest_of("\n".join(self.warnings))

    @property
    def plain_notes(self) -> list[str]:
        """Return the checked warnings, and all else that was dropped, cut or guessed."""
        checked = [f"Checked: {warning}" for warning in self.warnings if warning not in self.urgent_notes]
        others = [one.sentence for one in self.findings if one.gravity != "warning"]
        of_python = [PYPY_BY_DEFAULT] if self.task.prefers_pypy else []
        return [*checked, *of_python, *self.chart.notes, *self.readability.notes, *others]

    @property
    def notes(self) -> list[str]:
        return [*self.urgent_notes, *self.plain_notes]

    @property
    def is_busy(self) -> bool:
        """Return True while what the list says of it changes by itself."""
        if self.generating and not self.generating.has_failed:
            return True
        return self.progress.is_running or self.readability.state is State.CONVERTING

    @property
    def kinds(self) -> str:
        """Return in which forms there is a statement: as PDF, as a page, or both."""
        found = translations_of(with_handout(self.statement, self.task), self.task)
        has_page = self.readability.state is State.CONVERTING or any(one.page for one in found)
        return ", ".join(["PDF"] * any(one.pdf for one in found) + ["page"] * has_page)


def rows_of(contest: Activity) -> list[Row]:
    """Return the problems in their order."""
    tasks = list(assignments_of(contest).select_related("lane", "round__activity", "pypy_by_default"))
    reviews = reviews_of(tasks)
    generating: dict[UUID, Generating] = {}
    for find in GENERATING:
        generating.update(find([review.version for review in reviews if review.version]))
    usable = offered(contest) if tasks else []
    rows = []
    for place, review in enumerate(reviews):
        statement, version = review.statement, review.version
        row = Row(
            **vars(review),
            balloon=balloon(review.task, place),
            readability=readability(version, review.task),
            generating=generating.get(version.id) if version else None,
            lacks_language=bool(statement.tests) and leaves_no_language(statement.limits, usable),
        )
        rows.append(row)
    return rows


def incoming_of(request: HttpRequest, viewer: Viewer, *, replacing: UUID | None = None) -> IncomingProblems:
    """Return what is on its way into the contest, or into one of its problems.

    Call it before `rows_of`. If an import ended after the rows were read, the page would stop refreshing without its result.
    """
    found = [find(request, viewer, replacing) for find in INCOMING]
    facts = {name: value for one in found for name, value in one.facts.items()}
    checks = [check for one in found for check in one.checks]
    return IncomingProblems(facts, checks, is_busy=any(one.is_busy for one in found))


def unused_points(contest: Activity, rows: Iterable[Row]) -> str:
    """Return a warning about packages that give partial points where only solved problems count; empty if there is none."""
    letters = ", ".join(row.balloon.letter for row in rows if row.statement.has_partial_points)
    return (
        f"Partial points of {letters} do not count: this contest ranks by solved problems"
        if letters and contest.scoring not in POINTS
        else ""
    )


def tried(rows: Iterable[Row]) -> Tally:
    """Return how the jury's solutions of all problems fared."""
    found = [row.tally for row in rows if row.tally]
    names = ("kept", "broken", "unjudged", "open")
    return Tally(**{name: sum(getattr(tally, name) for tally in found) for name in names})
