"""Show a warning once, however many problems have it. The problems of one repository usually share their habits."""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass

from contests.admin.problems.rows import Row


@dataclass(frozen=True, slots=True)
class OpenWarnings:
    """Problems with the same kinds of open warnings. One button marks them all as checked."""

    rows: list[Row]

    @property
    def letters(self) -> str:
        return _letters(self.rows)

    @property
    def lines(self) -> list[tuple[str, str]]:
        """Return each different warning, after the letters of its problems."""
        having: defaultdict[str, list[Row]] = defaultdict(list)
        for row in self.rows:
            for warning in row.urgent_notes:
                having[warning].append(row)
        return [(_letters(rows), warning) for warning, rows in having.items()]


def open_warnings(rows: Iterable[Row]) -> list[OpenWarnings]:
    alike: defaultdict[frozenset[str], list[Row]] = defaultdict(list)
    for row in rows:
        # After its colon, a warning names the files or the keys.
        kinds = frozenset(warning.partition(": ")[0] for warning in row.urgent_notes)
        if kinds:
            alike[kinds].append(row)
    return [OpenWarnings(own) for own in alike.values()]


def _letters(rows: list[Row]) -> str:
    return ", ".join(row.balloon.letter for row in rows)
