"""Give the problems without a statement the PDF of their whole contest."""

from collections import defaultdict
from pathlib import Path, PurePosixPath

from contests.importing.formats import plain
from contests.importing.formats.documents import (
    MAX_CONTEST_PAGES,
    is_only_statement,
    letters_of,
    text_of,
)
from contests.importing.formats.source import beginning
from contests.importing.formats.statements import SECRET_TEXT
from contests.importing.problems.names import Name
from contests.importing.problems.namesakes import Files
from contests.importing.problems.places import Place
from contests.importing.problems.rounds import is_of_another_round
from runners.agent.rules.findings import warning

SHARED_PDF = "lies beside the problems, so each shows it whole as its statement."
MAX_READ = 12
"""The most PDFs that one drop reads. Each can take seconds."""

MIN_TITLE_BYTES = 6
MIN_SAMPLE_LETTERS = 8
"""A shorter title or sample can be in any text by chance."""

MAX_SAMPLE_BYTES = 2000

Paths = list[PurePosixPath]


def join_contest_pdfs(places: list[Place], documents: Files) -> None:
    """Take the PDF that names the problems or prints their samples, or the only one beside them."""
    pdfs = _Pdfs(documents)
    contests: defaultdict[PurePosixPath, list[Place]] = defaultdict(list)
    for place in places:
        if pdfs.files and place.format and place.ticked:
            contests[place.path.parent].append(place)
    undescribed = []
    for problems in contests.values():
        lacking = [place for place in problems if not place.has_document]
        if not pdfs.give_by_text(lacking):
            undescribed += problems
    for path, problems in _by_only_pdf(undescribed, list(pdfs.files)).items():
        is_free = path not in pdfs.given and not any(map(_has_any_text, problems))
        if is_free and len(problems) > 1:
            # A PDF above several rounds can be that of only one.
            lies_above = any(place.path.parent != path.parent for place in problems)
            pdfs.give(path, problems, is_certain=len(contests) == 1 or not lies_above)


class _Pdfs:
    """The PDFs outside all problems that are not named as editorials. Each is read once."""

    def __init__(self, documents: Files) -> None:
        self.files: dict[PurePosixPath, Path] = {}
        self.given: set[PurePosixPath] = set()
        self._texts: dict[PurePosixPath, str] = {}
        self._letters: dict[PurePosixPath, str] = {}
        self._below: defaultdict[PurePosixPath, Paths] = defaultdict(list)
        for path, file in documents:
            if path.suffix.lower() == ".pdf" and not SECRET_TEXT.search(path.name):
                self.files[path] = file
        for path in sorted(self.files, key=self._likeliest_first):
            if not SECRET_TEXT.search(str(path)):
                for folder in path.parents:
                    self._below[folder].append(path)

    def give_by_text(self, problems: list[Place]) -> bool:
        """Give a folder's problems the PDF that describes more than half of them, if any does."""
        marks = {place: _marks_of(place) for place in problems}
        if not any(marks.values()):
            return False
        described = {path: self._described_in(path, marks) for path in self._near(problems[0])}
        best = max(described, key=lambda path: len(described[path]), default=None)
        if best is None or 2 * len(described[best]) <= len(problems):
            return False
        unmarked = [place for place in problems if not marks[place]]
        self.give(best, described[best] + unmarked)
        return True

    def give(self, path: PurePosixPath, problems: list[Place], *, is_certain: bool = True) -> None:
        self.given.add(path)
        note = f"{path} {SHARED_PDF}"
        if not is_certain or not is_only_statement(self._text(path)):
            text = f"{{files}} {SHARED_PDF} Check that teams may see it."
            note = warning("shared statement", text, [str(path)], basis="name")
        for place in problems:
            place.beside["statement.pdf"] = self.files[path]
            place.notes.append(note)

    def _described_in(self, path: PurePosixPath, marks: dict[Place, list[str]]) -> list[Place]:
        if path not in self._texts and len(self._texts) >= MAX_READ:
            return []
        if path not in self._letters:
            text = self._text(path)
            self._letters[path] = letters_of(text) if is_only_statement(text) else ""
        letters = self._letters[path]
        described = []
        for place, own in marks.items():
            if any(mark in letters for mark in own):
                described.append(place)
        return described

    def _near(self, problem: Place) -> Paths:
        """Return the PDFs below the two folders above a problem, the nearer ones first."""
        folders = problem.path.parents[:2]
        near = [path for folder in folders for path in self._below[folder][:MAX_READ]]
        return [path for path in near if not is_of_another_round(path.parent, problem.path)]

    def _likeliest_first(self, path: PurePosixPath) -> tuple[int, int]:
        """Sort high and large files first. Figures lie deeper, and are smaller."""
        return len(path.parts), -self.files[path].stat().st_size

    def _text(self, path: PurePosixPath) -> str:
        if path not in self._texts:
            self._texts[path] = text_of(self.files[path], max_pages=MAX_CONTEST_PAGES)
        return self._texts[path]


def _marks_of(place: Place) -> list[str]:
    """Return the letters of a problem's titles and samples, by which its statement can be told."""
    titles = Name.of(place.folder.name).spellings | {letters_of(place.stated_title)}
    marks = [title for title in titles if len(title.encode()) >= MIN_TITLE_BYTES]
    inputs = [given for given, _ in place.tests if given.stat().st_size <= MAX_SAMPLE_BYTES]
    samples = [given for given in inputs if plain.is_sample(given, place.folder)]
    for given in (samples or inputs)[:2]:
        letters = letters_of(beginning(given))
        if len(letters) >= MIN_SAMPLE_LETTERS:
            marks.append(letters)
    return marks


def _has_any_text(place: Place) -> bool:
    """Return True if a problem has a statement, even one that cannot be shown."""
    names = [path.relative_to(place.folder) for path in place.files]
    return place.has_document or any(map(plain.is_office_statement, names))


def _by_only_pdf(places: list[Place], pdfs: Paths) -> dict[PurePosixPath, list[Place]]:
    """Group the problems by the only PDF beside them, or one level higher."""
    by_folder: defaultdict[PurePosixPath, Paths] = defaultdict(list)
    for path in pdfs:
        by_folder[path.parent].append(path)
    groups: defaultdict[PurePosixPath, list[Place]] = defaultdict(list)
    for place in places:
        beside = (by_folder[folder] for folder in place.path.parents[:2])
        nearest: Paths = next(filter(None, beside), [])
        if len(nearest) == 1:
            groups[nearest[0]].append(place)
    return groups
