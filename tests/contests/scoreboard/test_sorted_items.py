"""The sorted list behind a ranking agrees with an ordinary list, and its earlier copies stay as they were."""

from bisect import bisect_left
from random import Random

import pytest

from contests.scoreboard import sorted_items
from contests.scoreboard.sorted_items import SortedItems


@pytest.mark.quick
@pytest.mark.parametrize("seed", range(5))
def test_every_copy_equals_a_sorted_list(monkeypatch, seed):
    monkeypatch.setattr(sorted_items, "CHUNK", 2)
    random = Random(seed)
    copies = [(SortedItems(), [])]
    for _ in range(60):
        items, expected = copies[-1]
        removed = random.sample(expected, random.choice([0, min(3, len(expected)), random.randint(0, len(expected))]))
        added = [(random.randrange(12),) for _ in range(random.choice([0, 1, 9]))]
        expected = list(expected)
        for item in removed:
            expected.remove(item)
        copies.append((items.changed(removed=removed, added=added), sorted(expected + added)))

    for items, expected in copies:
        positions = random.sample(range(len(expected)), len(expected) // 2)
        assert list(items) == [items[position] for position in range(len(items))] == expected
        assert items.at(positions) == [expected[position] for position in positions]
        assert items.at(range(len(items))[1:-1]) == expected[1:-1]
        assert [items.count_below((value,)) for value in range(13)] == [bisect_left(expected, (value,)) for value in range(13)]
        with pytest.raises(IndexError):
            items[len(expected)]
