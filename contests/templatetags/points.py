"""The filter `points`."""

from django import template

from contests.standings.points import format_points

register = template.Library()


@register.filter
def points(value: float | str | None) -> str:
    """Return points in their one format; nothing for none."""
    if value is None or value == "":
        return ""
    return format_points(float(value))
