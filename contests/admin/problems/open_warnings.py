"""Show a warning once, however many problems have it. The problems of one repository usually share their habits."""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field

from contests.admin.problems.rows import Row
from contests.problems.review import digest_of


@dataclass(slots=True)
class SharedWarning:
    """The open warnings of one kind and heading. After its colon, each names its files."""

    kind: str
    sentence: str
    rows: list[Row] = field(default_factory=list)
    rows_by_text: defaultdict[str, list[Row]] = field(default_factory=lambda: defaultdict(list))

    @property
    def letters(self) -> str:
        return _letters(self.rows)

    @property
    def text(self) -> str:
        """Return as much as holds for all its problems."""
        return f"{self.sentence}:" if self.details else next(iter(self.rows_by_text))

    @property
    def details(self) -> list[tuple[str, str]]:
        """Return the letters of problems with the rest of their warning, if that differs."""
        if len(self.rows_by_text) == 1:
            return []
        texts = self.rows_by_text.items()
        return [(_letters(rows), text.removeprefix(f"{self.sentence}: ")) for text, rows in texts]


@dataclass(frozen=True, slots=True)
class OpenWarnings:
    """The warnings that the same problems have. One button answers them all."""

    shared: list[SharedWarning]

    @property
    def rows(self) -> list[Row]:
        return self.shared[0].rows

    @property
    def letters(self) -> str:
        return _letters(self.rows)

    @property
    def digests(self) -> str:
        """Return what tells the form's view which of the problems' warnings are meant."""
        return " ".join(digest_of(text) for warning in self.shared for text in warning.rows_by_text)


def open_warnings(rows: Iterable[Row]) -> list[OpenWarnings]:
    by_sentence: dict[str, SharedWarning] = {}
    for row in rows:
        for finding in row.open_findings:
            warning = by_sentence.setdefault(finding.heading, SharedWarning(finding.kind, finding.heading))
            warning.rows_by_text[finding.sentence].append(row)
            if not warning.rows or warning.rows[-1] is not row:
                warning.rows.append(row)
    by_letters: defaultdict[str, list[SharedWarning]] = defaultdict(list)
    for warning in by_sentence.values():
        by_letters[warning.letters].append(warning)
    return [OpenWarnings(shared) for shared in by_letters.values()]


def _letters(rows: list[Row]) -> str:
    return ", ".join(row.balloon.letter for row in rows)
