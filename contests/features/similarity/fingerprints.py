"""A program's fingerprint: hashes of its structure, which survives renaming, and of its words."""

import zlib
from collections.abc import Sequence
from typing import NamedTuple

from contests.features.similarity.tokens import Token

FRAGMENT_TOKENS = 12
WINDOW = 4
"""Of so many fragments in a row, the one with the smallest hash is kept."""


class Fingerprint(NamedTuple):
    """`fragments` are chosen by winnowing, so that two copies choose the same ones. `words` are all tokens as they were written."""

    fragments: frozenset[int] = frozenset()
    words: frozenset[int] = frozenset()


def fragments_of(tokens: Sequence[Token]) -> list[int]:
    """Return the hash of the fragment that begins at each token. A shorter program is one fragment."""
    if not tokens:
        return []
    # The hash of a text differs between processes. That of a tuple of numbers does not.
    numbers = tuple(_hash(token.text) for token in tokens)
    starts = range(max(len(numbers) - FRAGMENT_TOKENS + 1, 1))
    return [hash(numbers[start : start + FRAGMENT_TOKENS]) for start in starts]


def fingerprint_of(tokens: Sequence[Token], *, starter_code: Sequence[Sequence[Token]] = ()) -> Fingerprint:
    """Return a program's fingerprint, without what the starter code has in any of its languages."""
    if not tokens:
        return Fingerprint()
    fragments = fragments_of(tokens)
    starts = range(max(len(fragments) - WINDOW + 1, 1))
    chosen = {min(fragments[start : start + WINDOW]) for start in starts}
    words = {_hash(token.spelling) for token in tokens}
    for given in starter_code:
        chosen -= set(fragments_of(given))
        words -= {_hash(token.spelling) for token in given}
    return Fingerprint(frozenset(chosen), frozenset(words))


def _hash(text: str) -> int:
    return zlib.crc32(text.encode())
