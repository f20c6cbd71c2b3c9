"""What is missing before the start, and what is left to do after the end. Each line leads to its cure."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from django.urls import reverse
from django.utils.html import format_html

from contests.access import is_frozen, who_sees_the_scoreboard
from contests.admin.problems.detail_view import CHANGE_PACKAGES
from contests.admin.problems.rows import Row, tried, unused_points
from contests.admin.shared import html
from contests.admin.shared.html import page_of
from contests.admin.submissions.downloads import READ_SOURCE
from contests.models import Activity, Clarification, Participant, options_of
from contests.models.options import is_class
from contests.problems.statements import State
from contests.publishing import held_rejudgings, newest, readiness, superseded
from contests.schedule.plan import parts_outside
from contests.schedule.store import schedule_of
from contests.site.languages import missing
from contests.site.viewer import Viewer
from contests.site.wording import worded
from judging.health import queries
from judging.health.why_waiting import Need, strength
from judging.text import many

DONE, TO_DO, WRONG, BUSY, WARNING = "done", "to do", "wrong", "busy", "warning"
ICONS = {WARNING: "warning", DONE: "check_circle", TO_DO: "radio_button_unchecked", WRONG: "error", BUSY: "sync"}


@dataclass(frozen=True, slots=True)
class Check:
    """One line. `kind` says how its button works: as a link, as a dialog, or as a form that is sent.

    Only accounts with the `permission` see the button.
    """

    state: str
    words: str
    button: str = ""
    address: str = ""
    kind: str = "link"
    permission: str = ""

    @property
    def icon(self) -> str:
        """Return the picture beside the words."""
        return ICONS[self.state]


def allowed(checks: Iterable[Check], user: Any) -> list[Check]:
    """Return the lines, without the buttons of what this account may not do."""
    return [check if not check.permission or user.has_perm(check.permission) else replace(check, button="") for check in checks]


def before_start(viewer: Viewer, rows: Sequence[Row], refused: Mapping[str, str]) -> list[Check]:
    """Return everything that a contest needs before it starts."""
    steps = reverse("jury_overview", args=[viewer.contest.slug])
    return [
        _times(viewer.contest),
        *_problems(viewer.contest, rows, refused, steps),
        *_scoring(viewer.contest, rows),
        *_solutions(viewer.contest, rows),
        *_teams(viewer.contest, steps),
        _machines(viewer.contest, rows),
        *_languages(viewer.contest),
    ]


def _times(contest: Activity) -> Check:
    outside = ", ".join(part.title for part in parts_outside(schedule_of(contest)))
    if not outside:
        return Check(DONE, "Name and time")
    parts = reverse("jury_problems", args=[contest.slug], fragment="parts")
    return Check(WRONG, f"Outside the contest's times: {outside}", "Change the parts", parts)


def _problems(contest: Activity, rows: Sequence[Row], refused: Mapping[str, str], steps: str) -> Iterator[Check]:
    show = ("Show", f"{steps}?step=problems")
    for name in refused:
        yield Check(WRONG, f"{name} cannot be used", *show)
    for row in rows:
        if row.fault:
            yield Check(WRONG, f"Problem {row.balloon.letter} {row.fault}", *show)
        if row.urgent_notes:
            yield Check(WARNING, f"Problem {row.balloon.letter} has {many(len(row.urgent_notes), 'warning')}", *show)
        if row.needs_submission:
            yield Check(WARNING, f"{row.balloon.letter}: {row.untried_program}", *show)
        if row.readability.state is State.INCOMPLETE:
            yield Check(WARNING, f"The statement of {row.balloon.letter} is incomplete. {' '.join(row.readability.notes[:3])}", *show)
    if without := [row.balloon.letter for row in rows if row.readability.state is State.MISSING]:
        words = worded("No statement in the package of {}: teams need it on paper", contest)
        yield Check(WARNING, words.format(", ".join(without)), *show)
    yield Check(DONE, many(len(rows), "problem")) if rows else Check(TO_DO, "No problems yet", *show)


def _scoring(contest: Activity, rows: Sequence[Row]) -> Iterator[Check]:
    if warning := unused_points(contest, rows):
        yield Check(WARNING, warning, "Settings", reverse("jury_settings", args=[contest.slug]))


def _solutions(contest: Activity, rows: Sequence[Row]) -> Iterator[Check]:
    """Say how the jury's own solutions fared; problems without any are named, since nothing proves them."""
    with_some = [row for row in rows if row.statement.solutions]
    untried = [row for row in with_some if row.tally is None]
    tally = tried(with_some)
    again = ("Try all", reverse("jury_try", args=[contest.slug]), "post", "judging.verify_problemversion")
    if tally.open:
        yield Check(BUSY, worded(f"Jury solutions: {tally.over} of {tally.total} tried", contest))
    elif untried:
        yield Check(TO_DO, worded("Jury solutions not tried yet", contest), *again)
    for row in with_some:
        yield from _surprises(contest, row)
    if with_some and not untried and tally.total and tally.kept == tally.total:
        yield Check(DONE, worded(f"All {tally.total} jury solutions fared as expected", contest))
    without = [row.balloon.letter for row in rows if not row.statement.solutions]
    # A teacher often has only tests, so a class does not need solutions.
    if without and not is_class(contest):
        yield Check(TO_DO, f"No jury solution in the package of {', '.join(without)}")


def _surprises(contest: Activity, row: Row) -> Iterator[Check]:
    if row.trial is None or row.tally is None or row.tally.open:
        return
    show = ("Show", reverse("admin:judging_verification_change", args=[row.trial.id]))
    kinds = ((WRONG, row.tally.broken, "got another verdict than expected"), (WARNING, row.tally.unjudged, "could not be judged"))
    for state, count, words in kinds:
        if count:
            yield Check(state, f"{row.balloon.letter}: {count} of {row.tally.total} {worded('jury solutions', contest)} {words}", *show)


def _teams(contest: Activity, steps: str) -> Iterator[Check]:
    """Teams that join by themselves chose their own passwords, which printing would replace."""
    count, address = Participant.objects.filter(activity=contest).count(), f"{steps}?step=teams"
    teams = many(count, worded("team", contest))
    if options_of(contest).joining_code:
        yield Check(DONE, worded(f"Teams join with a code: {count} so far", contest), "Show the code", address)
        return
    if contest.enrolment_open:
        yield Check(DONE, f"Anyone may join: {teams} so far", "Show", address)
        return
    if count:
        yield Check(DONE, teams)
    else:
        yield Check(TO_DO, worded("No teams yet", contest), worded("Add teams", contest), address)
    if count and contest.sheet_made_at is None:
        address = reverse("admin:contests_activity_print_passwords", args=[contest.id])
        yield Check(TO_DO, "Passwords not printed", "Print", address, "dialog", "contests.reset_team_password")


def _machines(contest: Activity, rows: Sequence[Row]) -> Check:
    """Return how many machines are free for every problem, or which problem no machine can judge."""
    machines, fleet = reverse("admin:runners_runner_changelist"), queries.squads()
    able = {}
    for row in rows:
        lane = row.task.lane
        able[row.balloon.letter] = strength(Need(lane.problem_type, lane.external, frozenset(lane.pools)), fleet)
    lacking = [letter for letter, found in able.items() if not found.connected]
    if lacking:
        what = worded("this contest", contest) if len(lacking) == len(able) else ", ".join(lacking)
        return Check(WRONG, f"No runner that answers can judge {what}", "Runners", machines)
    connected = min((found.connected for found in able.values()), default=sum(squad.connected for squad in fleet))
    words = f"{many(connected, 'runner')} {'can judge every problem' if rows else 'answers' if connected == 1 else 'answer'}"
    return Check(DONE if connected else WRONG, words, "" if connected else "Runners", machines)


def _languages(contest: Activity) -> Iterator[Check]:
    if lacking := missing(contest):
        names = ", ".join(language.title for language in lacking)
        words = worded(f"No runner can judge {names}: teams cannot choose {'it' if len(lacking) == 1 else 'them'}", contest)
        yield Check(WARNING, words, "Runners", reverse("admin:runners_runner_changelist"))


def _hidden(contest: Activity) -> str:
    """Return what the freeze hides, with the time at which it ends if the contest has one."""
    until = format_html(" until {}, then the scoreboard shows them", html.minute(contest.thaw_at)) if contest.thaw_at else ""
    return format_html("The results of the freeze are hidden{}", until)


def _published(contest: Activity, results: str) -> Check:
    """Say whether the results, known by their digest, are the published ones."""
    publish = (reverse("admin:contests_activity_publish", args=[contest.id]), "dialog", "contests.publish_results")
    published = newest(contest)
    if published is None:
        return Check(TO_DO, "Final results are not published", "Publish final results", *publish)
    if published.results_sha256 != results and superseded(published):
        return Check(
            WRONG, f"The results have changed since they were published as number {published.number}", "Publish them anew", *publish
        )
    if published.despite:
        return Check(TO_DO, f"The results were published as number {published.number}, but as not final", "Publish them anew", *publish)
    return Check(DONE, f"Final results are published, number {published.number}", "Open", page_of(published))


def _ceremony(viewer: Viewer) -> list[Check]:
    """Offer the ceremony while the freeze still hides results."""
    if is_class(viewer.contest):
        return []
    address = reverse("jury_ceremony", args=[viewer.contest.slug])
    offer = Check(TO_DO, "Optional: show the results on a projector first", "Award ceremony", address, permission="judging.view_submission")
    return [offer] if is_frozen(viewer.contest, at=viewer.now) else []


def after_end(viewer: Viewer) -> list[Check]:
    """Return everything that is left to do once the contest is over, in this order."""
    contest = viewer.contest
    ready = readiness(contest)
    submissions = reverse("jury_submissions", args=[contest.slug])
    questions = Clarification.objects.filter(activity=contest, answered_at=None).order_by("asked_at")
    on_hold = held_rejudgings(contest).count()
    reveal = reverse("admin:contests_activity_reveal", args=[contest.id])
    return [
        Check(WRONG, f"{many(ready.unjudged, 'submission')} without a verdict", "Show", f"{submissions}?kind=open")
        if ready.unjudged
        else Check(DONE, "Every submission has a verdict"),
        Check(TO_DO, f"{many(on_hold, 'rejudging')} on hold", "Show", reverse("jury_rejudgings", args=[contest.slug]))
        if on_hold
        else Check(DONE, "No rejudging is on hold"),
        Check(
            TO_DO,
            f"{many(len(questions), 'clarification')} without an answer",
            "Answer",
            reverse("admin:contests_clarification_answer", args=[questions[0].id]),
            "dialog",
            "contests.answer_clarification",
        )
        if questions
        else Check(DONE, "No clarification is open"),
        *_ceremony(viewer),
        Check(TO_DO, _hidden(contest), "Reveal the scoreboard", reveal, "dialog", "contests.change_activity")
        if is_frozen(contest, at=viewer.now)
        else Check(DONE, worded(f"{who_sees_the_scoreboard(contest, at=viewer.now)} the final scoreboard", contest)),
        _published(contest, ready.sum),
        *_downloads(contest),
    ]


def _downloads(contest: Activity) -> Iterator[Check]:
    everything = reverse("jury_everything", args=[contest.slug], query={"background": "start"})
    words = worded("Sources, results, teams and clarifications as one ZIP", contest)
    yield Check(DONE, words, "Download everything", everything, permission=READ_SOURCE)
    package = reverse("jury_export", args=[contest.slug], query={"background": "start"})
    words = worded("The contest for the ICPC tools or another system", contest)
    yield Check(DONE, words, "Export contest package", package, permission=CHANGE_PACKAGES)
