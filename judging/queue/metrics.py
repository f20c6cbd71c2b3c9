"""Validate the named numbers that a result can carry. This module is pure."""

import json
import math

from judging import json_documents

MOST_METRICS = 32
NAME_LENGTH = 64
MOST_CHARACTERS = 64 * 1024


def reported_metrics(written: str | None) -> tuple[str, str]:
    """Return a report's `metrics` as they are stored, and the reason if they are dropped instead.

    Bad metrics never fail a report, because another maker's runner may send anything under this
    name.
    """
    if written is None:
        return "", ""
    try:
        return _compact(written), ""
    except ValueError as fault:
        return "", f"The metrics were not kept: {fault}."


def is_number(value: object) -> bool:
    """Return True for a finite number from `json_documents.value`."""
    return isinstance(value, int | float) and not isinstance(value, bool) and math.isfinite(value)


def is_metric_name(name: str) -> bool:
    return 0 < len(name) <= NAME_LENGTH and name.isprintable()


def _compact(written: str) -> str:
    metrics = json_documents.value(written) if len(written) <= MOST_CHARACTERS else None
    if not isinstance(metrics, dict) or len(metrics) > MOST_METRICS:
        raise ValueError(f"they must be an object with at most {MOST_METRICS} numbers")
    for name, value in metrics.items():
        if not is_metric_name(name):
            raise ValueError(f"a name must have 1 to {NAME_LENGTH} printable characters")
        if not is_number(value):
            raise ValueError(f"{name} is not a finite number")
    return json.dumps(metrics, ensure_ascii=False, separators=(",", ":")) if metrics else ""
