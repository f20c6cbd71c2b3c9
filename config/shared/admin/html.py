"""Small pieces of HTML that pages share, also as template tags (`load marks`). Everything handed in is escaped."""

from collections.abc import Iterable
from datetime import UTC, datetime
from uuid import UUID

from django.contrib import admin
from django.db.models import Model
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.safestring import SafeString, mark_safe

NOTHING = mark_safe('<span class="az-faint">&ndash;</span>')


def part(name: str, **facts: object) -> SafeString:
    """Render a template below operators/, or any by its whole name. All markup that is longer than one tag is kept in templates."""
    template = name if name.endswith(".html") else f"operators/{name}.html"
    return SafeString(render_to_string(template, facts).strip())


def named(title: object, *beside: object, below: object = "") -> SafeString:
    """The cell that names a row of a list."""
    return part("shared/name_cell", title=title, beside=beside, below=below)


def badge(text: object, tone: str = "off") -> SafeString:
    """A word in a coloured box; the word alone says everything, the colour only helps."""
    return format_html('<span class="az-badge az-{}">{}</span>', tone, text)


def moment(at: datetime | None) -> SafeString:
    """Return a time in the reader's zone, which is named beside it; the day only if it is not today."""
    return _written(at, "%H:%M:%S")


def minute(at: datetime | None) -> SafeString:
    """Return a time as `moment` does, without its seconds, which still show when the pointer rests on it."""
    return _written(at, "%H:%M")


def _written(at: datetime | None, form: str) -> SafeString:
    if at is None:
        return NOTHING
    here, today = timezone.localtime(at), timezone.localtime()
    day = "" if here.date() == today.date() else here.strftime("%-d %b " if here.year == today.year else "%-d %b %Y ")
    zone = f"{here:%Z}" if f"{here:%Z}".isalpha() else f"UTC{here:%Z}"
    utc, title = at.astimezone(UTC).isoformat().replace("+00:00", "Z"), f"{here:%Y-%m-%d %H:%M:%S}, {zone_name()}"
    return part("shared/time", utc=utc, title=title, text=f"{day}{here:{form}}", zone=zone)


def zone_name() -> str:
    """Return what people call the reader's time zone: Oslo time."""
    name = timezone.get_current_timezone_name()
    return name if name == "UTC" else f"{name.rpartition('/')[2].replace('_', ' ')} time"


def spoken(seconds: float) -> str:
    """A length of time in the two units that matter: 45 s, 3 min 20 s, 5 h 10 min, 3 d 4 h."""
    whole = max(0, int(seconds))
    for size, unit, rest, small in ((86_400, "d", 3600, "h"), (3600, "h", 60, "min"), (60, "min", 1, "s")):
        if whole >= size:
            more = whole % size // rest
            return f"{whole // size} {unit} {more} {small}" if more else f"{whole // size} {unit}"
    return f"{whole} s"


def span(start: datetime | None, end: datetime | None) -> str:
    """Return how long it was between two moments, or nothing when one is missing."""
    return spoken((end - start).total_seconds()) if start and end else ""


def countdown(until: datetime | None, now: datetime) -> SafeString:
    """Return what is left of a lease, counted down by the page: by length, so that a wrong local clock does not matter."""
    if until is None:
        return NOTHING
    left = int((until - now).total_seconds())
    if left <= 0:
        when = f"{spoken(-left)} ago" if left else "just now"
        return format_html('<span class="az-left az-over" data-left="{}">expired {}</span>', left, when)
    return format_html('<span class="az-left" data-left="{}">{}</span>', left, spoken(left))


def code(text: object) -> SafeString:
    """An id or another word that is compared rather than read."""
    return format_html('<code class="az-code">{}</code>', text)


def short(id_: UUID | str) -> SafeString:
    """An id by its last group, whole on hover and to be copied."""
    return format_html('<code class="az-code" title="{}">…{}</code>', id_, str(id_)[-12:])


def page_of(row: Model) -> str:
    return reverse(f"admin:{row._meta.app_label}_{row._meta.model_name}_change", args=[row.pk])


def link(row: Model | None, text: object = None) -> SafeString:
    """A row's name that leads to its page, if an installed app has one for it."""
    if row is None:
        return NOTHING
    name = row if text is None else text
    if not admin.site.is_registered(row._meta.model):
        return format_html("{}", name)
    return format_html('<a class="az-link" href="{}">{}</a>', page_of(row), name)


def copyable(text: str, name: str) -> SafeString:
    """Return a command with a button that copies it. `name` tells a screen reader what is copied."""
    return part("shared/copyable", text=text, what=name)


def ask(text: str, address: str, style: str = "button", label: str = "") -> SafeString:
    """Return a link that opens an action's dialog. `label` is what a screen reader says, where the text alone is not enough.

    It says how HTMX swaps and waits, or it would do as the panel around it, which replaces itself every few seconds.
    """
    return part("shared/ask", text=text, address=address, style=style, label=label)


def pools(names: Iterable[str], *, note: str = "", external: bool = False) -> SafeString:
    return part("runners/pools", names=names, note=note, external=external)


def fingerprint(hexadecimal: str) -> SafeString:
    """A fingerprint in groups of four, to be read aloud and compared."""
    return part("runners/fingerprint", groups=[hexadecimal[place : place + 4] for place in range(0, len(hexadecimal), 4)])


def need(problem_type: str, *, external: bool, names: Iterable[str]) -> SafeString:
    """Return what work asks of a runner: its type and flag, and its pools."""
    return format_html("{} {}", code(problem_type), pools(sorted(names), external=external))
