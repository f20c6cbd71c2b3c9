"""The one state of a runner or a fleet, as its row shows it."""

import re
from collections.abc import Iterable
from typing import Any, NamedTuple

from judging.capacity.queries import RunnerGroup, answers, has_gone, has_stopped_asking
from judging.capacity.why_waiting import language_title
from judging.text import listed, many, roughly
from runners.models import RunnerState

ABSENT = ("away", "paused", "unwell")
STATUSES = ("busy", "idle", *ABSENT)


class State(NamedTuple):
    """A badge's words and colour, and the line below it."""

    words: str
    tone: str
    detail: str = ""


def state_of(runner: Any) -> State:
    """Return the state of a runner that was read `with_contact`."""
    if runner.state == RunnerState.PENDING:
        detail = "" if answers(runner) else "It has stopped asking."
        return State("waiting for approval", "warn", detail)
    if runner.state == RunnerState.REVOKED:
        return State("revoked", "off")
    if runner.paused_at is not None:
        words = "paused, still judging" if still_judges(runner) else "paused"
        return State(words, "warn", runner.paused_reason)
    if runner.is_fleet:
        return _of_fleet(runner)
    if not answers(runner):
        return _of_silent(runner)
    return _of_answering(runner)


def still_judges(runner: Any) -> bool:
    return runner.granted is not None and answers(runner)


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
        return State("away", "off", "It has never called.")
    return State(f"away {roughly((runner.now - runner.last_seen_at).total_seconds())}", "bad")


def _of_answering(runner: Any) -> State:
    if runner.why_unwell:
        return State("unwell", "bad", runner.why_unwell)
    detail = ""
    if runner.broken_languages:
        detail = f"Cannot judge {listed(map(language_title, runner.broken_languages))}."
    if runner.granted is None and not runner.open_pools:
        return State("pool paused", "warn", f"It gets no jobs until you resume {listed(sorted(runner.pools))}.")
    if runner.granted is None:
        return State("idle", "good", detail)
    return State("busy", "busy", detail)


def status_of(runner: Any) -> str:
    """Return one of STATUSES for an approved runner.

    A working fleet is idle, as its members hold the jobs.
    """
    if runner.state != RunnerState.APPROVED:
        return runner.state
    if runner.paused_at is not None:
        return "paused"
    if not answers(runner) and not runner.can_start(runner.now):
        return "away"
    if runner.why_unwell:
        return "unwell"
    return "idle" if runner.granted is None else "busy"


def present(groups: Iterable[RunnerGroup]) -> list[RunnerGroup]:
    """Leave out the runners that were replaced, and the pending keys that no longer call."""
    return [group for group in groups if not has_gone(group.sample) and not has_stopped_asking(group.sample)]


def working(groups: Iterable[RunnerGroup]) -> list[RunnerGroup]:
    """Return the runners that take jobs. These include a fleet's members, but not the fleet."""
    machines = [group for group in groups if not group.sample.is_fleet]
    return [group for group in machines if status_of(group.sample) in {"busy", "idle"}]


def helpers_in(fallback: str, groups: Iterable[RunnerGroup]) -> list[RunnerGroup]:
    """Return a fallback's runners and fleets that may help, whether they answer or not."""
    members = [group for group in groups if fallback in group.open_pools and group.sample.state == RunnerState.APPROVED]
    return [group for group in members if group.sample.paused_at is None and not group.sample.lacks_sandbox]


def ready_helpers(fallback: str, groups: Iterable[RunnerGroup]) -> list[RunnerGroup]:
    """Return a fallback's runners that take jobs now, and its fleets that will start a member."""
    return [group for group in helpers_in(fallback, groups) if status_of(group.sample) in {"busy", "idle"}]


def by_name(groups: Iterable[RunnerGroup]) -> dict[str, Any]:
    """Return each runner's id with its group's sample.

    They are sorted by name, with hall-2 before hall-10.
    """
    runners = []
    for group in groups:
        for key, name in zip(group.ids, group.names, strict=True):
            padded = re.sub(r"\d+", lambda number: number[0].zfill(10), name.lower())
            runners.append((padded, key, group.sample))
    return {key: sample for _, key, sample in sorted(runners)}
