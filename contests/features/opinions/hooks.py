"""Show second opinions to the jury: on the pages of a submission and a runner, and before publishing."""

from collections import Counter, defaultdict
from collections.abc import Iterator
from typing import Any
from uuid import UUID

from django.conf import settings
from django.db.models import Count
from django.http import HttpRequest
from django.template import Context
from django.urls import reverse

from config.shared.registry import PANELS, Panel
from contests.admin.shared.page import sight_of
from contests.features.opinions.alerts import alerts_of_opinions, names_of
from contests.features.opinions.checking import Case
from contests.features.opinions.faults import advice_on_ties
from contests.models import Activity, Assignment, SubmissionKind
from contests.models.opinions import DISAGREEMENTS, Finding, VerdictCheck
from contests.registry import BEFORE_PUBLISHING
from contests.standings.points import format_points
from judging.admin.dashboard import address_of
from judging.capacity import Survey
from judging.text import listed, many
from runners.models import Runner, RunnerState, pools_of


def _opinions(page: Context) -> dict[str, Any]:
    """Return the check of the verdict that counts, with what each runner made of the program."""
    counts = page["sent"].kind == SubmissionKind.COUNTING
    return _check_of(page["sent"].result_id, page, counts=counts)


def _opinions_of_job(page: Context) -> dict[str, Any]:
    result = getattr(page["job"], "result", None)
    return _check_of(result.id, page) if result else {}


def _confirmed(page: Context) -> dict[str, Any]:
    """Count the verdicts that were confirmed in the period of the charts. By pool, that would read every one."""
    confirmed = VerdictCheck.objects.filter(finding=Finding.CONFIRMED, found_at__gt=page["since"])
    return {} if page["pool"] else {"confirmed": confirmed.count()}


def _check_of(result: UUID | None, page: Context, *, counts: bool = False) -> dict[str, Any]:
    if result is None:
        return {}
    checks = VerdictCheck.objects.select_related("result").exclude(finding=Finding.ASKED)
    check = checks.filter(result=result).first()
    if check is None:
        return {}

    if not sight_of(page["request"]).sees_the_site:
        return {"is_disputed": counts and check.result.runner_id in check.suspects}

    evidence = Case(check.result).evidence
    first = evidence.first.runner_id
    names = names_of(run.runner_id for run in evidence.runs)
    runs: Counter[tuple[str, str, str]] = Counter()
    for run in evidence.runs:
        points = "" if run.score is None else format_points(run.score)
        runs[names[run.runner_id], run.verdict, points] += 1

    buttons = []
    present = Runner.objects.in_bulk(check.suspects)
    for runner in check.suspects:
        if runner in present:
            address = reverse("admin:runners_runner_rejudge_work", args=[runner])
            buttons.append((names[runner], address))
        elif runner == first:
            address = reverse("admin:judging_job_rejudge_work", args=[check.result.job_id])
            buttons.append((names[runner], address))
    return {
        "finding": check.finding,
        "found_at": check.found_at,
        "confirmed_by": listed(names[one] for one in evidence.runs_for if one != first),
        "suspects": listed(sorted(names[runner] for runner in check.suspects)),
        "is_upheld": first not in check.suspects,
        "is_near_limit": evidence.is_near_limit,
        "counts": counts,
        "advice": advice_on_ties([result]) if check.finding == Finding.TIED else "",
        "runs": [(*outcome, count) for outcome, count in runs.items()],
        "buttons": buttons,
    }


def _alert_of_runner(page: Context) -> dict[str, Any]:
    alerts = {alert.subject: alert for alert in alerts_of_opinions.find(Survey())}
    alert = alerts.get(page["runner"].id)
    return {"alert": alert, "address": address_of(alert)} if alert else {}


PANELS.add(Panel("operators/submission", "opinions/panel.html", _opinions))
PANELS.add(Panel("operators/job history", "opinions/job.html", _opinions_of_job))
PANELS.add(Panel("operators/health totals", "opinions/confirmed.html", _confirmed))
PANELS.add(Panel("operators/runner", "opinions/runner.html", _alert_of_runner))


@BEFORE_PUBLISHING.add
def _what_was_checked(request: HttpRequest, contest: Activity) -> Iterator[str]:
    judged = contest.submissions.counting().exclude(result=None).order_by("number")
    numbers = dict(judged.values_list("result", "number"))
    checks = VerdictCheck.objects.filter(result__submission__lane__assignment__round__activity=contest)
    rows = checks.order_by("found_at").values_list("result", "result__runner", "finding", "suspects")
    found: dict[str, list[str]] = defaultdict(list)
    for result, first, finding, suspects in rows:
        is_upheld = finding == Finding.DECIDED and first not in suspects
        if result in numbers and not is_upheld:
            found[finding].append(f"s{numbers[result]}")

    confirmed = len(found[Finding.CONFIRMED])
    if not confirmed and not settings.SECOND_OPINIONS:
        yield "No verdict was confirmed: second opinions are switched off."
    elif not confirmed and sight_of(request).sees_the_site and _runners_of(contest) < 2:
        yield "No verdict could be confirmed: that takes a second runner."
    else:
        yield f"Confirmed by a second runner: {confirmed} of {many(len(numbers), 'verdict')}."
    disputed = [name for finding in DISAGREEMENTS for name in found[finding]]
    if disputed:
        yield f"Runners disagree about {listed(disputed, most=20)}."
    if found[Finding.UNSTEADY]:
        yield f"Unsteady, so another run may give another verdict: {listed(found[Finding.UNSTEADY])}."


def _runners_of(contest: Activity) -> int:
    of_problems = Assignment.objects.filter(round__activity=contest).values_list("lane__pools", flat=True)
    pools = {pool for some in of_problems for pool in some}
    approved = Runner.objects.filter(state=RunnerState.APPROVED, max_members=None, external=False)
    counts = approved.order_by().values_list("tags").annotate(Count("id"))
    return sum(count for tags, count in counts if not pools.isdisjoint(pools_of(tags)))
