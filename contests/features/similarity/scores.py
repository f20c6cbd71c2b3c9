"""Score each pair of a problem's programs by the weight of the fragments that they share.

A fragment weighs log((n + 1) / max(d, 2)) / (1 + o). The problem has n programs, d of them contain the fragment, and so do o programs
for other problems. What many write counts little, and so does a template that its author uses for every problem.
A pair's overlap is its shared weight divided by its mean weight. Words are weighed as fragments are.
"""

import math
import sys
from array import array
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from contests.features.similarity.fingerprints import Fingerprint

DEFAULT_MIN_SCORE = 0.3
MAX_PROGRAMS = 10_000
"""For one problem. The number of pairs grows with its square."""
SHARE_OF_WORDS = 0.1
"""Of a score. A rare name or string in common is a sign of copying, but renaming all of them costs only this much."""
WEIGHT_UNIT = 1 << 20
"""Weights are whole numbers, so that equal programs score exactly 1."""
MANY_PROGRAMS = 64
SLOT_BYTES = 8
BANDS = 1000


class Pair(NamedTuple):
    """Two programs by their places in the problem's list, the earlier one first, and a score from 0 to 1."""

    first: int
    second: int
    score: float


def count_programs(fingerprints: Iterable[Fingerprint]) -> Counter[int]:
    """Return the number of programs that contain each fragment and each word."""
    counts: Counter[int] = Counter()
    for fingerprint in fingerprints:
        counts.update(fingerprint.fragments | fingerprint.words)
    return counts


def weights_of(fingerprints: Sequence[Fingerprint], in_all_problems: Mapping[int, int]) -> dict[int, int]:
    """Return the weights for one problem. `in_all_problems` counts the programs of all problems, this one included."""
    weights = {}
    for fragment, here in count_programs(fingerprints).items():
        elsewhere = in_all_problems[fragment] - here
        weights[fragment] = weight_of(programs=len(fingerprints), here=here, elsewhere=elsewhere)
    return weights


def weight_of(*, programs: int, here: int, elsewhere: int) -> int:
    """Return the weight of a fragment that so many of the problem's programs have, and so many for other problems."""
    rarity = math.log((programs + 1) / max(here, 2))
    return max(round(WEIGHT_UNIT * rarity / (1 + elsewhere)), 1)


def score_rows(fingerprints: Sequence[Fingerprint], weights: Mapping[int, int]) -> Iterator[list[float]]:
    """Yield for each program its score with each program, itself included. Give each author's program once."""
    by_fragments = _overlaps([fingerprint.fragments for fingerprint in fingerprints], weights)
    by_words = _overlaps([fingerprint.words for fingerprint in fingerprints], weights)
    share_of_fragments = 1 - SHARE_OF_WORDS
    for of_fragments, of_words in zip(by_fragments, by_words, strict=True):
        both = zip(of_fragments, of_words, strict=True)
        yield [share_of_fragments * fragments + SHARE_OF_WORDS * words for fragments, words in both]


def similar_pairs(fingerprints: Sequence[Fingerprint], weights: Mapping[int, int], *, min_score: float) -> Iterator[Pair]:
    """Yield all pairs with at least this score, the most similar first."""
    # There can be 50 million, so they wait in arrays, and only one narrow band of scores is sorted at a time.
    count = len(fingerprints)
    bands = [(array("d"), array("I")) for _ in range(BANDS + 1)]
    for first, row in enumerate(score_rows(fingerprints, weights)):
        for second in range(first + 1, count):
            if (score := row[second]) >= min_score:
                scores, places = bands[int(score * BANDS)]
                scores.append(score)
                places.append(first * count + second)
    while bands:
        by_score: defaultdict[float, array[int]] = defaultdict(lambda: array("I"))
        for score, place in zip(*bands.pop(), strict=True):
            by_score[score].append(place)
        for score in sorted(by_score, reverse=True):
            for place in by_score[score]:
                yield Pair(place // count, place % count, score)


def _overlaps(programs: Sequence[frozenset[int]], weights: Mapping[int, int]) -> Iterator[list[float]]:
    """Yield for each program its overlap with each program, from 0 to 1."""
    totals = [sum(weights[fragment] for fragment in program) for program in programs]
    for own_total, shared in zip(totals, _shared_weights(programs, weights), strict=True):
        yield [2 * weight / max(own_total + total, 1) for weight, total in zip(shared, totals, strict=True)]


def _shared_weights(programs: Sequence[frozenset[int]], weights: Mapping[int, int]) -> Iterator[Sequence[int]]:
    """Yield for each program the weight that it shares with each program."""
    holders: dict[int, list[int]] = defaultdict(list)
    for place, program in enumerate(programs):
        for fragment in program:
            holders[fragment].append(place)

    # A loop over the holders of a common fragment would take quadratic time. Its weights are packed into one large number,
    # with a slot for each program, so that one addition serves all of them.
    packed: dict[int, int] = {}
    for fragment, places in holders.items():
        if len(places) > MANY_PROGRAMS:
            packed[fragment] = _packed(places, weights[fragment], slots=len(programs))

    for program in programs:
        common = sum(packed[fragment] for fragment in program if fragment in packed)
        shared = array("Q", common.to_bytes(SLOT_BYTES * len(programs), sys.byteorder))
        for fragment in program.difference(packed):
            weight = weights[fragment]
            for place in holders[fragment]:
                shared[place] += weight
        yield shared


def _packed(places: Iterable[int], weight: int, *, slots: int) -> int:
    row = array("Q", bytes(SLOT_BYTES * slots))
    for place in places:
        row[place] = weight
    return int.from_bytes(row.tobytes(), sys.byteorder)
