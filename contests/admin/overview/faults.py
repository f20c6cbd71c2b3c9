"""The alerts that concern a contest, as lines of its overview. Nothing is found here: this only words them, and adds buttons."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from uuid import UUID

from django.urls import reverse
from django.utils.html import conditional_escape

from contests.admin.shared.senders import sender
from contests.admin.submissions.waiting import after_silence, cures_of
from contests.language_versions.changing import PERMISSION as CHANGE_VERSIONS
from contests.models import Activity, Assignment
from contests.notices import TROUBLE, WARNING, WRONG, Button, Notice, alerted_notices, alerts_of_contests
from judging.admin.dashboard import address_of, first_of_each_kind
from judging.admin.pool_status import own_cause
from judging.alerts import Alert, FixPage, Kind, Kinds
from judging.models import Job
from judging.rules.states import JobState
from judging.rules.wording import reworded
from judging.text import listed, many
from runners.models import BY_NAME, Runner

MOST_OF_A_KIND = 5
OF_THE_SITE = frozenset({"runners.retag_runner", "runners.pause_runner"})
"""The permissions of the buttons that change the site's runners."""
NAMELESS: dict[Kind | None, str] = {Kinds.TOO_FEW: "Some of the runners take no jobs.", Kinds.BEHIND: "Submissions wait too long."}
"""A colleague must not learn of pools."""


def fault_notices(contest: Activity, tasks: Sequence[Assignment], now: datetime, all_alerts: Sequence[Alert]) -> Iterator[Notice]:
    """Yield the red alerts about the whole site, and all about this contest's problems and pools."""
    lanes = [task.lane for task in tasks]
    ours = {contest.id, *(each for lane in lanes for each in (lane.id, lane.problem_id, *lane.pools))}
    # These are found for this contest alone below, because the site's can name other contests.
    alerts = [alert for alert in all_alerts if alert.kind is not TROUBLE]
    concerning = [alert for alert in alerts if alert.concerns & ours or (alert.red and not alert.concerns)]
    concerning = _one_for_an_outage(concerning)
    silent = [alert for alert in concerning if alert.kind is Kinds.SILENT and not alert.red]
    if len(silent) > 1:
        concerning = [alert for alert in concerning if alert not in silent]
    for alert, more in first_of_each_kind(concerning, MOST_OF_A_KIND):
        task = next((task for task in tasks if task.lane_id in alert.concerns), None)
        own = alert.for_lanes([lane.id for lane in lanes])
        notice = _notice(own, contest, task, now)
        if alert.waiting and not alert.concerns <= ours:
            # It counts other contests' submissions too.
            notice = replace(notice, detail="")
        yield notice
        if more:
            yield _more(notice, more)
    if len(silent) > 1:
        yield _all_silent(silent)

    if all(alert.key != Kinds.UNCHECKED.key(alerts_of_contests.name) for alert in alerts):
        yield from alerted_notices(contest, now)


def _one_for_an_outage(alerts: list[Alert]) -> list[Alert]:
    """Keep the worst state of the contest's pools. The notes about single runners add nothing to their absence."""
    states = [alert for alert in alerts if alert.level]
    states.sort(key=lambda alert: (not alert.red, -alert.level))
    outages = [alert for alert in states if alert.obstacle]
    in_outage = {pool for alert in outages for pool in alert.pools}
    about_runners = [alert for alert in alerts if alert.kind in (Kinds.SILENT, Kinds.PAUSED)]
    notes = [alert for alert in about_runners if not alert.red]
    covered = [alert for alert in notes if alert.concerns & in_outage]
    left_out = {alert.key for alert in [*states[1:], *covered]}
    return [alert for alert in alerts if alert.key not in left_out]


def _notice(alert: Alert, contest: Activity, task: Assignment | None, now: datetime) -> Notice:
    is_about_work = bool(alert.obstacle or alert.waiting)
    is_one_runner = alert.fix_page is FixPage.RUNNERS and alert.row
    page = "the runner" if is_one_runner else alert.fix_page.page
    notice = Notice(
        WRONG if alert.red else WARNING,
        alert.headline,
        _how_many_wait(alert.waiting) if is_about_work else "",
        Button(f"Open {page}", address_of(alert)),
        key=alert.key,
        since=alert.since,
        names_runners=not is_about_work and not alert.kind.for_colleagues,
        site_detail=f"{alert.cause} {alert.remedy}".strip(),
        alert_kind=alert.kind,
    )
    if alert.kind in NAMELESS:
        cause, key = f"{own_cause(alert)} {alert.remedy}".strip(), alert.kind.key(contest.id)
        notice = replace(notice, key=key, detail="", site_detail=cause, names_runners=False)
    if task and alert.obstacle and not alert.button and (cures := cures_of(alert.obstacle, task.lane)):
        return replace(notice, button=Button(cures[0].words, cures[0].address))
    if task and alert.kind is Kinds.GIVEN_UP:
        return _with_its_submissions(replace(notice, site_detail=alert.remedy), contest, task)
    if alert.permission in {*OF_THE_SITE, CHANGE_VERSIONS}:
        return replace(notice, button=Button.dialog(alert.button, alert.dialog, alert.permission))
    if alert.kind is Kinds.SILENT:
        return _with_its_job(notice, contest, UUID(alert.row), now)
    return notice


def _all_silent(alerts: Sequence[Alert]) -> Notice:
    runners = Runner.objects.filter(id__in=[alert.row for alert in alerts]).order_by(BY_NAME)
    return Notice(
        WARNING,
        f"{len(alerts)} runners do not answer:",
        f"{listed(runners.values_list('name', flat=True))}.",
        Button("Open runners", reverse(FixPage.RUNNERS.route)),
        key=Kinds.SILENT.key(),
        since=min(filter(None, (alert.since for alert in alerts)), default=None),
        names_runners=True,
        alert_kind=Kinds.SILENT,
    )


def _more(last: Notice, count: int) -> Notice:
    title, button = f"And {count} more of this kind.", Button("Open Health", reverse("health"))
    return Notice(last.level, title, button=button, key=f"more {last.key}", names_runners=True)


def _how_many_wait(count: int) -> str:
    if not count:
        return "The next submission will wait."
    return f"{many(count, 'submission')} {'waits' if count == 1 else 'wait'}."


def _with_its_submissions(notice: Notice, contest: Activity, task: Assignment) -> Notice:
    """Lead to the first submission without a verdict. The alert counts those of all contests."""
    failed = Job.objects.filter(state=JobState.FAILED, lane=task.lane_id).order_by().values("submission")
    unjudged = contest.submissions.among(failed).filter(verdict=None, state=JobState.FAILED)
    first = unjudged.select_related("team", "job").order_by("job__finished_at").first()
    if first is None or first.job is None:
        return notice
    count = unjudged.count()
    who = f"{count} submissions have" if count > 1 else f"{first.team.called if first.team else 'The jury'} has"
    reason = reworded(first.job.reason) or "no runner could judge it"
    return replace(
        notice,
        title=f"Judge error on {task.slug}:",
        detail=f"{reason.rstrip('.')}. {who} no verdict.",
        site_detail="",
        button=Button(f"Open {first}", reverse("jury_submission", args=[contest.slug, first.id])),
    )


def _with_its_job(notice: Notice, contest: Activity, runner_id: UUID, now: datetime) -> Notice:
    held = Job.objects.filter(state=JobState.RUNNING, runner=runner_id, lane__assignment__round__activity=contest)
    job = held.select_related("lane__assignment").annotate(sender=sender("submission_id")).first()
    if job is None:
        return notice
    what = conditional_escape(f"It is judging {job.sender}'s {job.lane.assignment.slug}. ")
    return replace(notice, detail=what + conditional_escape(after_silence(job, now=now)), site_detail="")
