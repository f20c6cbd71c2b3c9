"""The record of what was dropped, cut or guessed in a problem, and the rule for guesses."""

import re
import warnings
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal

from runners.agent.rules.finding_kinds import Effect, effect_of
from runners.agent.text import listed as in_words

Gravity = Literal["warning", "note", "for the author"]
"""A warning can matter for verdicts. The list of problems leaves out what is only for authors."""

Basis = Literal["settings", "label", "name", "text"]
"""The source of a finding. A label is a statement's line such as "Time limit: 2 s"."""

WARNING = "warning: "
PLACEHOLDER = re.compile(r"\{(files|detail)\}")
MAX_LISTED = 12


def may_decide(basis: Basis) -> bool:
    """Return True if this source can set a limit, a checker or a grader without a person."""
    return basis in {"settings", "label"}


@dataclass(frozen=True, slots=True)
class Finding:
    """`text` is only the wording, with places for `{files}` and `{detail}`. A kind is stored."""

    kind: str
    text: str
    files: tuple[str, ...] = ()
    detail: str = ""
    basis: Basis = "settings"
    gravity: Gravity = "warning"
    amount: float | None = None
    """The limit that it proposes."""

    @property
    def effect(self) -> Effect:
        """Return what it does until the jury has answered it."""
        if self.gravity != "warning":
            return Effect.NOTE
        # Releases up to 0.5.0 stored no kinds. To wait is the safe choice for their warnings.
        return effect_of(self.kind) or Effect.HOLDS

    @property
    def sentence(self) -> str:
        if not self.kind:
            return self.text
        parts = {"files": listed(list(self.files)), "detail": self.detail}
        return PLACEHOLDER.sub(lambda found: parts[found[1]], self.text)

    @property
    def heading(self) -> str:
        """Return the words before the files or the detail; the sentence if it has no such part."""
        heading = self.text.partition(": {")[0]
        return self.sentence if "{" in heading else heading

    @property
    def note(self) -> "Note":
        note = Note(WARNING + self.sentence if self.gravity == "warning" else self.sentence)
        note.finding = self
        return note


class Note(str):
    """The sentence of a finding, with its record."""

    finding: Finding


def finding_of(note: str) -> Finding:
    """Return a note's record. A mere text is a remark on which no code acts."""
    return note.finding if isinstance(note, Note) else Finding("", note, gravity="note")


def warning(
    kind: str,
    text: str,
    files: Iterable[str] = (),
    *,
    detail: str = "",
    basis: Basis = "settings",
) -> Note:
    """Return a warning. A text without a place for them gets the detail or files after a colon."""
    if effect_of(kind) is None:
        # This fails every test that meets the kind.
        warnings.warn(f"Enter the kind {kind!r} in finding_kinds.py.", stacklevel=2)
    names = tuple(files)
    if (detail or names) and not PLACEHOLDER.search(text):
        text += ": {detail}." if detail else ": {files}."
    return Finding(kind, text, names, detail, basis).note


def choice(kind: str, text: str, files: Iterable[str], *, basis: Basis, detail: str = "") -> Note:
    """Say what was taken for judging. A person must check it, unless its source may decide."""
    gravity: Gravity = "note" if may_decide(basis) else "warning"
    return Finding(kind, text, tuple(files), detail, basis, gravity).note


def for_author(text: str) -> Note:
    return Finding("", text, gravity="for the author").note


def listed(names: list[str], most: int = MAX_LISTED) -> str:
    """Return the names of a package's files for a sentence. A stranger chose them, so long ones are cut."""
    return in_words((name[:200] for name in names), most=most)
