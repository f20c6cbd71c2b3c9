"""How a machine becomes a runner, and what operators decide of it."""

import unicodedata
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Protocol
from uuid import UUID

from django.conf import settings
from django.db import IntegrityError, transaction

from config.shared.database import Clock
from runners import keys
from runners.abilities import abilities, features, machine_document
from runners.authentication import spend
from runners.condition import condition
from runners.errors import KeyLength, KeyMalformed, RunnerRevoked, SignatureWrong, TagsCount, TagsLength, TagsMalformed
from runners.models import DEFAULT_POOL, Pool, Runner, RunnerState, Transport


class TagLimits(Protocol):
    """The most tags of a runner, and the most characters of a tag."""

    @property
    def tags(self) -> int: ...

    @property
    def tag_length(self) -> int: ...


def clean_tags(tags: Iterable[str], *, limits: TagLimits) -> list[str]:
    """Trimmed, lowercased, deduplicated in order, blanks dropped. Raises TagsCount, TagsLength, TagsMalformed."""
    kept = list(dict.fromkeys(tag.strip().lower() for tag in tags if tag.strip()))
    if len(kept) > limits.tags:
        raise TagsCount
    if any(len(tag) > limits.tag_length for tag in kept):
        raise TagsLength
    if any(unicodedata.category(letter) in {"Cc", "Cs"} for tag in kept for letter in tag):
        raise TagsMalformed
    return kept


def note_pools(tags: Iterable[str]) -> None:
    """Make sure that the operators' list of pools has these, and `default`, which no tag needs to name."""
    Pool.objects.bulk_create([Pool(name=tag) for tag in (DEFAULT_POOL, *tags)], ignore_conflicts=True)


@dataclass(frozen=True, slots=True)
class Introduction:
    """A machine's own description when it registers. `machine` is compact JSON or empty."""

    public_key: str
    name: str
    product: str = ""
    version: str = ""
    problem_types: tuple[str, ...] = ()
    external: bool = False
    tags: tuple[str, ...] = ()
    machine: str = ""
    nonce: str | None = None
    signature: str | None = None
    address: str | None = None

    def key(self) -> bytes:
        """Return the raw public key. Raises KeyMalformed, KeyLength."""
        raw = keys.decode_base64(self.public_key)
        if raw is None:
            raise KeyMalformed
        if len(raw) != keys.KEY_BYTES:
            raise KeyLength
        return raw

    def refreshed(self) -> dict[str, Any]:
        """Return what every registration writes again; state, id and tags are not among it."""
        return {
            "name": self.name,
            "product": self.product,
            "version": self.version,
            "problem_types": list(self.problem_types),
            "external": self.external,
            "machine": self.machine,
            "address": self.address,
            "last_seen_at": Clock(),
            "transport": Transport.REST,
            "connected_since": Clock(),
            **_abilities(self.product, self.version, self.machine),
        }


def _abilities(product: str, version: str, machine: str) -> dict[str, Any]:
    """Return all columns that follow from a registration."""
    columns = abilities(product, version, machine)
    columns["features"] = features(product, machine)
    return columns | condition(machine_document(machine))


def register(said: Introduction) -> Runner:
    """Enrol a new key as pending, or refresh a known one that signs.

    Order: base64, length, known?, revoked, nonce, signature, write. Raises KeyMalformed, KeyLength, TagsCount,
    TagsLength, RunnerRevoked, NonceUnknown, NonceExpired, NonceMismatch, SignatureWrong.
    """
    raw = said.key()
    identity = keys.fingerprint(raw)
    if not Runner.objects.filter(fingerprint=identity).exists():
        created = _enrol(said, raw, identity)
        if created is not None:
            return created
    return _refresh(said, raw, identity)


def describe(runner: UUID, machine: str) -> bool:
    """Replace what a runner has said of its machine. Return whether that is news."""
    outdated = Runner.objects.filter(id=runner).exclude(machine=machine)
    found = outdated.values_list("product", "version").first()
    if found is None:
        return False
    return bool(outdated.update(machine=machine, **_abilities(*found, machine)))


def approve(runner: UUID) -> bool:
    """Pending becomes approved; whether the runner is approved now. A revoked one never is."""
    pending = Runner.objects.filter(id=runner, state=RunnerState.PENDING)
    if pending.update(state=RunnerState.APPROVED, approved_at=Clock()):
        # Only now, because anybody can register a key with any tags.
        note_pools(Runner.objects.values_list("tags", flat=True).get(id=runner))
        return True
    return Runner.objects.filter(id=runner, state=RunnerState.APPROVED).exists()


def revoke(runner: UUID, *members: UUID, reason: str) -> bool:
    """Any live state becomes revoked, for ever; whether this call did it. Runs in the caller's transaction.

    FOR UPDATE, not less: it waits for a claim of this runner that is under way, and makes the next one wait.
    """
    live = Runner.objects.filter(id__in=[runner, *members]).exclude(state=RunnerState.REVOKED)
    if not list(live.select_for_update().values_list("id")):
        return False
    return bool(live.update(state=RunnerState.REVOKED, revoked_at=Clock(), revoke_reason=reason[:500]))


def _enrol(said: Introduction, raw: bytes, identity: str) -> Runner | None:
    """A pending row for a key never seen, or None when another call enrolled it at this moment."""
    tags = clean_tags(said.tags, limits=settings.LIMITS)
    try:
        with transaction.atomic():
            created = Runner.objects.create(fingerprint=identity, public_key=raw, tags=tags, **said.refreshed())
            note_pools(())
    except IntegrityError:
        if not Runner.objects.filter(fingerprint=identity).exists():
            # Nobody else enrolled it, so asking for a signature would hide the cause.
            raise
        return None
    return Runner.objects.get(id=created.id)


def prove(said: Introduction, raw: bytes, identity: str) -> None:
    """Check that a known key has signed its challenge. Raises RunnerRevoked, what `spend` raises, SignatureWrong."""
    if Runner.objects.filter(fingerprint=identity, state=RunnerState.REVOKED).exists():
        raise RunnerRevoked
    spend(said.nonce, identity)
    if not keys.signed(raw, said.nonce or "", said.signature or ""):
        raise SignatureWrong


def _refresh(said: Introduction, raw: bytes, identity: str) -> Runner:
    """A known key proves itself by the challenge; guarded again at the write, for a revocation in between."""
    prove(said, raw, identity)
    known = Runner.objects.filter(fingerprint=identity).exclude(state=RunnerState.REVOKED)
    if not known.update(**said.refreshed()):
        raise RunnerRevoked
    return Runner.objects.get(fingerprint=identity)
