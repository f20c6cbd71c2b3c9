"""Read from a path which problem's name a file bears."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

from contests.importing.formats import plain
from contests.importing.formats.documents import letters_of
from contests.importing.formats.statements import STATEMENT_WORD

ROLE = re.compile(r"statement|problem|prob|task|sol|solution|check|checker|en")
"""Such a word in a name says what the file is, and not whose it is."""

LABEL = re.compile(r"(?:p|prob|problem|task)?([a-z]|[0-9]{1,2})")


@dataclass(frozen=True, slots=True)
class Name:
    """The spellings of a name. `B_Sum` has the label `b`, and the spellings `bsum` and `sum`."""

    spellings: frozenset[str]
    label: str = ""

    @classmethod
    def of(cls, text: str) -> Name:
        words = [word for word in map(letters_of, plain.words_of(text)) if word]
        telling = [word for word in words if not ROLE.fullmatch(word)]
        spellings = {"".join(words), "".join(telling)}
        label = LABEL.fullmatch(telling[0]) if telling else None
        if label:
            spellings.add("".join(telling[1:]) or label[1])
        return cls(frozenset(spellings - {""}), label[1] if label else "")

    @property
    def has_title(self) -> bool:
        """True if it is more than a letter or a number."""
        return not any(map(LABEL.fullmatch, self.spellings))

    def has_other_label(self, other: Name) -> bool:
        """Return True for `A_game` and `B_game`, but not for `A_game` and `1_game`."""
        own, others = self.label.lstrip("0"), other.label.lstrip("0")
        are_comparable = bool(own and others) and own.isdigit() == others.isdigit()
        return are_comparable and own != others


def spellings_among(paths: Iterable[PurePosixPath]) -> set[str]:
    """Return all names that these files or their folders bear."""
    names = [name for path in paths for name, _ in names_of_file(path)]
    return {spelling for name in names for spelling in name.spellings}


def names_of_file(path: PurePosixPath) -> Iterator[tuple[Name, bool]]:
    """Yield the names that can say whose file it is, the likeliest first.

    Each comes with False if it is only a hint.
    """
    is_document = plain.is_document(Path(path))
    own = Name.of(path.stem)
    # A problem's folder of texts can hold the jury's notes too.
    folder_tells = not is_document or bool(STATEMENT_WORD.search(path.stem))
    names = [(own, True), (Name.of(path.parent.name), folder_tells)]
    # In sum/a.cpp, the folder says more than the file.
    yield from names if own.has_title else reversed(names)
    if not is_document:
        # A jury calls its programs sum_slow.cpp or sum_ada.py.
        yield Name.of(plain.words_of(path.stem)[0]), False
