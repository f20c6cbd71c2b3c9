"""A sorted list that never changes. A changed copy shares nearly all its memory, so its cost hardly grows with the length."""

from bisect import bisect_left, bisect_right, insort
from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import accumulate, chain
from typing import Any

CHUNK = 128
"""A chunk begins with so many items, and is split when it has twice as many."""


class SortedItems[Item: tuple[Any, ...]]:
    """Tuples in ascending order. Equal ones may repeat."""

    __slots__ = ("_chunks", "_lasts", "_starts")

    def __init__(self, chunks: Iterable[list[Item]] = ()) -> None:
        self._chunks = list(chunks)
        self._lasts = [chunk[-1] for chunk in self._chunks]
        self._starts = [0, *accumulate(map(len, self._chunks))]
        """The position of each chunk's first item, and then the length."""

    def changed(self, *, removed: Collection[Item], added: Collection[Item]) -> SortedItems[Item]:
        """Return a copy without the `removed` items, which must be in the list, and with the `added` ones."""
        if not removed and not added:
            return self
        chunks, lasts = list(self._chunks), list(self._lasts)
        for item in removed:
            number = bisect_left(lasts, item)
            chunk = list(chunks[number])
            del chunk[bisect_left(chunk, item)]
            _put(chunk, number, chunks, lasts)
        if not chunks:
            return SortedItems(_cut(sorted(added)))
        for item in added:
            number = min(bisect_left(lasts, item), len(chunks) - 1)
            chunk = list(chunks[number])
            insort(chunk, item)
            _put(chunk, number, chunks, lasts)
        return SortedItems(chunks)

    def __len__(self) -> int:
        return self._starts[-1]

    def __iter__(self) -> Iterator[Item]:
        return chain.from_iterable(self._chunks)

    def __getitem__(self, position: int) -> Item:
        """Raises IndexError."""
        position = range(len(self))[position]
        number = self._chunk_of(position)
        return self._chunks[number][position - self._starts[number]]

    def at(self, positions: Sequence[int]) -> list[Item]:
        """Return the items at these positions. A range is quickest."""
        items: list[Item] = []
        if positions and isinstance(positions, range) and positions.step == 1:
            for number in range(self._chunk_of(positions.start), self._chunk_of(positions.stop - 1) + 1):
                start = self._starts[number]
                items += self._chunks[number][max(0, positions.start - start) : positions.stop - start]
            return items
        chunk: list[Item] = []
        start = end = 0
        for position in positions:
            if not start <= position < end:
                number = self._chunk_of(position)
                chunk, start, end = self._chunks[number], self._starts[number], self._starts[number + 1]
            items.append(chunk[position - start])
        return items

    def _chunk_of(self, position: int) -> int:
        return bisect_right(self._starts, position) - 1

    def count_below(self, item: tuple[Any, ...]) -> int:
        """Return how many items are less than this one."""
        number = bisect_left(self._lasts, item)
        if number == len(self._chunks):
            return self._starts[-1]
        return self._starts[number] + bisect_left(self._chunks[number], item)


def _put[Item: tuple[Any, ...]](chunk: list[Item], number: int, chunks: list[list[Item]], lasts: list[Item]) -> None:
    """Replace the chunk with this number: by none if the new one is empty, and by two if it is too long."""
    pieces = [chunk] if 0 < len(chunk) < 2 * CHUNK else _cut(chunk)
    chunks[number : number + 1] = pieces
    lasts[number : number + 1] = [piece[-1] for piece in pieces]


def _cut[Item: tuple[Any, ...]](items: list[Item]) -> list[list[Item]]:
    return [items[start : start + CHUNK] for start in range(0, len(items), CHUNK)]
