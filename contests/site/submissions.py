"""A team's own submissions in words: from queued to the verdict, and what it means for the score."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any
from uuid import UUID

from django.contrib.humanize.templatetags.humanize import ordinal
from django.db.models import prefetch_related_objects
from django.utils.timesince import timesince
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, ngettext

from contests.models import AFTER_THE_END, Activity, ContestSubmission, SubmissionKind, options_of
from contests.models.options import is_class
from contests.problems.outdated import outdated_among
from contests.problems.reported import MAX_REASON, failed_test_in, own_details
from contests.problems.unit_tests import files_to_send, unit_tests_of
from contests.scoreboard.board import Balloon, Board
from contests.scoreboard.outside_time import Outside, outside_time
from contests.site.cells import points_in_words
from contests.site.languages import name_of
from contests.site.viewer import Viewer, own_board
from contests.site.wording import translated
from contests.standings.compute import FREE, MINUTE
from contests.standings.compute import Submission as Sent
from contests.standings.late import Lateness
from contests.standings.points import ACCEPTED, Problem, format_points
from contests.submissions.simplified import team_verdict
from contests.submissions.team_report import props_for_team
from contests.visibility.access import Feedback, Role, feedback_for
from contests.visibility.lookups import counting_job, counting_result, queued_job, shows_verdict, unjudgeable_because
from judging.capacity import Waiting, WaitsFor, waiting_of
from judging.models import Job
from judging.queue.finished_tests import at_test
from judging.rules.states import JobState
from runners.agent.rules.verdicts import Verdict

VERDICTS = (
    gettext_noop("Wrong answer"),
    gettext_noop("Time limit exceeded"),
    gettext_noop("Memory limit exceeded"),
    gettext_noop("Output limit exceeded"),
    gettext_noop("Runtime error"),
    gettext_noop("Compilation error"),
    gettext_noop("Partial"),
    gettext_noop("Skipped"),
)
"""The usual verdicts, for translators; any other verdict is shown as the runner sent it."""

HELD_UP = {
    WaitsFor.PROBLEM: gettext_noop("Queued: the problem is not ready yet"),
    WaitsFor.LANGUAGE: gettext_noop("Queued: this language cannot be judged now"),
    WaitsFor.RUNNER: gettext_noop("Queued: no computer can judge it now"),
    WaitsFor.PAUSE: gettext_noop("Queued: judging is paused"),
}
Waits = dict[UUID, Waiting]


@dataclass(frozen=True, slots=True)
class Entry:
    """One submission. `mark` is check, half (a part of the points), cross, clock (too late, or an exam) or wait.

    `link` names what its page shows in more detail.
    """

    id: UUID
    balloon: Balloon
    sent_at: datetime
    mark: str
    title: str
    notes: tuple[str, ...] = ()
    link: str = ""
    is_practice: bool = False
    lateness: Lateness | None = None

    @property
    def is_open(self) -> bool:
        """Return True while there is no verdict yet."""
        return self.mark == "wait"

    @property
    def is_accepted(self) -> bool:
        """Return True for a solved problem, which gets its balloon."""
        return self.mark == "check" and not self.is_practice


def entries(viewer: Viewer, submissions: Iterable[ContestSubmission], board: Board) -> list[Entry]:
    """Return the submissions as their team reads them. `board` is the scoreboard that the team may see."""
    balloons = {balloon.id: balloon for balloon in board.balloons}
    whole = own_board(viewer, board)
    shown = [sent for sent in submissions if str(sent.lane_id) in balloons]
    waits = _prepared(shown)
    outdated = _outdated(viewer, shown)
    found = []
    for sent in shown:
        entry = _entry(viewer, sent, balloons[str(sent.lane_id)], board, whole, waits=waits)
        if sent.kind in AFTER_THE_END:
            entry = _late(viewer, sent, entry)
        elif entry.lateness:
            entry = replace(entry, notes=(*entry.notes, _deduction(entry.lateness)))
        if sent.id in outdated:
            entry = replace(entry, notes=(*entry.notes, _("judged with earlier tests")))
        found.append(entry)
    return found


def _outdated(viewer: Viewer, shown: list[ContestSubmission]) -> set[UUID]:
    """Return a pupil's submissions whose verdicts are from replaced tests. In a contest, it is for the jury to tell of new tests."""
    if not shown or not is_class(viewer.contest):
        return set()
    return outdated_among(sent for sent in shown if not sent.is_withheld)


def _prepared(shown: Iterable[ContestSubmission]) -> Waits:
    """Read how far the held jobs are and how the queued ones stand, all at once."""
    unfinished = (sent for sent in shown if sent.state in (JobState.QUEUED, JobState.RUNNING))
    visible = filter(shows_verdict, unfinished)
    found = (counting_job(sent) or queued_job(sent) for sent in visible)
    jobs = [job for job in found if job]
    prefetch_related_objects([job for job in jobs if job.state == JobState.RUNNING], "leases")
    return waiting_of(job for job in jobs if job.state == JobState.QUEUED)


def _entry(viewer: Viewer, sent: ContestSubmission, balloon: Balloon, board: Board, whole: Board, *, waits: Waits) -> Entry:
    contest = viewer.contest
    start: dict[str, Any] = {"id": sent.id, "balloon": balloon, "sent_at": sent.created_at}
    if not shows_verdict(sent):
        reason = translated(gettext_noop("The $jury: “%s”"), contest) % sent.submission.excluded_reason
        return Entry(**start, mark="cross", title=_("Not counted"), notes=(reason,))
    if sent.kind == SubmissionKind.COUNTING and (side := outside_time(sent, board.rules, board.start)):
        return _outside(contest, side, start)
    start["lateness"] = sent.lateness(board.rules, board.start)
    if sent.is_withheld:
        return _in_exam(contest, sent, start, waits)
    if sent.verdict is None:
        return _unjudged(contest, sent, start, waits)
    return _judged(viewer, sent, start, board, whole)


def _judged(viewer: Viewer, sent: ContestSubmission, start: dict[str, Any], board: Board, whole: Board) -> Entry:
    assert sent.verdict is not None
    contest = viewer.contest
    result = counting_result(sent)
    report = props_for_team(sent, result.props) if result else {}
    # The runner names the language that it used, where the team named only its family.
    language = name_of(str(report.get("language") or sent.language))
    problem = whole.problems[str(sent.lane_id)]
    points = _points(sent, problem, start["lateness"]) if board.has_points else ()
    mark = "half" if points and sent.score else "cross"
    start |= {"mark": "check" if sent.verdict == ACCEPTED else mark, "title": verdict_in_words(contest, sent.verdict)}
    # A part of the points can be the one that completes a problem.
    counts = _counts(sent, board, whole) if sent.verdict == ACCEPTED or (points and sent.score) else ()
    if sent.manual_verdict:
        reason = translated(gettext_noop("Set by the $jury: “%s”"), contest) % sent.manual_verdict.reason
        return Entry(**start, notes=_some(*points, language, *counts, reason))
    before = _before(contest, sent)
    if sent.verdict == ACCEPTED:
        return Entry(**start, notes=_some(*points, language, *counts, before))
    needs_reason = not points or options_of(contest).feedback == Feedback.FIRST_FAILED
    # Only a problem of unit tests is worth opening the version that has judged.
    if needs_reason and files_to_send(viewer.problem_set.versions.get(sent.assignment_id)):
        needs_reason = report.get("failedTest") not in tuple(unit_tests_of(sent.version_id).hidden)
    reason = _reason(contest, sent.verdict, report) if needs_reason else ""
    if points and sent.max_score and sent.score == sent.max_score and problem.has_facts:
        points += (_("not accepted, because a sample or another test without points fails"),)
    link = _("What the compiler said") if sent.verdict in FREE else _("Details")
    return Entry(**start, notes=_some(*points, reason, language, *counts, before), link=link)


def _in_exam(contest: Activity, sent: ContestSubmission, start: dict[str, Any], waits: Waits) -> Entry:
    """Return the entry of a submission whose result is withheld. It has a verdict only if the program could not be run."""
    language, state = name_of(sent.language), sent.state
    if state == JobState.QUEUED:
        return _queued(contest, queued_job(sent), start, waits, notes=_some(language))
    if state == JobState.RUNNING:
        return Entry(**start, mark="wait", title=_("Judging"), notes=_some(language))
    if verdict := sent.verdict:
        link = _("What the compiler said") if verdict in FREE else ""
        return Entry(**start, mark="cross", title=verdict_in_words(contest, verdict), notes=_some(language), link=link)
    notes = _some(language, _("the result is shown when everybody has finished"))
    return Entry(**start, mark="clock", title=_("Received"), notes=notes, link=_("Results of the samples"))


def _unjudged(contest: Activity, sent: ContestSubmission, start: dict[str, Any], waits: Waits) -> Entry:
    # The job was read a moment after the submission and may have a verdict by now, so the submission's state decides.
    job = counting_job(sent)
    notes = _some(name_of(sent.language), sent.file_name)
    if job is None or sent.state == JobState.QUEUED:
        return _queued(contest, job, start, waits, notes=notes)
    if sent.state == JobState.RUNNING:
        return Entry(**start, mark="wait", title=_judging(contest, job), notes=notes)
    if reason := unjudgeable_because(job):
        return Entry(**start, mark="cross", title=_("Could not be judged"), notes=(reason,))
    words = _("We are on it. Do not send it again: your time counts from when you sent it.")
    return Entry(**start, mark="wait", title=_("Judging takes longer than usual"), notes=(words,))


def _queued(contest: Activity, job: Job | None, start: dict[str, Any], waits: Waits, *, notes: tuple[str, ...]) -> Entry:
    stands = waits.get(job.id) if job else None
    if stands and stands.obstacle:
        words = translated(gettext_noop("The $jury knows. Do not send it again: your time counts from when you sent it."), contest)
        # Notes are joined by commas, and these words are sentences.
        sent = f"{', '.join(notes)}. " if notes else ""
        return Entry(**start, mark="wait", title=_(HELD_UP[stands.obstacle.waits_for]), notes=(f"{sent}{words}",))
    return Entry(**start, mark="wait", title=_in_line(stands.exact_place if stands else None), notes=notes)


def _in_line(place: int | None) -> str:
    if place is None:
        return _("Queued")
    return _("Queued, %(place)s in line") % {"place": ordinal(place)} if place > 1 else _("Queued, next in line")


def _names_tests(contest: Activity) -> bool:
    return feedback_for(options_of(contest).feedback, Role.TEAM).first_failed


def verdict_in_words(contest: Activity, word: str) -> str:
    if word == ACCEPTED:
        return _("Accepted")
    return _("Not allowed for this problem") if word == Verdict.POLICY_VIOLATION else _(team_verdict(contest, word))


def _judging(contest: Activity, job: Job) -> str:
    at = at_test(job) if _names_tests(contest) else None
    return _("Judging, test %(test)d of %(tests)d") % {"test": at[0], "tests": at[1]} if at else _("Judging")


def _points(sent: ContestSubmission, problem: Problem, lateness: Lateness | None) -> tuple[str, ...]:
    """Return the points that one submission gives after any deduction; nothing when its runner told none."""
    points = sent.points(problem)
    if points is None:
        return ()
    if lateness:
        points = lateness.deduct(points)
    worth = sent.worth(problem)
    if worth is None:
        return points_in_words(points), _("no highest score")
    return (_("%(points)s of %(most)s points") % {"points": format_points(points), "most": format_points(worth)},)


def _deduction(lateness: Lateness) -> str:
    """Return how late some work was, and what it loses."""
    if not lateness.percent:
        return ngettext("%(days)d day late", "%(days)d days late", lateness.days) % {"days": lateness.days}
    words = ngettext("%(days)d day late: %(percent)d%% deducted", "%(days)d days late: %(percent)d%% deducted", lateness.days)
    return words % {"days": lateness.days, "percent": lateness.percent}


def _before(contest: Activity, sent: ContestSubmission) -> str:
    """Return the verdict that a rejudge has changed; nothing when there was no other."""
    assert sent.attempt is not None
    assert sent.verdict is not None
    if sent.attempt == 1:
        return ""
    results = [job.result for job in sent.attempts if job.attempt < sent.attempt and hasattr(job, "result")]
    before = verdict_in_words(contest, next((result.verdict for result in results if result.verdict), sent.verdict))
    return "" if before == verdict_in_words(contest, sent.verdict) else _("judged again, was %(verdict)s") % {"verdict": before}


def _late(viewer: Viewer, sent: ContestSubmission, entry: Entry) -> Entry:
    """Return the entry of a submission that came after the team's end and does not count."""
    if sent.kind == SubmissionKind.TOO_LATE:
        end = viewer.timetable.counting_window(viewer.timetable.part(sent.part_id), str(sent.team_id)).end
        return replace(entry, mark="clock", title=_("Too late"), notes=(_arrival(end, sent.created_at),))
    if shows_verdict(sent):
        return replace(entry, notes=(_("Practice, not counted"), *entry.notes), is_practice=True)
    if viewer.access.is_closed:
        return replace(entry, mark="clock", title=_("Practice, not counted"), notes=(_("Practice is closed for now."),))
    note = translated(gettext_noop("The verdict is shown when all $teams have finished."), viewer.contest)
    return replace(entry, mark="clock", title=_("Practice, not counted"), notes=(note,))


def _outside(contest: Activity, side: Outside, start: dict[str, Any]) -> Entry:
    if side is Outside.BEFORE:
        why = translated(gettext_noop("Sent before the start, which the $jury moved."), contest)
    else:
        why = translated(gettext_noop("Sent after the end, which the $jury moved."), contest)
    return Entry(**start, mark="clock", title=_("Not counted"), notes=(why,))


def _arrival(end: datetime | None, at: datetime) -> str:
    """Return how late a submission arrived. If the end has been moved past it since, only that it was late."""
    if end is None or at < end:
        return _("Arrived after the end. Kept, not counted.")
    seconds = int((at - end).total_seconds())
    length = ngettext("%d second", "%d seconds", seconds) % seconds if seconds < 60 else timesince(end, at, depth=1)
    return _("Arrived %(length)s after the end. Kept, not counted.") % {"length": length}


def _reason(contest: Activity, verdict: str, report: dict[str, Any]) -> str:
    """Return the test that failed, or that a compilation error costs nothing."""
    if verdict in FREE:
        return "" if contest.compile_errors_cost else _("Not counted")
    if verdict == Verdict.POLICY_VIOLATION:
        return str(report.get("reason") or "")[:MAX_REASON]
    own = own_details(report)
    test = failed_test_in(report)
    tests = len(own.tests) if own and own.tests else report.get("tests")
    return _("Test %(test)s of %(tests)s") % {"test": test, "tests": tests} if test and tests and _names_tests(contest) else ""


def _counts(sent: ContestSubmission, board: Board, whole: Board) -> tuple[str, ...]:
    """Return the minute, if this submission counts and time decides, and whether the team was the first."""
    problem = str(sent.lane_id)
    at = board.rules.played_by(Sent(str(sent.team_id), problem, sent.created_at - board.start))
    entry = whole.rows.entries.get(str(sent.team_id))
    if entry is None or entry.row.cells[problem].at != at:
        return ()
    first = board.table.first.get(problem) == entry.team
    return "" if board.has_points else _("counts, minute %d") % (at // MINUTE), _("first to solve") if first else ""


def _some(*words: str) -> tuple[str, ...]:
    return tuple(word for word in words if word)
