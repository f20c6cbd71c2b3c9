"""Make a script's change as a dialog does. One 409 has the dialog's warnings and the effects."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from django.db.models import Q
from rest_framework.request import Request

from config.shared.confirmation import CONFIRM, Unconfirmed, mark_of
from config.shared.contests import contests
from config.shared.signing import signed
from contests.admin.shared.consequences import consequences_of, warn_of
from contests.api.base import plain_text
from contests.models import Activity, ContestOptions
from contests.pools.routing import set_time_factors
from contests.problems.time_factors import read_factors
from contests.schedule import store
from contests.schedule.values import Change
from judging.api.base import actor


def change_if_confirmed(request: Request, row: object, change: Callable[[], None], *, confirm: str) -> None:
    """Save a change to the contest of `row`, or raise Unconfirmed and save nothing."""
    # Nothing has read or checked the body of a DELETE.
    sent: Any = {} if request.method == "DELETE" else request.data
    members = {name: value for name, value in sent.items() if name not in {CONFIRM, "reason"}}
    mark = mark_of([request.path, members])
    try:
        with signed(actor(request)):
            contests().change_for_program(request.user, row, change, confirmed=confirm.removesuffix(mark))
    except Unconfirmed as refusal:
        refusal.question = replace(refusal.question, mark=mark)
        raise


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

    def change() -> None:
        locked = store.lock_contest(contest.id)
        plan = store.preview(locked, describe(locked))
        warn_of(plan, [plain_text(one) for one in consequences_of(plan, contest=locked)])
        store.write_plan(locked, plan)
        if factors is not None:
            set_time_factors(contest.id, read_factors(factors))
        if runs is not None:
            for each in Activity.objects.filter(Q(id=contest.id) | Q(practice_for=contest)):
                ContestOptions.objects.update_or_create(activity=each, defaults={"runs": runs})
        if options:
            ContestOptions.objects.update_or_create(activity_id=contest.id, defaults=options)

    change_if_confirmed(request, contest, change, confirm=confirm)
