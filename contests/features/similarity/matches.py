"""Find the lines that two programs share, and the groups that many similar pairs form."""

import heapq
from array import array
from bisect import bisect
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass

from contests.features.similarity.fingerprints import FRAGMENT_TOKENS, WINDOW, Fingerprint, fingerprint_of, fragments_of
from contests.features.similarity.scores import Pair
from contests.features.similarity.tokens import Token

RARE_SHARE = 0.25
"""A shared fragment is rare if it has this share of the weight of one that only these two programs have."""
GROUP_SCORE = 0.7
PAIRS_OF_A_PROGRAM = 5
"""A hundred equal programs make 4,950 pairs, which would hide all others."""


@dataclass(frozen=True, slots=True)
class Outline:
    """A program without its text: for each token, its line and the fragment that begins there."""

    fingerprint: Fingerprint
    fragments: Sequence[int]
    lines: Sequence[int]


def outline_of(tokens: Sequence[Token], *, starter_code: Sequence[Sequence[Token]]) -> Outline:
    # Arrays, because a contest can have millions of tokens.
    fragments = array("q", fragments_of(tokens))
    lines = array("I", (token.line for token in tokens))
    return Outline(fingerprint_of(tokens, starter_code=starter_code), fragments, lines)


def matching_lines(program: Outline, other: Outline, weights: Mapping[int, int], *, highest_weight: int) -> tuple[list[int], list[int]]:
    """Return the program's lines that the other has too: first those that are rare, then those that many programs have."""
    shared = program.fingerprint.fragments & other.fingerprint.fragments
    rare = {fragment for fragment in shared if weights[fragment] >= RARE_SHARE * highest_weight}
    in_other = set(other.fragments)
    rare_lines = _lines_with(program, rare, in_other)
    return sorted(rare_lines), sorted(_lines_with(program, shared, in_other) - rare_lines)


def _lines_with(program: Outline, fragments: Collection[int], in_other: Collection[int]) -> set[int]:
    """Return the lines of which at least half lies in these fragments, or in their neighbours that the other program has too."""
    starts: set[int] = set()
    for place, fragment in enumerate(program.fragments):
        if fragment in fragments:
            # A fingerprint has only one of a few fragments in a row.
            starts.update(range(max(place - WINDOW + 1, 0), min(place + WINDOW, len(program.fragments))))
    covered: set[int] = set()
    for start in starts:
        if program.fragments[start] in in_other:
            covered.update(range(start, min(start + FRAGMENT_TOKENS, len(program.lines))))
    tokens_in_line = Counter(program.lines)
    covered_in_line = Counter(program.lines[place] for place in covered)
    return {line for line, count in covered_in_line.items() if 2 * count >= tokens_in_line[line]}


@dataclass(frozen=True, slots=True)
class Findings:
    """What a report keeps of all pairs. `found` is the number of similar ones."""

    found: int
    closest: list[Pair]
    """Each program's closest pairs, the most similar first."""
    groups: list[list[int]]
    """The sets of three or more programs that very similar pairs connect, the largest first."""


def findings_of(rows: Iterable[Sequence[float]], *, min_score: float) -> Findings:
    """Go through each program's scores with all programs. No row is kept: 10,000 programs have 50 million pairs."""
    found = 0
    closest: set[Pair] = set()
    groups = Groups()
    for own, row in enumerate(rows):
        similar = [other for other, score in enumerate(row) if score >= min_score and other != own]
        for other in heapq.nlargest(PAIRS_OF_A_PROGRAM, similar, key=row.__getitem__):
            closest.add(Pair(min(own, other), max(own, other), row[other]))
        earlier = similar[: bisect(similar, own)]
        found += len(earlier)
        groups.add(own, close_to=[other for other in earlier if row[other] >= GROUP_SCORE])
    by_score = sorted(closest, key=lambda pair: (-pair.score, pair.first, pair.second))
    return Findings(found, by_score, groups.largest_first())


class Groups:
    """Programs that are connected. Each group is known by one of its programs, its leader."""

    def __init__(self) -> None:
        self._leaders: dict[int, int] = {}
        self._members: dict[int, list[int]] = {}

    def add(self, program: int, *, close_to: Iterable[int]) -> None:
        """Join a new program and the groups of these earlier ones."""
        self._leaders[program] = program
        self._members[program] = [program]
        joined = {program, *map(self._leaders.__getitem__, close_to)}
        # The largest group stays as it is, so that no program moves often.
        leader = max(joined, key=lambda one: len(self._members[one]))
        for other in joined - {leader}:
            moving = self._members.pop(other)
            self._members[leader] += moving
            self._leaders.update(dict.fromkeys(moving, leader))

    def largest_first(self) -> list[list[int]]:
        groups = [sorted(members) for members in self._members.values() if len(members) > 2]
        return sorted(groups, key=lambda group: (-len(group), group))
