"""The one question before a change, for pages, the API and commands. Its sender confirms it by sending back its digest."""

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from config.shared.errors import Refusal

CONFIRM = "confirm"
"""The field in which a page or a program sends the digest."""


def digest_of(shown: object) -> str:
    """Return a text that differs when the `repr` does. So the value must hold no set, and no reading of the clock."""
    return hashlib.sha256(repr(shown).encode(errors="backslashreplace")).hexdigest()[:32]


@dataclass(frozen=True, slots=True)
class Question:
    """All that must be read before a change is saved. If it is empty, nothing is asked."""

    warnings: Sequence[str] = ()
    """The sentences with which the change itself warns."""
    key: object = None
    """Identifies the warnings in place of their sentences, if those name times that differ at each look."""
    effects: Sequence[Any] = ()
    """The `Effects` that a trial of the change has found, by contest."""
    form_mark: str = ""
    """Stands for the values of a form, and ends the digest. The outline confirms only if the page finds this mark and takes it off."""

    @property
    def digest(self) -> str:
        """Return the text that confirms this question.

        The warnings have a part of their own in it, because they are known, and can be checked, before the change is tried.
        """
        warned, exact, outline = self._parts()
        return ".".join(filter(None, [warned, exact, outline and outline + self.form_mark]))

    def is_confirmed_by(self, digest: str) -> bool:
        """Return True if the question with this digest had these warnings, and these effects or their outline."""
        given = {"", *digest.split(".")}
        warned, exact, outline = self._parts()
        return warned in given and (exact in given or outline in given)

    def _parts(self) -> list[str]:
        warned = self.key or list(self.warnings)
        exact = [one.identity for one in self.effects]
        outline = [one.outline for one in self.effects]
        return [digest_of(part) if part else "" for part in (warned, exact, outline)]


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
