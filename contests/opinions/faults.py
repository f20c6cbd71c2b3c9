"""Find the runners that second opinions show to be at fault, and take back what they have confirmed."""

from datetime import datetime, timedelta
from uuid import UUID

from django.db.models import Count, Exists, F, Func, OuterRef, Q, QuerySet, Value

from config.shared.database import Clock, database_now
from contests.models.opinions import Finding, Opinion, VerdictCheck
from judging.rules.blame import SEVERAL, is_at_fault
from runners.models import Runner

REMEMBERED = timedelta(weeks=1)


def accusations(now: datetime) -> QuerySet[VerdictCheck]:
    is_unsteady = Q(finding=Finding.UNSTEADY, found_at__gt=now - REMEMBERED, suspects__len=1)
    return VerdictCheck.objects.filter(Q(finding__in=[Finding.TIED, Finding.DECIDED]) | is_unsteady)


def often_stands_alone(runner: UUID, now: datetime) -> bool:
    """Apply the rule to the programs that were unsteady or near a limit. On those a sound runner can stand alone too."""
    checks = VerdictCheck.objects.filter(found_at__gt=now - REMEMBERED)
    lone = checks.filter(finding=Finding.UNSTEADY, suspects=[runner])
    alone = lone.aggregate(count=Count("result__submission", distinct=True))["count"]
    if alone < SEVERAL:
        return False
    opinions = Opinion.objects.filter(result=OuterRef("result"))
    was_near = Q(Exists(opinions.filter(is_near_limit=True)), finding=Finding.CONFIRMED)
    took_part = Q(result__runner=runner) | Q(finished__contains=[runner])
    return is_at_fault(alone=alone, of=checks.filter(took_part, Q(finding=Finding.UNSTEADY) | was_near).count())


def is_distrusted(runner: Runner) -> bool:
    """Return True if it was found at fault since an operator last resumed it."""
    now = database_now()
    against = accusations(now).filter(suspects__contains=[runner.id])
    if runner.resumed_at:
        against = against.filter(found_at__gt=runner.resumed_at)
    findings = set(against.values_list("finding", flat=True))
    return Finding.DECIDED in findings or (Finding.UNSTEADY in findings and often_stands_alone(runner.id, now))


def take_back_opinions(runner: UUID, *, within: timedelta = REMEMBERED) -> None:
    """Have sound runners check again the verdicts that this one has confirmed or doubted."""
    checks = VerdictCheck.objects.filter(
        Exists(Opinion.objects.filter(result=OuterRef("result"), runner_id=runner)),
        finding__in=[Finding.CONFIRMED, Finding.DOUBTED],
        found_at__gt=database_now() - within,
    )
    checks.exclude(result__runner=runner).exclude(distrusted__contains=[runner]).update(
        finding=Finding.ASKED,
        found_at=Clock(),
        finished=[],
        distrusted=Func(F("distrusted"), Value(runner), function="array_append", output_field=VerdictCheck._meta.get_field("distrusted")),
    )
