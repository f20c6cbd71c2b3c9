"""The one question before a change, for pages, the API and commands. Its sender confirms it by sending back its digest."""

import hashlib
import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from django.utils.crypto import salted_hmac

from config.shared.errors import Refusal

CONFIRM = "confirm"
"""The field in which a page or a program sends the digest."""
HALF = 16
"""The characters of the outline's digest, and those of a mark. The API takes 100 in all."""


def digest_of(shown: object) -> str:
    """Return a text that differs when the `repr` does. So the value must hold no set, and no reading of the clock."""
    return hashlib.sha256(repr(shown).encode(errors="backslashreplace")).hexdigest()[:32]


def mark_of(sent: object) -> str:
    """Return a text that differs when a request's values do. It is made with the site's key, because they can hold a password."""
    return salted_hmac(CONFIRM, json.dumps(sent, sort_keys=True, default=str), algorithm="sha256").hexdigest()[:HALF]


@dataclass(frozen=True, slots=True)
class Question:
    """All that must be read before a change is saved. If it is empty, nothing is asked."""

    warnings: Sequence[str] = ()
    """The sentences with which the change itself warns."""
    key: object = None
    """Identifies the warnings in place of their sentences, if those name times that differ at each look."""
    effects: Sequence[Any] = ()
    """The `Effects` that a trial of the change has found, by contest."""
    mark: str = ""
    """The `mark_of` the request that was asked. It ends the digest, and spoils the outline's part until it is taken off.

    Only an equal request finds its own mark there. So an edited one is confirmed by the exact effects alone.
    """

    @property
    def digest(self) -> str:
        """Return the text that confirms this question.

        The warnings have a part of their own in it, because they are known, and can be checked, before the change is tried.
        """
        warned, exact, outline = self._parts()
        return ".".join(filter(None, [warned, exact, outline and outline + self.mark]))

    def is_confirmed_by(self, digest: str) -> bool:
        """Return True if the question with this digest had these warnings, and these effects or their outline."""
        given = {"", *digest.split(".")}
        warned, exact, outline = self._parts()
        return warned in given and (exact in given or outline in given)

    def _parts(self) -> tuple[str, str, str]:
        warnings = self.key or list(self.warnings)
        identities = [one.identity for one in self.effects]
        outlines = [one.outline for one in self.effects]
        warned, exact, outline = (digest_of(part) if part else "" for part in (warnings, identities, outlines))
        return warned, exact, outline[:HALF]


class Unconfirmed(Refusal, code="confirmation.required"):
    """Nothing is saved yet. Read what this change does, and then confirm it."""

    def __init__(self, question: Question, *, effects_in_words: Sequence[str] = ()) -> None:
        super().__init__()
        self.question = question
        self.consequences = [*question.warnings, *effects_in_words]

    def document(self) -> dict[str, Any]:
        return super().document() | {
            "detail": "Nothing was changed. Read `consequences`. To accept them, repeat the call with this `confirm`.",
            "consequences": self.consequences,
            CONFIRM: self.question.digest,
        }


def require_confirmed(warnings: Sequence[str], digest: str | None, *, key: object = None) -> None:
    """Raise Unconfirmed, which is the API's 409, unless there are no warnings or the digest confirms them."""
    question = Question(warnings, key)
    if warnings and not question.is_confirmed_by(digest or ""):
        raise Unconfirmed(question)
