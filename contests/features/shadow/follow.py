"""Follow a primary: store its events first, then let our contest catch up with the stored copy."""

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass

from django.db import IntegrityError

from contests.features.shadow.errors import CannotFollow, Disconnected
from contests.features.shadow.events import BAD_LINE, COLLECTIONS, Event
from contests.features.shadow.live import LivePrimary, PositionRefused
from contests.features.shadow.mirror import FOLLOWED, singleton_of, store
from contests.features.shadow.setup import check_problem, follow_contest, problems_of
from contests.features.shadow.submissions import SubmissionFollower
from contests.features.shadow.teams import TeamFollower
from contests.importing.documents import Record
from contests.models import Activity, Shadow, ShadowObject
from judging.errors import Refusal, StorageBusy, StorageUnavailable
from judging.text import cut, storable
from judging.transactions import one_read, one_transaction

RECONNECT_SECONDS = 2
REFRESH_SECONDS = 20
"""How often the primary's scoreboard is fetched, and what failed is tried again."""

FilesOf = Callable[[Record], bytes]


def begin(contest: Activity, source: str, languages: Mapping[str, str]) -> Shadow:
    """Make a contest a shadow, or go on with it. Raises CannotFollow."""
    with one_transaction():
        Activity.objects.select_for_update().get(id=contest.id)
        shadow, _ = Shadow.objects.select_for_update().get_or_create(activity=contest, defaults={"is_active": False})
        own = contest.submissions.counting()
        if not shadow.is_active and own.exclude(id__in=shadow.mirror.exclude(submission=None).values("submission")).exists():
            raise CannotFollow(f"{contest.title} has submissions of its own. Make a new contest for the shadow.")
        shadow.position = shadow.position if shadow.source == source else {}
        shadow.source, shadow.is_active, shadow.languages = source, True, {**shadow.languages, **languages}
        shadow.save()
        shadow.mirror.filter(type__in=FOLLOWED if languages else ["contest", "problems"]).update(is_pending=True)
    return shadow


def replay(shadow: Shadow, events: list[Event], files_of: FilesOf) -> None:
    """Follow a whole recorded feed. It replaces what the primary has told before."""
    store(shadow, [*(Event(kind, {}, is_whole=True) for kind in (*COLLECTIONS, BAD_LINE, "scoreboard")), *events])
    _retry(shadow)
    catch_up(shadow, files_of)


def catch_up(shadow: Shadow, files_of: FilesOf) -> None:
    """Apply every pending object. One that fails gets a warning and holds no other back."""
    for kind in FOLLOWED:
        if rows := list(shadow.mirror.filter(type=kind, is_pending=True).select_related("submission").order_by("id")):
            apply = _follower(shadow, kind, files_of)
            for row in rows:
                shadow.mirror.filter(id=row.id).update(is_pending=False, warning=_warning_of(apply, row))


def _follower(shadow: Shadow, kind: str, files_of: FilesOf) -> Callable[[ShadowObject], None]:
    if kind == "contest":
        return lambda row: follow_contest(shadow, row.data or {})
    if kind == "problems":
        tasks = problems_of(shadow)
        return lambda row: check_problem(tasks, row.data) if row.data else None
    return TeamFollower(shadow).follow if kind == "teams" else SubmissionFollower(shadow, files_of).follow


def _warning_of(apply: Callable[[ShadowObject], None], row: ShadowObject) -> str:
    try:
        apply(row)
    except Refusal as refusal:
        return cut(storable(refusal.detail), 500)
    except IntegrityError as error:
        return f"It conflicts with other data of this contest: {str(error).splitlines()[0]:.300}"
    return ""


def _retry(shadow: Shadow) -> None:
    shadow.mirror.filter(type__in=FOLLOWED).exclude(warning="").update(is_pending=True)


@dataclass
class LiveFollower:
    """Reads a live feed until the primary's last update; with `once`, only what the primary has now."""

    shadow: Shadow
    primary: LivePrimary
    report: Callable[[str], object]
    once: bool = False
    refresh_at: float = 0

    def run(self) -> None:
        """Connect again after each failure of the primary or of our database. Raises CannotFollow."""
        while True:
            try:
                with one_read():
                    if self._connect():
                        return
            except (StorageBusy, StorageUnavailable) as refusal:
                self.report(refusal.detail)
            time.sleep(RECONNECT_SECONDS)

    def _connect(self) -> bool:
        """Return True when nothing more will come."""
        stored = Shadow.objects.filter(pk=self.shadow.pk, is_active=True)
        if (shadow := stored.first()) is None:
            raise CannotFollow("Shadowing was stopped.")
        self.shadow = shadow
        try:
            self._read()
        except PositionRefused:
            self.report("The primary cannot go on where we stopped. Reading its feed from the start.")
            stored.update(position={})
            return self._connect()
        except (Disconnected, CannotFollow) as error:
            is_new = stored.exclude(error=str(error)).update(error=str(error))
            if self.once or isinstance(error, CannotFollow):
                raise CannotFollow(str(error)) from error
            if is_new:
                self.report(f"{error} Trying again.")
            return False
        return self.once or self._is_over()

    def _read(self) -> None:
        if not self.shadow.position and self.shadow.mirror.exists():
            # A feed from its start need not say what was deleted meanwhile.
            present = self.primary.documents("contest", "teams", "submissions", "judgements", "awards")
            store(self.shadow, [Event(BAD_LINE, {}, is_whole=True), *present])
        for place, events in enumerate(self.primary.batches(self.shadow.position, once=self.once)):
            store(self.shadow, events)
            if self.shadow.error and not place:
                self.report("Connected again.")
            catch_up(self.shadow, self.primary.files_of)
            # Some primaries never close their feed. An empty line shows that they are idle, unless they have not begun yet.
            if place and not events and (self.once or self._is_over()):
                break
            if time.monotonic() >= self.refresh_at:
                self._refresh()
        self._refresh()

    def _refresh(self) -> None:
        store(self.shadow, list(self.primary.documents("scoreboard")))
        _retry(self.shadow)
        catch_up(self.shadow, self.primary.files_of)
        self.refresh_at = time.monotonic() + REFRESH_SECONDS

    def _is_over(self) -> bool:
        return bool(singleton_of(self.shadow, "state").get("end_of_updates"))
