"""A contest's rejudgings: what each does to the ranking and to verdicts, before it is applied and afterwards."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import timedelta
from functools import cached_property
from typing import Any
from urllib.parse import urlencode
from uuid import UUID

from django import forms
from django.contrib import admin
from django.db.models import Count, F, Q
from django.http import Http404, HttpRequest, HttpResponse
from django.urls import reverse
from unfold.widgets import UnfoldBooleanSwitchWidget

from config.shared.admin.action_views import redirect_from_dialog
from config.shared.admin.forms import NO_REASON, ReasonForm
from config.shared.admin.receipts import note_saved
from config.shared.pages.not_done import FormResponse
from config.shared.signing import actor
from contests.admin.shared.page import contest_page, shown, sight_of
from contests.admin.submissions.list_view import filters, narrowed
from contests.admin.submissions.rejudge_dialogs import organization_for, rejudging_warnings
from contests.admin.submissions.rows import contest_time
from contests.admin.submissions.verdicts import Shown, points_of_result, verdict
from contests.models import Activity, Assignment, ContestSubmission, Participant
from contests.models.letters import named
from contests.scoreboard.board import Balloon, Board, board_of
from contests.site.cells import penalty_time
from contests.site.viewer import Viewer
from contests.standings.compute import Row, Scoring, Standings
from contests.submissions.outdated_rejudgings import count_outdated
from contests.submissions.rejudging_effects import Attempts, attempts_around, changed_cells, counts_already, rankings_around
from contests.visibility.access import EVERYTHING
from judging import rejudging
from judging.admin.actors import actors
from judging.capacity import obstacles_of_rejudging
from judging.errors import Refusal
from judging.models import ItemState, Rejudging, RejudgingState, Result, Submission
from judging.rejudging.compare import CHANGES_NOTHING, NOTHING, Change, Verdict
from judging.text import many

MOST_ROWS = 300
MOST_LISTED = 100


class ContestRejudgeForm(ReasonForm):
    """Why these submissions are judged again. `obj` is what was chosen: the ids of submissions."""

    aside = forms.BooleanField(
        label="On hold",
        required=False,
        initial=True,
        widget=UnfoldBooleanSwitchWidget,
        help_text="No $team sees this rejudging's verdicts until you apply it. You see its effect on the ranking first.",
    )
    field_order = ("reason", "aside")

    def __init__(self, *args: Any, contest: Activity, **kwargs: Any) -> None:
        self.own_contest = contest
        super().__init__(*args, **kwargs)
        # Where no team has a verdict yet there is nothing to hold back.
        self.initial["aside"] = Result.objects.filter(submission__in=self.obj[:MOST_ROWS], verdict__gt="").exists()

    def is_routine(self) -> bool:
        return True

    @cached_property
    def preview(self) -> rejudging.Preview:
        return rejudging.preview(self.obj)

    def get_refusal(self) -> str:
        if self.obj and self.preview.elsewhere == self.preview.submissions:
            return "There is nothing to judge again, because another rejudging has all of this. Apply or discard that one first."
        return ""

    def get_summary(self) -> Iterator[object]:
        """Yield how many submissions are judged again, and how many not and why."""
        seen = self.preview
        yield f"{many(seen.submissions - seen.waiting - seen.elsewhere, 'submission')} will be judged again."
        if seen.waiting:
            yield f"{seen.waiting} left out: they wait to be judged anyway, and get the present tests."
            yield "This rejudging does not put their verdicts on hold."
        if seen.elsewhere:
            yield f"{seen.elsewhere} left out: another rejudging has them."
        yield from rejudging_warnings(self.obj)


@contest_page("judging.rejudge_submission")
def begin(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Ask why, then judge again what the address names: a problem's submissions, a team's, or one."""
    chosen = filters(request)
    problem = Assignment.objects.filter(named(chosen.get("problem", "")), round__activity=viewer.contest).first()
    address = ""
    if problem:
        # The dialog is sent to the problem's id, since its letter may change before that.
        address = f"{request.path}?{urlencode(chosen | {'problem': problem.lane_id})}"
        chosen["problem"] = problem.slug
    ids = list(narrowed(viewer, request).order_by("created_at").values_list("id", flat=True)[: rejudging.MOST + 1])
    form = ContestRejudgeForm(request.POST if request.method == "POST" else None, request=request, obj=ids, contest=viewer.contest)
    refused = ""
    if form.is_valid():
        cleaned_data, organization = form.cleaned_data, organization_for(request)
        words = ", ".join(chosen.values()) or f"all of {viewer.contest.title}"
        if problem and cleaned_data["reason"] == NO_REASON:
            # The reason is also its name in lists.
            cleaned_data["reason"] = f"Problem {problem.slug}"
        wanted = rejudging.Wanted(
            cleaned_data["reason"],
            words,
            aside=cleaned_data["aside"],
            organization=organization,
            whole_lanes=_whole_lanes(viewer.contest, chosen, problem),
        )
        try:
            made = rejudging.begin(ids, by=actor(request), wanted=wanted)
            note_saved(request)
            return redirect_from_dialog(request, reverse("jury_rejudging", args=[viewer.contest.slug, made]))
        except Refusal as refusal:
            refused = refusal.detail
    what = f"problem {chosen['problem']}" if set(chosen) == {"problem"} else chosen.get("q") or "these submissions"
    dialog = {"title": f"Rejudge {what}", "text": refused, "submit": "Judge them again" if len(ids) != 1 else "Judge it again"}
    return FormResponse(request, "operators/shared/dialog.html", {"dialog": dialog, "form": form, "dialog_address": address})


def _whole_lanes(contest: Activity, chosen: Mapping[str, str], problem: Assignment | None) -> list[UUID]:
    """Return the lanes of which these filters leave out no submission."""
    if set(chosen) - {"problem"}:
        return []
    if problem:
        return [problem.lane_id]
    return list(Assignment.objects.filter(round__activity=contest).values_list("lane", flat=True))


def rejudgings_of(contest: Activity) -> Any:
    """Return the rejudgings that have submissions of a contest."""
    return Rejudging.objects.filter(items__submission__lane__assignment__round__activity=contest).distinct()


@contest_page("judging.view_rejudging")
def listed(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """List the rejudgings of a contest."""
    opened = Count("items", filter=~Q(items__state=ItemState.SKIPPED), distinct=True)
    found = list(rejudgings_of(viewer.contest).annotate(size=opened).order_by("-created_at", "-id")[:MOST_LISTED])
    sight_of(request).redact_rejudgings(found)
    names = actors(each.by for each in found)
    rows = [(each, STATES[RejudgingState(each.state)], names[each.by].name) for each in found]
    return shown(request, "operators/rejudgings/list.html", viewer, "Rejudgings", rows=rows)


STATES = {
    RejudgingState.WORKING: ("being judged", "busy"),
    RejudgingState.OPEN: ("on hold", "info"),
    RejudgingState.DONE: ("counts", "off"),
    RejudgingState.APPLIED: ("applied", "off"),
    RejudgingState.CANCELLING: ("discarded", "off"),
    RejudgingState.CANCELLED: ("discarded", "off"),
}


@dataclass(frozen=True, slots=True)
class Move:
    """A team's line after a rejudging beside its line before. `won` is how many places it gains, negative if it loses some."""

    after: Row
    before: Row
    won: int

    @property
    def lost(self) -> int:
        """Return how many places the team loses."""
        return -self.won

    def times(self, scoring: Scoring) -> tuple[str, str]:
        """Return the penalty time before and after."""
        return penalty_time(self.before, scoring), penalty_time(self.after, scoring)

    @property
    def changes(self) -> bool:
        """Return whether anything of the line is another than before."""
        old, new = self.before, self.after
        return (old.rank, old.solved, old.score, old.time) != (new.rank, new.solved, new.score, new.time)


@contest_page("judging.view_rejudging")
def page(request: HttpRequest, viewer: Viewer, batch: UUID) -> HttpResponse:
    """Show what a rejudging changes: the ranking, the verdicts, and what follows from them."""
    found = rejudgings_of(viewer.contest).filter(id=batch).first()
    if found is None:
        raise Http404
    board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
    sight_of(request).redact_rejudgings([found])
    attempts = attempts_around(found)
    before, after = rankings_around(viewer.contest, found, attempts)
    moves = list(_moves(before, after))
    compared = rejudging.compare(found)
    if board.has_points:
        compared = replace(compared, changes=_in_points(compared.changes, attempts, board), standings=list(changed_cells(before, after)))
    facts = facts_of(request, found, compared) | {
        "hides_scores": not board.has_points and all(change.old.words != change.new.words for change in compared.changes),
        "moves": [(move, *move.times(board.scoring)) for move in moves[:MOST_ROWS]],
        "changing": sum(move.changes for move in moves),
        "staying": sum(not move.changes for move in moves),
        "effects": list(_effects(board.balloons, before, after)),
        "board": board,
    }
    return shown(request, "operators/rejudgings/detail.html", viewer, f"Rejudging: {found.reason}"[:120], **facts)


def _in_points(changes: list[Change], attempts: tuple[Attempts, Attempts], board: Board) -> list[Change]:
    """Return the changes with the points that each verdict gives in place of the runners' scores."""
    jobs = [jobs.get(change.submission.id) for change in changes for jobs in attempts]
    results = Result.objects.filter(job__in=[job for job in jobs if job]).defer("props")
    by_job = {result.job_id: result for result in results.annotate(job_version=F("job__version"))}

    def converted(verdict: Verdict, submission: Submission, jobs: Attempts) -> Verdict:
        problem = board.problems.get(str(submission.lane_id))
        job = jobs.get(submission.id)
        result = by_job.get(job) if job else None
        if problem is None or result is None:
            return verdict
        return replace(verdict, score=points_of_result(result, problem, result.job_version))

    old, new = attempts
    return [replace(one, old=converted(one.old, one.submission, old), new=converted(one.new, one.submission, new)) for one in changes]


def facts_of(request: HttpRequest, batch: Rejudging, found: rejudging.Comparison) -> dict[str, Any]:
    """Return what needs no contest. Unless `is_own`, the reader may not see all of its submissions."""
    progress, names = rejudging.progress(batch), actors([batch.by, batch.settled_by])
    changed = ContestSubmission.objects.select_related("team").only("team", "by_hand").in_bulk([one.submission.id for one in found.changes])
    standings = found.standings[:MOST_ROWS]
    teams = {sent.team_id: sent.team for sent in changed.values()}
    teams |= Participant.objects.in_bulk({each.author for each in standings} - teams.keys())
    problems = {one.lane_id: one for one in Assignment.objects.filter(lane__in={each.lane for each in standings})}
    return {
        "rejudging": batch,
        "is_own": admin.site.get_model_admin(Rejudging).get_queryset(request).filter(id=batch.id).exists(),
        "state": STATES[RejudgingState(batch.state)],
        "by": names[batch.by].name,
        "settled_by": names[batch.settled_by].name,
        "progress": progress,
        "over": progress.judged + progress.given_up + progress.ended,
        "working": bool(progress.waiting or progress.queued or progress.running),
        "obstacles": obstacles_of_rejudging(batch),
        "found": found,
        "outdated": count_outdated(batch),
        "counts_already": counts_already(batch),
        "is_discarded": batch.state in (RejudgingState.CANCELLING, RejudgingState.CANCELLED),
        "overruled": any(sent.by_hand for sent in changed.values()),
        "verdicts": [(_badge(old), _badge(new), count, changes) for old, new, count, changes in found.rows()],
        "changes": [(each, changed.get(each.submission.id)) for each in found.changes],
        "standings": [(each, teams.get(each.author), problems.get(each.lane)) for each in standings],
        "skipped": batch.items.filter(state=ItemState.SKIPPED).select_related("submission").order_by("id")[:MOST_ROWS],
    }


def _moves(before: Standings, after: Standings) -> Iterator[Move]:
    rows = {row.team.id: row for row in before.rows}
    for row in after.rows:
        old = rows[row.team.id]
        yield Move(row, old, (old.rank or 0) - (row.rank or 0))


def _badge(word: str) -> Shown:
    return Shown(word, "off", "remove") if word in {NOTHING, *CHANGES_NOTHING} else verdict(Result(verdict=word))


def _effects(balloons: tuple[Balloon, ...], before: Standings, after: Standings) -> Iterator[tuple[str, str]]:
    """Yield what else follows, each with an icon: balloons, and who was the first to solve a problem."""
    rows = {row.team.id: row for row in before.rows}
    names = {row.team.id: row.team.name for row in after.rows}
    for balloon in balloons:
        pairs = [(rows[row.team.id].cells[balloon.id], row.cells[balloon.id]) for row in after.rows]
        won = sum(new.solved and not old.solved for old, new in pairs)
        lost = sum(old.solved and not new.solved for old, new in pairs)
        if won:
            yield "celebration", f"{many(won, 'new balloon')} for {balloon.letter}"
        if lost:
            yield "remove_circle", f"{many(lost, 'team')} no longer solved {balloon.letter}"
        first = after.first.get(balloon.id)
        if first and first != before.first.get(balloon.id):
            at = next(row.cells[balloon.id].at for row in after.rows if row.team.id == first) or timedelta()
            yield "trophy", f"{names[first]} is first to solve {balloon.letter}, at {contest_time(at)}"
