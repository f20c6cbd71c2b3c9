"""Times that name their day where the hour alone would mislead, and contest time."""

from datetime import datetime

from django import template
from django.utils.formats import date_format
from django.utils.html import format_html
from django.utils.safestring import SafeString, mark_safe
from django.utils.timezone import localtime
from django.utils.translation import gettext

from contests.models.options import is_class
from contests.site.parts import extension_in_words
from contests.site.viewer import Viewer
from contests.standings.compute import MINUTE, Rules, Scoring

register = template.Library()


@register.filter(expects_localtime=True)
def time_beside(at: datetime, other: datetime | None) -> str:
    """Return the time of day, with the date if the other moment is on another day."""
    is_same_day = other is not None and other.astimezone(at.tzinfo).date() == at.date()
    return date_format(at, "H:i" if is_same_day else "D j M, H:i")


@register.simple_tag
def time_element(at: datetime, *, soft: object = False, exact: object = False) -> SafeString:
    """Return a moment as HTML, with seconds if it is `exact`. Django's filter `date` would cost a list of times a tenth of its page."""
    local = localtime(at)
    shown = local.strftime("%H:%M:%S" if exact else "%H:%M")
    style = ' class="soft"' if soft else ""
    seconds = " data-seconds" if exact else ""
    moment = local.isoformat()
    return mark_safe(f'<time{style} datetime="{moment}" data-time="{moment}"{seconds}>{shown}</time>')


@register.filter
def contest_minute(at: datetime, viewer: Viewer) -> int | None:
    """Return the minute as the ranking counts it; None outside the contest, where time does not count, with windows, and in a class."""
    start, times = viewer.window.start, viewer.timetable
    is_timed = viewer.contest.scoring in (Scoring.ICPC, Scoring.POINTS_AND_TIME) and not any(part.length for part in times.parts)
    if not is_timed or start is None or at < start or viewer.window.has_ended(at):
        return None
    if is_class(viewer.contest):
        return None
    removed = tuple((stop.starts_at - start, stop.ends_at - start) for stop in viewer.interruptions)
    return Rules(duration=None, removed=removed).played(at - start) // MINUTE


@register.simple_tag
def minute_element(at: datetime, viewer: Viewer) -> str:
    """Return the minute of the contest as HTML; nothing where it has none."""
    minute = contest_minute(at, viewer)
    if minute is None:
        return ""
    return format_html("<small>{}</small>", gettext("minute %(minute)s") % {"minute": minute})


@register.filter
def extra_time(minutes: int) -> str:
    """Return a team's extra time in few words, for operators."""
    return extension_in_words(minutes) or f"{minutes} min"
