"""The bounds that a problem's configuration gives to metrics. They change no verdict."""

from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.core.exceptions import ValidationError
from django.db.models import FloatField, Func, JSONField, Q, QuerySet, TextField, Value
from django.db.models.functions import Cast, NullIf
from django.db.models.lookups import GreaterThan, LessThan

from judging import json_documents
from judging.models import Lane, Result
from judging.queue.metrics import MOST_METRICS, is_metric_name, is_number

MEMBER = "metricBounds"
WRONG_FORM = f'{MEMBER} takes up to {MOST_METRICS} names, each with min, max or both: {{"length": {{"min": 1, "max": 80}}}}.'


@dataclass(frozen=True, slots=True)
class Bound:
    """One side of a metric's range. The limit itself is within it."""

    name: str
    limit: float
    is_upper: bool

    def breach(self, metrics: dict[str, float]) -> str:
        """Return in words how these metrics are beyond it; empty if they are not."""
        if self.name not in metrics:
            return ""
        # As floats, because the database compares them so.
        excess = float(metrics[self.name]) - float(self.limit)
        if self.is_upper:
            return f"{self.name} above {self.limit}" if excess > 0 else ""
        return f"{self.name} below {self.limit}" if excess < 0 else ""

    def condition(self) -> Q:
        """Return the condition for results that are beyond it."""
        metrics = Cast(NullIf("metrics", Value(""), output_field=TextField()), JSONField())
        # Django's own lookup would take a name such as 95 for a place in a list.
        text = Func(metrics, Value(self.name), function="jsonb_extract_path_text", output_field=TextField())
        compare = GreaterThan if self.is_upper else LessThan
        return Q(compare(Cast(text, FloatField()), float(self.limit)))


def validate_bounds(config: str) -> None:
    """Raise ValidationError if a configuration has bounds that cannot be read."""
    if _read(config) is None:
        raise ValidationError(WRONG_FORM)


def bounds_of(lanes: QuerySet[Lane]) -> dict[UUID, list[Bound]]:
    """Return the bounds of those lanes that have any."""
    configs = lanes.filter(config__contains=MEMBER).values_list("id", "config")
    return {lane: bounds for lane, config in configs if (bounds := _read(config))}


def beyond_bounds(lanes: QuerySet[Lane]) -> Q:
    """Return the condition for a contest's submissions whose counting result is beyond a bound."""
    beyond = Q(id=None)
    for lane, bounds in bounds_of(lanes).items():
        for bound in bounds:
            beyond |= Q(submission__lane=lane) & bound.condition()
    results = Result.objects.filter(beyond, submission__lane__in=lanes)
    return Q(result__in=results.values("id"))


def _read(config: str) -> list[Bound] | None:
    ranges = json_documents.value(config or "{}").get(MEMBER, {})
    if not isinstance(ranges, dict) or len(ranges) > MOST_METRICS:
        return None
    bounds = []
    for name, sides in ranges.items():
        if not is_metric_name(name) or not _is_range(sides):
            return None
        bounds += [Bound(name, limit, is_upper=side == "max") for side, limit in sides.items()]
    return bounds


def _is_range(sides: Any) -> bool:
    if not isinstance(sides, dict) or not all(map(is_number, sides.values())):
        return False
    if sides.keys() == {"min", "max"}:
        return bool(sides["min"] <= sides["max"])
    return sides.keys() in ({"min"}, {"max"})
