"""A problem's settings in one contest: its time limit, points, tries and balloon."""

import json
from collections.abc import Mapping
from typing import Any

from contests.models import Assignment
from contests.pools.routing import configure
from contests.standings.points import SCALED, asks_to_scale
from judging.json_documents import read_object
from judging.notify.announce import announce
from judging.notify.events import Everyone
from judging.transactions import one_transaction
from runners.agent.packages.fact_records import Limits


def time_limit(task: Assignment) -> float | None:
    """Return the time limit in seconds that the contest lays over the package's own; None if it does not."""
    time_ms = Limits().under(read_object(task.lane.config)).time_ms
    return time_ms / 1000 if time_ms else None


def with_time_limit(stored: str, seconds: float | None) -> str:
    """Return a configuration with this time limit, or without any."""
    config = dict(read_object(stored))
    old = config.pop("limits", None)
    limits = dict(old) if isinstance(old, dict) else {}
    limits.pop("timeMs", None)
    if seconds:
        limits["timeMs"] = round(seconds * 1000)
    if limits:
        config["limits"] = limits
    return json.dumps(config, separators=(",", ":")) if config else ""


def set_time_limit(task: Assignment, seconds: float | None) -> None:
    """Lay a time limit over the package's own, in this contest alone."""
    task.lane.config = with_time_limit(task.lane.config, seconds)
    configure(task, config=task.lane.config)
    # Submissions may have waited for a limit.
    announce(Everyone())


def adjust(task: Assignment, said: Mapping[str, Any]) -> None:
    """Change the letter, the balloon, the points, the number of tries and the time limit of a problem."""
    with one_transaction():
        Assignment.objects.filter(id=task.id).update(
            slug=said["letter"], color=said["color"].upper(), points=said["points"], submission_limit=said["tries"]
        )
        # Writing the limit locks the lane, which a submission may need.
        if (float(said["seconds"]) if said["seconds"] else None) != time_limit(task):
            set_time_limit(task, said["seconds"])
        if "is_scaled" in said:
            set_scaling(task, is_scaled=said["is_scaled"])


def set_scaling(task: Assignment, *, is_scaled: bool) -> None:
    config = read_object(task.lane.config)
    if is_scaled != asks_to_scale(config):
        configure(task, config=json.dumps(config | {SCALED: is_scaled}, separators=(",", ":")))
