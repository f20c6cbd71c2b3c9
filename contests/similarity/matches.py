"""Find the lines that two programs share, and the groups that many similar pairs form."""

from array import array
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass

from contests.similarity.fingerprints import FRAGMENT_TOKENS, WINDOW, Fingerprint, fingerprint_of, fragments_of
from contests.similarity.scores import Pair
from contests.similarity.tokens import Token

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


def closest_pairs(pairs: Iterable[Pair], *, most: int) -> list[Pair]:
    """Return each program's closest pairs, in the given order, which is that of their scores."""
    listed: Counter[int] = Counter()
    chosen: list[Pair] = []
    for pair in pairs:
        if len(chosen) == most:
            break
        if min(listed[pair.first], listed[pair.second]) < PAIRS_OF_A_PROGRAM:
            chosen.append(pair)
            listed.update((pair.first, pair.second))
    return chosen


def groups_of(pairs: Iterable[Pair]) -> list[list[int]]:
    """Return the sets of three or more programs that very similar pairs connect, the largest first."""
    neighbours: dict[int, set[int]] = defaultdict(set)
    for pair in pairs:
        if pair.score >= GROUP_SCORE:
            neighbours[pair.first].add(pair.second)
            neighbours[pair.second].add(pair.first)

    groups = []
    while neighbours:
        first, waiting = neighbours.popitem()
        group = {first}
        while waiting:
            program = waiting.pop()
            group.add(program)
            waiting |= neighbours.pop(program) - group
        if len(group) > 2:
            groups.append(sorted(group))
    return sorted(groups, key=lambda group: (-len(group), group))
