"""The one state of a runner or a fleet, as its row shows it."""

from datetime import timedelta
from typing import Any, NamedTuple

from judging.health.queries import answers
from judging.health.why_waiting import language_title
from judging.text import listed, many
from runners.models import RunnerState


class State(NamedTuple):
    """`tone` is the badge's colour. `detail` is a line below it."""

    words: str
    tone: str
    detail: str = ""


def state_of(runner: Any) -> State:
    """Return the first that holds of a runner that was read `with_contact`."""
    if runner.state == RunnerState.PENDING:
        detail = "" if answers(runner) else "It has stopped asking."
        return State("waiting for approval", "warn", detail)
    if runner.state == RunnerState.REVOKED:
        return State("revoked", "off")
    if runner.paused_at is not None:
        return State("paused", "warn", runner.paused_reason)
    if runner.is_fleet:
        return _of_fleet(runner)
    if not answers(runner):
        return _of_silent(runner)
    return _of_answering(runner)


def _of_fleet(fleet: Any) -> State:
    if answers(fleet):
        return State(many(fleet.members_answering, "member"), "good")
    if fleet.member_due_at is None:
        return State("at zero", "off")
    if fleet.can_start(fleet.now):
        return State("starting", "busy")
    return State("no member starts", "bad")


def _of_silent(runner: Any) -> State:
    if runner.last_seen_at is None:
        return State("never seen", "off")
    return State(f"silent for {_roughly(runner.now - runner.last_seen_at)}", "bad")


def _of_answering(runner: Any) -> State:
    if runner.fault:
        return State("unwell", "bad", runner.fault)
    detail = ""
    if runner.broken_languages:
        detail = f"Cannot judge {listed(map(language_title, runner.broken_languages))}."
    if runner.granted is None:
        return State("idle", "good", detail)
    return State("judging", "busy", detail)


def _roughly(length: timedelta) -> str:
    seconds = int(length.total_seconds())
    for size, unit in ((86_400, "d"), (3600, "h"), (60, "min")):
        if seconds >= size:
            return f"{seconds // size} {unit}"
    return f"{seconds} s"
