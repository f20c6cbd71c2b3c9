"""Keep a copy of the primary's objects. Events and the feed's position are stored together, so a restart misses nothing."""

from collections import defaultdict
from collections.abc import Mapping, Sequence

from config.shared.database import Clock
from contests.features.shadow.errors import CannotFollow
from contests.features.shadow.events import COLLECTIONS, Event
from contests.importing.documents import Record, text_of
from contests.models import Shadow, ShadowObject
from contests.models.shadow import ERASED_TEAMS
from judging.text import many
from judging.transactions import one_transaction

FOLLOWED = ("contest", "problems", "teams", "submissions")
"""The types that change our contest, in the order in which they are applied."""
DEPENDENTS = {"contest": "teams", "state": "contest", "judgement-types": "contest", "groups": "teams", "organizations": "teams"}
SETUP = ("contest", "state", "languages", "problems", "teams")
MAX_WARNINGS = 100


def objects_of(shadow: Shadow, kind: str) -> dict[str, Record]:
    """Return the primary's objects of one type by id, in the order in which they first came."""
    rows = shadow.mirror.filter(type=kind).order_by("id").values_list("external_id", "data")
    return {id_: data for id_, data in rows if data is not None}


def singleton_of(shadow: Shadow, kind: str) -> Record:
    return objects_of(shadow, kind).get("", {})


def store(shadow: Shadow, events: Sequence[Event]) -> None:
    """Store events, and mark what our contest has to follow. Raises CannotFollow."""
    position = next((event.position for event in reversed(events) if event.position), shadow.position)
    by_type = defaultdict(list)
    for event in events:
        by_type[event.type].append(event)
    with one_transaction():
        mine = Shadow.objects.filter(pk=shadow.pk, is_active=True, position=shadow.position)
        if not mine.update(position=position, heard_at=Clock(), error=""):
            raise CannotFollow("Shadowing was stopped, or another process follows the primary now.")
        changed = {kind for kind, some in by_type.items() if _store_type(shadow, kind, some)}
        shadow.mirror.filter(type__in=[DEPENDENTS[kind] for kind in changed & DEPENDENTS.keys()]).update(is_pending=True)
        if changed.intersection(SETUP):
            shadow.mirror.filter(type="submissions", submission=None).update(is_pending=True)
    shadow.position = position


def _store_type(shadow: Shadow, kind: str, events: list[Event]) -> bool:
    """Return True if an object has changed."""
    stored = shadow.mirror.filter(type=kind)
    if not any(event.is_whole for event in events):
        stored = stored.filter(external_id__in={key for event in events for key in event.objects})
    before = dict(stored.values_list("external_id", "data"))
    after = dict(before)
    for event in events:
        after = dict.fromkeys(after) if event.is_whole else after
        after |= event.objects
    if kind in ("teams", "submissions"):
        after |= dict.fromkeys(_of_erased_teams(shadow, kind, after))
    if kind == "contest":
        _require_same_contest(shadow, before.get("") or {}, after.get("") or {})
    warnings = {key: event.warning for event in events for key in event.objects}
    rows = [
        ShadowObject(shadow=shadow, type=kind, external_id=key, data=data, is_pending=kind in FOLLOWED, warning=warnings.get(key, ""))
        for key, data in after.items()
        if data != before.get(key)
    ]
    unique = ["shadow", "type", "external_id"]
    ShadowObject.objects.bulk_create(rows, 1000, update_conflicts=True, unique_fields=unique, update_fields=["data", "is_pending"])
    return bool(rows)


def _of_erased_teams(shadow: Shadow, kind: str, objects: Mapping[str, Record | None]) -> list[str]:
    """Return the ids of those teams, or of those submissions, that must not come back."""
    erased = set(shadow.mirror.filter(type=ERASED_TEAMS).values_list("external_id", flat=True))
    if kind == "teams":
        return [key for key in objects if key in erased]
    return [key for key, data in objects.items() if data and text_of(data, "team_id") in erased]


def _require_same_contest(shadow: Shadow, before: Record, after: Record) -> None:
    old, new = text_of(before, "id"), text_of(after, "id")
    if old and new and old != new and shadow.mirror.exclude(submission=None).exists():
        raise CannotFollow(f"This contest shadows {old!r}, but the feed is of {new!r}. Make a new contest for that one.")


def left_out(shadow: Shadow) -> str:
    """Return a sentence on the submissions that we do not take although nothing is wrong with them; nothing if there are none."""
    count = shadow.mirror.filter(type="submissions", data__isnull=False, submission=None, is_pending=False, warning="").count()
    return f"Left out: {many(count, 'submission')} from the jury, from hidden teams or outside the contest's time." if count else ""


def warnings_of(shadow: Shadow) -> list[str]:
    """Return a line for each cause of failure, with the first objects that it concerns. Submissions come last, as consequences."""
    failed = defaultdict(list)
    rows = shadow.mirror.filter(data__isnull=False).exclude(warning="").order_by("type", "id")
    for kind, key, warning in rows.values_list("type", "external_id", "warning"):
        failed[kind, warning].append(key)
    lines = []
    for (kind, warning), ids in sorted(failed.items(), key=lambda item: item[0][0] == "submissions"):
        more = f" and {len(ids) - 5} more" if len(ids) > 5 else ""
        lines.append(f"{kind.capitalize()} {', '.join(ids[:5])}{more}: {warning}" if kind in COLLECTIONS else warning)
    return lines if len(lines) <= MAX_WARNINGS else [*lines[:MAX_WARNINGS], f"There are {len(lines) - MAX_WARNINGS} more."]
