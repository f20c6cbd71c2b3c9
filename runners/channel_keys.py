"""Keys of the runner channel: made by an operator, shown once, kept as SHA-256."""

import re
import secrets
import string
import unicodedata
from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from uuid import UUID

from django.conf import settings

from config.shared.database import Clock, prepared_cursor
from config.shared.turns import take_turn
from runners import keys
from runners.errors import Unauthenticated
from runners.models import ChannelKey, Runner, RunnerState, Transport
from runners.registration import clean_tags, note_pools

RANDOM_LENGTH = 30
_ALPHABET = string.digits + string.ascii_letters
_MINUTE = timedelta(minutes=1)

# Counted in the key's row, so that all processes of all machines count together.
_ATTEMPT = """
UPDATE runners_channelkey SET
    attempts = CASE WHEN judge_is_recent(counted_from, %s::interval, judge_now()) THEN attempts + 1 ELSE 1 END,
    counted_from = CASE WHEN judge_is_recent(counted_from, %s::interval, judge_now()) THEN counted_from ELSE judge_now() END
WHERE digest = %s RETURNING attempts
"""

# Asked for every message: that the key still opens, and that its runner was seen, here: of two connections the newer may
# have ended.
_STANDING = """
WITH holder AS (
    SELECT r.id, k.line, k.line_token, judge_is_recent(r.last_seen_at, %s::interval, judge_now()) IS NOT TRUE AS unseen
    FROM runners_channelkey k JOIN runners_runner r ON r.id = k.runner_id
    WHERE k.digest = %s AND r.id = %s AND r.state = 'approved'
), seen AS (
    UPDATE runners_runner r SET last_seen_at = judge_now(), transport = 'channel',
        connected_since = CASE r.transport WHEN 'channel' THEN r.connected_since ELSE judge_now() END
    FROM holder h WHERE r.id = h.id AND h.unseen
)
SELECT line, line_token FROM holder
"""


@dataclass(frozen=True, slots=True)
class Caller:
    """The runner of a valid key."""

    runner: UUID
    digest: bytes = field(repr=False)


@dataclass(frozen=True, slots=True)
class Standing:
    """The row of a valid key: the connection that took up a held job last, and its token."""

    line: UUID | None
    token: UUID | None


def replace(runner: Runner) -> tuple[str, bool]:
    """Give a runner a new key, and a slug if it has none; the key, and whether there was one before.

    Runs in the caller's transaction.
    """
    text = settings.CHANNEL_KEY_PREFIX + "".join(secrets.choice(_ALPHABET) for _ in range(RANDOM_LENGTH))
    fresh = {"digest": keys.digest(text), "created_at": Clock(), "line": None, "line_token": None}
    _, created = ChannelKey.objects.update_or_create(runner=runner, defaults=fresh)
    if runner.slug is None:
        Runner.objects.filter(id=runner.id).update(slug=_free_slug(runner))
    return text, not created


def add_runner(name: str, *, problem_types: Iterable[str], tags: Iterable[str]) -> Runner:
    """An approved runner without a key pair: a client that knows only the channel never registers itself.

    Its public key is random bytes without a private half, so no machine can ever log in with it over REST.
    """
    kept = clean_tags(tags, limits=settings.LIMITS)
    nobodys = secrets.token_bytes(keys.KEY_BYTES)
    note_pools(kept)
    row = Runner.objects.create(
        fingerprint=keys.fingerprint(nobodys),
        public_key=nobodys,
        name=name[:128],
        problem_types=list(dict.fromkeys(problem_types)),
        tags=kept,
        state=RunnerState.APPROVED,
        approved_at=Clock(),
    )
    return Runner.objects.get(id=row.id)


def slug_of(name: str, *, most: int, otherwise: str) -> str:
    """The name as clients on the channel accept a slug: lowercase letters and digits between single hyphens, at most `most`.

    `otherwise` is the slug of a name without any such letter.
    """
    plain = unicodedata.normalize("NFKD", name.casefold()).encode("ascii", "ignore").decode()
    return re.sub("[^a-z0-9]+", "-", plain).strip("-")[:most].rstrip("-") or otherwise


def _free_slug(runner: Runner) -> str:
    """The runner's name as a slug; with a part of its id when another runner has that already."""
    slug = slug_of(runner.name, most=50, otherwise="runner")
    take_turn(f"runner {slug}")
    # Members of different fleets can arrive with one name in the same moment.
    is_shared = runner.fleet_id is not None or Runner.objects.filter(slug=slug).exists()
    return f"{slug}-{runner.id.hex[-8:]}" if is_shared else slug


def caller(text: str, named: str) -> Caller:
    """Return the runner that connects with this key under this id or slug. Raises the same Unauthenticated for every fault."""
    if not re.fullmatch(re.escape(settings.CHANNEL_KEY_PREFIX) + rf"[0-9A-Za-z]{{{RANDOM_LENGTH}}}", text):
        raise Unauthenticated
    digest = keys.digest(text)
    row = Runner.objects.filter(channel_key__digest=digest, state=RunnerState.APPROVED).only("id", "slug").first()
    if row is None or named.lower() not in {str(row.id), row.slug}:
        raise Unauthenticated
    return Caller(row.id, digest)


def count_attempt(who: Caller) -> bool:
    """Count a connection; whether it is still within the minute's number."""
    with prepared_cursor() as cursor:
        cursor.execute(_ATTEMPT, [str(_MINUTE), str(_MINUTE), who.digest])
        row = cursor.fetchone()
    return row is not None and row[0] <= settings.LIMITS.channel_attempts


def standing(who: Caller) -> Standing | None:
    """How the key stands now; None when it opens nothing any more: revoked, replaced, forgotten."""
    with prepared_cursor() as cursor:
        cursor.execute(_STANDING, [str(settings.LIMITS.seen_every), who.digest, who.runner])
        row = cursor.fetchone()
    return Standing(*row) if row else None


def is_in_force(digest: bytes) -> bool:
    """Return True unless this key was replaced. The answer holds while the caller has locked its runner."""
    with prepared_cursor() as cursor:
        cursor.execute("SELECT FROM runners_channelkey WHERE digest = %s", [digest])
        return bool(cursor.rowcount)


def take_line(who: Caller, *, line: UUID, token: UUID) -> None:
    """Note that this connection took up the job held under this token. Runs in the caller's transaction."""
    ChannelKey.objects.filter(digest=who.digest).update(line=line, line_token=token)


def connected(who: Caller, *, address: str | None) -> datetime | None:
    """Note that a runner is connected by the channel from now on, and since when that is."""
    row = Runner.objects.filter(id=who.runner)
    now = Clock()
    row.update(transport=Transport.CHANNEL, connected_since=now, last_seen_at=now, address=address)
    return row.values_list("connected_since", flat=True).first()


def disconnected(who: Caller, *, since: datetime | None) -> None:
    """Note that a connection has ended, unless the runner has a newer one."""
    ended = Runner.objects.filter(id=who.runner, transport=Transport.CHANNEL, connected_since=since)
    ended.update(transport=Transport.NONE, connected_since=None)


def introduce(who: Caller, **said: str) -> None:
    """Keep what the machine says of itself: os, arch, version, release_channel, checksum."""
    Runner.objects.filter(id=who.runner).exclude(**said).update(**said)
