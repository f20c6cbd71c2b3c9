"""Find the runners that second opinions show to be at fault, and take back what they have confirmed."""

from datetime import datetime, timedelta
from uuid import UUID

from django.db.models import Exists, F, Func, OuterRef, Q, QuerySet, Value

from config.shared.database import Clock, database_now
from contests.models.opinions import Finding, Opinion, VerdictCheck
from contests.problems.basis import unlike_present
from judging.models import Result
from judging.rules.blame import SEVERAL, was_ever_at_fault
from runners.models import Runner

REMEMBERED = timedelta(weeks=1)


def advice_on_ties(results: list[UUID]) -> str:
    if comparable(Result.objects.filter(id__in=results)).exists():
        return "A third runner would tell which is wrong."
    return "The tests or limits have changed since, so no runner can settle it. A rejudge ends the dispute."


def comparable(results: QuerySet[Result]) -> QuerySet[Result]:
    """Leave out the outdated results. After a new time limit, another verdict would be no disagreement."""
    return results.exclude(id__in=unlike_present(results))


def accusations(now: datetime | Clock) -> QuerySet[VerdictCheck]:
    is_unsteady = Q(finding=Finding.UNSTEADY, found_at__gt=now - REMEMBERED, suspects__len=1)
    return VerdictCheck.objects.filter(Q(finding__in=[Finding.TIED, Finding.DECIDED]) | is_unsteady)


def lone_results(runner: UUID, now: datetime) -> set[UUID]:
    """Return the results on which it stands alone, if they show it to be at fault.

    They are compared with the programs that were unsteady or near a limit. On those a sound runner can stand alone too.
    """
    checks = VerdictCheck.objects.filter(found_at__gt=now - REMEMBERED).order_by("found_at")
    lone = checks.filter(finding=Finding.UNSTEADY, suspects=[runner])
    teams = dict(lone.values_list("result", "result__submission__author"))
    if len(set(teams.values())) < SEVERAL:
        return set()

    opinions = Opinion.objects.filter(result=OuterRef("result"))
    was_near = Q(Exists(opinions.filter(is_near_limit=True)), finding=Finding.CONFIRMED)
    took_part = Q(result__runner=runner) | Q(finished__contains=[runner]) | Q(suspects=[runner])
    compared = checks.filter(took_part, Q(finding=Finding.UNSTEADY) | was_near)
    periods = [compared]
    if resumed_at := Runner.objects.filter(id=runner).values_list("resumed_at", flat=True).first():
        # A repaired machine begins anew, but its earlier verdicts are still wrong.
        periods = [compared.filter(found_at__lte=resumed_at), compared.filter(found_at__gt=resumed_at)]

    found: set[UUID] = set()
    for period in periods:
        results = list(period.values_list("result", flat=True))
        if was_ever_at_fault([teams.get(result) for result in results]):
            found |= teams.keys() & results
    return found


def is_distrusted(runner: Runner) -> bool:
    """Return True if it was found at fault since an operator last resumed it."""
    now = database_now()
    against = accusations(now).filter(suspects__contains=[runner.id])
    if runner.resumed_at:
        against = against.filter(found_at__gt=runner.resumed_at)
    findings = set(against.values_list("finding", flat=True))
    if Finding.DECIDED in findings:
        return True
    return Finding.UNSTEADY in findings and against.filter(result__in=lone_results(runner.id, now)).exists()


def take_back_opinions(runner: UUID, *, within: timedelta = REMEMBERED) -> None:
    """Have sound runners check again the verdicts that this one has confirmed or doubted, or that it alone disputes."""
    opinions = Opinion.objects.filter(result=OuterRef("result"))
    of_others = opinions.filter(solution_id=None).exclude(runner_id=runner).exclude(verdict="")
    other_score = Q(score__lt=F("result__score")) | Q(score__gt=F("result__score"))
    dissent = of_others.filter(~Q(verdict=F("result__verdict")) | other_score)
    # The checks that accuse only this runner are the evidence against it, and stay.
    disputes_alone = Q(~Exists(dissent), ~Q(suspects=[runner]), finding__in=[Finding.TIED, Finding.UNSTEADY])
    checks = VerdictCheck.objects.filter(
        Exists(opinions.filter(runner_id=runner)),
        Q(finding__in=[Finding.CONFIRMED, Finding.DOUBTED]) | disputes_alone,
        found_at__gt=database_now() - within,
    )
    checks.exclude(result__runner=runner).exclude(distrusted__contains=[runner]).update(
        finding=Finding.ASKED,
        found_at=Clock(),
        suspects=[],
        finished=[],
        is_open=False,
        distrusted=Func(F("distrusted"), Value(runner), function="array_append", output_field=VerdictCheck._meta.get_field("distrusted")),
    )
