"""A contest at a glance while it runs: what needs a person, what was solved, what is judged right now."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from statistics import median_low
from typing import Any

from django.db.models import F, Prefetch, Q
from django.http import HttpRequest, HttpResponse

from config.shared.admin import html
from contests.admin.overview.account import account_panel
from contests.admin.overview.attention import LATELY, lines, of_features, serves
from contests.admin.overview.checklist import after_end, before_start
from contests.admin.overview.faults import NAMELESS, OF_THE_SITE
from contests.admin.overview.forecast import forecast_panel
from contests.admin.overview.secrets import leak_notices
from contests.admin.problems import list_view as problems
from contests.admin.results.scoreboard import board_for, is_public
from contests.admin.shared.page import contest_page, may_open, shown, sight_of
from contests.admin.shared.taken import takers
from contests.admin.submissions.rows import contest_time, rows_of, with_test_names
from contests.admin.submissions.verdicts import length
from contests.admin.teams import list_view as teams
from contests.admin.teams import progress
from contests.models import Activity, ContestSubmission, options_of
from contests.models.options import is_class
from contests.notices import DONE, WARNING, WRONG, Button, Notice
from contests.pools.forecast import Forecast
from contests.scoreboard.board import assignments_of, board_of
from contests.site.cells import jury_rows
from contests.site.colors import stylesheet
from contests.site.parts import PartState, PartView
from contests.site.timeline import timeline_of
from contests.site.viewer import Viewer
from contests.standings.timetable import Timetable
from contests.visibility.access import EVERYTHING, is_frozen
from contests.visibility.lookups import submissions_in
from judging.alerts import RECENT_ALERTS, Alert, Kinds
from judging.capacity import Survey, has_gone, state_of, with_contact
from judging.models import Job
from judging.rules.states import JobState
from runners.models import BY_NAME, Runner, RunnerState

LATEST = 14
TOP = 10
MOST_PARTS = 3
MOST_WAITS = 200


@contest_page("judging.view_submission")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Show what its director needs now: the steps until the contest is set up and starts, then the contest, at last what is left to do."""
    if viewer.phase == "before" or not _is_set_up(viewer.contest):
        return shown(request, "operators/overview/setup.html", viewer, viewer.contest.title, **_steps(request, viewer))
    is_to_finish = viewer.phase == "ended" and not viewer.is_only_practice
    checks = after_end(viewer) if is_to_finish else []
    alerts = RECENT_ALERTS.get(is_polled="HX-Request" in request.headers)
    context = facts(viewer, public=is_public(request), alerts=alerts)
    attention = context["attention"]
    if viewer.phase == "running" and sight_of(request).sees_the_site:
        panel = context["forecast"] = forecast_panel(request, Forecast(viewer.contest, Survey(viewer.now)), alerts)
        attention = _with_the_pools_state(attention, panel)
    in_checklist = {check.matter for check in checks}
    attention = [notice for notice in attention if notice.matter not in in_checklist]
    context["attention"] = _for_reader(request, viewer, attention)
    context["machines"] = sight_of(request).of_the_site(context["machines"])
    if is_to_finish and sight_of(request).sees_the_site:
        context["account"] = account_panel(request, viewer.contest, viewer.now)
    if is_class(viewer.contest):
        context["progress"] = progress.first_rows(viewer, TOP)
    return shown(request, "operators/overview/overview.html", viewer, viewer.contest.title, checks=checks, **context)


def _with_the_pools_state(notices: list[Notice], panel: dict[str, Any]) -> list[Notice]:
    """Let an outage be one entry, which the panel does not repeat. Without an alert, it replaces the notes about silent runners."""
    if not panel:
        return notices
    status, offer = panel["status"], panel["offer"]
    silent = [one for one in notices if one.alert_kind is Kinds.SILENT and not one.is_red]
    panel["is_told"] = bool(status.alert or (status.level and silent))
    if offer and any(one.button and one.button.address == offer.dialog for one in notices):
        panel["offer"] = panel["must_add"] = None
    if status.alert or not panel["is_told"]:
        return notices
    level = WRONG if status.tone == "bad" else WARNING
    outage = replace(silent[0], level=level, title=status.headline, detail="", site_detail=status.detail)
    if offer:
        outage = replace(outage, button=Button.dialog(offer.button, offer.dialog, offer.permission))
    return [outage, *(one for one in notices if one not in silent)]


def _for_reader(request: HttpRequest, viewer: Viewer, notices: list[Notice]) -> list[tuple[Notice, str | None]]:
    """Return the notices as this reader may see them, the red ones first, each with its taker."""
    sight = sight_of(request)
    notices = [*notices, *leak_notices(viewer.contest, viewer.now, sight.limit)]
    if not sight.sees_the_site:
        notices = [_for_colleague(request, one) for one in notices if not one.names_runners]
    elif sight.limit:
        notices = [replace(one, button=None) if _changes_site(one) else one for one in notices]
    notices.sort(key=lambda one: not one.is_red)
    taken = takers(viewer.contest, now=viewer.now) if notices else {}
    return [(one, taken.get(one.matter)) for one in notices]


def _changes_site(notice: Notice) -> bool:
    return notice.button is not None and notice.button.permission in OF_THE_SITE


def _for_colleague(request: HttpRequest, notice: Notice) -> Notice:
    """Tell a colleague nothing about runners and pools, and lead her to no page that is closed."""
    notice = replace(notice, title=NAMELESS.get(notice.alert_kind, notice.title), site_detail="")
    is_closed = notice.button is not None and not may_open(request, str(notice.button.address))
    if is_closed or _changes_site(notice):
        return replace(notice, site_detail="Tell the administrator.", button=None)
    return notice


def _is_set_up(contest: Activity) -> bool:
    """Return True once the contest has a problem, and a team or a way to join."""
    return assignments_of(contest).exists() and (
        contest.enrolment_open or bool(options_of(contest).joining_code) or contest.participants.exists()
    )


def _steps(request: HttpRequest, viewer: Viewer) -> dict[str, Any]:
    """Return the steps of a new contest; the first that is not done is open, unless the address names another."""
    found = problems.facts(request, viewer) | teams.facts(request, viewer)
    if found["incoming"] or not found["problems"]:
        todo = "problems"
    elif not found["teams"]:
        todo = "teams"
    else:
        todo = ""
    alerts = None if viewer.phase == "before" else RECENT_ALERTS.get(is_polled=False)
    forecast = forecast_panel(request, Forecast(viewer.contest), alerts) if sight_of(request).sees_the_site else {}
    found["forecast"] = forecast
    of_contest = before_start(viewer, found["problems"], doubt=forecast.get("doubt", ""))
    checks = [*found["incoming"], *of_contest]
    left = sum(check.level not in {DONE, WARNING} for check in checks)
    if viewer.phase == "before":
        # The checks say the rest.
        attention = [one for one in of_features(viewer.contest, viewer.now) if one.for_setup]
    else:
        board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
        attention = lines(viewer.contest, board, now=viewer.now, alerts=alerts)
        attention = _with_the_pools_state(attention, forecast)
    found["attention"] = _for_reader(request, viewer, attention)
    return {**found, "step": request.GET.get("step", todo), "checks": checks, "left": left, "zone": html.zone_name()}


@contest_page()
def colors(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Return the colours of the problems, for every account that may open a page of the contest."""
    board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
    return HttpResponse(stylesheet(board.balloons), content_type="text/css", headers={"Cache-Control": "private, max-age=60"})


def facts(viewer: Viewer, *, public: bool, alerts: Sequence[Alert] | None = None) -> dict[str, Any]:
    """Return everything that the page shows."""
    contest, now = viewer.contest, viewer.now
    board = board_of(contest, EVERYTHING, now=now)
    seen = board_for(viewer, public=True) if public else board
    sent = submissions_in(contest)
    times = contest.timetable()
    tried = {balloon.id: board.rows.totals["tried", balloon.id] for balloon in board.balloons}
    return {
        "timeline": timeline_of(viewer),
        "parts": _next_parts(viewer, times),
        "overtime": times.overtime_until(now),
        "zone": html.zone_name(),
        "played": contest_time(board.played(now)),
        "lost": _lost(viewer),
        "frozen": is_frozen(contest, at=now),
        "attention": lines(contest, board, now=now, alerts=alerts),
        "problems": [(balloon, board.rows.totals["solved", balloon.id], tried[balloon.id]) for balloon in board.balloons],
        "ranked": board.teams,
        "board": seen,
        "lines": jury_rows(contest, seen, range(len(seen.rows))[:TOP]),
        "public": public,
        "rows": with_test_names(rows_of(sent.newest(LATEST), board, now=now)),
        "sent": sent.count(),
        "machines": machines(viewer),
        "usual": usual_wait(contest, now=now),
    }


def _next_parts(viewer: Viewer, times: Timetable) -> list[tuple[PartView, int]]:
    """Return the parts that run or come next, each with the number of teams that have started their window."""
    starts = viewer.contest.personal_times.exclude(started_at=None)
    shown = [one for one in replace(viewer, timetable=times).parts if one.state is not PartState.OVER][:MOST_PARTS]
    return [(one, starts.filter(round__position=one.part.position).count() if one.minutes else 0) for one in shown]


def _lost(viewer: Viewer) -> str:
    """Return how long the interruptions were that are over, and why."""
    over = [cut for cut in viewer.contest.interruptions.all() if cut.ends_at <= viewer.now]
    lost = sum((cut.ends_at - cut.starts_at for cut in over), timedelta())
    return f"{lost // timedelta(minutes=1)} min taken out ({', '.join(cut.reason for cut in over)})" if over else ""


def usual_wait(contest: Activity, *, now: datetime) -> str:
    """Return how long the latest verdicts took from the submission on, the median; empty when none came lately. Rejudgings are left out."""
    first = Job.objects.filter(lane__assignment__round__activity=contest, attempt=1, state=JobState.COMPLETED)
    lately = first.filter(finished_at__gt=now - LATELY).order_by("-finished_at").annotate(took=F("finished_at") - F("created_at"))
    waits = lately.values_list("took", flat=True)[:MOST_WAITS]
    return length(max(median_low(waits), timedelta(seconds=1))) if waits else ""


def machines(viewer: Viewer) -> list[tuple[Runner, str, str]]:
    """Return the machines of this contest with their state in a few words and its colour."""
    running = Job.objects.filter(state=JobState.RUNNING)
    approved = with_contact(Runner.objects.filter(serves(viewer.contest), state=RunnerState.APPROVED))
    # A fleet stands for its idle members.
    approved = approved.filter(Q(fleet=None) | Q(granted__isnull=False))
    runners = approved.prefetch_related(Prefetch("running_jobs", running)).order_by(BY_NAME)[:60]
    held = {runner.id: next(iter(runner.running_jobs.all()), None) for runner in runners}
    own = viewer.contest.submissions.select_related("team", "assignment").only("contest", "team", "assignment")
    judged = own.in_bulk({job.submission_id for job in held.values() if job})
    for runner in runners:
        runner.standing = state_of(runner)
    survey = Survey(viewer.now)
    if survey.may_have_stalled(filter(None, held.values())):
        survey.mark_stalled(runners)
    found = []
    for runner in runners:
        job = held[runner.id]
        words, tone, _ = runner.standing
        if job and words == "busy":
            words = _judges(judged.get(job.submission_id), by_name=is_class(viewer.contest))
        if not has_gone(runner):
            found.append((runner, words, tone))
    return found


def _judges(sent: ContestSubmission | None, *, by_name: bool) -> str:
    """Return what a machine judges; nothing is told of other contests."""
    if sent is None or sent.team is None:
        return "busy"
    team = f"team {sent.team.number}" if sent.team.number and not by_name else sent.team.name
    return f"{team}, {sent.assignment.slug}"
