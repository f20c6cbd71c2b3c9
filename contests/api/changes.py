"""Make a script's change as a dialog does. One 409 has the dialog's warnings and the effects."""

from collections.abc import Callable

from django.db.models import Q
from rest_framework.request import Request

from config.shared.contests import contests
from config.shared.errors import Unconfirmed
from config.shared.signing import signed
from contests.admin.shared.consequences import consequences_of, topics_of
from contests.api.base import plain_text
from contests.changes.path import current_attempt
from contests.models import Activity, ContestOptions
from contests.pools.routing import set_time_factors
from contests.problems.time_factors import read_factors
from contests.schedule import store
from contests.schedule.values import Change
from judging.api.base import actor


def change_if_confirmed(
    request: Request,
    row: object,
    change: Callable[[], Unconfirmed | None],
    *,
    confirm: str,
) -> None:
    """Save a change to the contest of `row`, or raise Unconfirmed and save nothing.

    `change` writes in any case, and returns the question that its dialog would ask, if any.
    """
    own_mark, _, effects_mark = confirm.rpartition(".")
    question = None

    def attempt() -> None:
        nonlocal question
        question = change()
        current_attempt().must_ask = question is not None and question.mark != own_mark

    try:
        with signed(actor(request)):
            contests().change_for_program(request.user, row, attempt, confirmed=effects_mark)
    except Unconfirmed as effects:
        if question is None:
            raise
        sentences = [*question.consequences, *effects.consequences]
        raise Unconfirmed(sentences, mark=f"{question.mark}.{effects.mark}") from None


def change_times(
    request: Request,
    contest: Activity,
    describe: Callable[[Activity], Change],
    *,
    confirm: str,
    factors: str | None = None,
    runs: bool | None = None,
    options: dict[str, object] | None = None,
) -> None:
    """`describe` gets the contest as it is under the lock."""

    def change() -> Unconfirmed | None:
        locked = store.lock_contest(contest.id)
        plan = store.preview(locked, describe(locked))
        sentences = [plain_text(one) for one in consequences_of(plan, contest=locked)]
        store.write_plan(locked, plan)
        if factors is not None:
            set_time_factors(contest.id, read_factors(factors))
        if runs is not None:
            for each in Activity.objects.filter(Q(id=contest.id) | Q(practice_for=contest)):
                ContestOptions.objects.update_or_create(activity=each, defaults={"runs": runs})
        if options:
            ContestOptions.objects.update_or_create(activity_id=contest.id, defaults=options)
        current_attempt().said |= topics_of(plan)
        return Unconfirmed(sentences, mark=plan.mark) if plan.warnings else None

    change_if_confirmed(request, contest, change, confirm=confirm)
