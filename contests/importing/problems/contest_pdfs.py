"""Give the problems without a statement the PDF of their whole contest."""

from collections import defaultdict
from pathlib import Path, PurePosixPath

from contests.importing.formats import plain
from contests.importing.formats.documents import MAX_CONTEST_PAGES, is_only_statement, letters_of, text_of
from contests.importing.formats.source import beginning
from contests.importing.problems.namesakes import Files, Name
from contests.importing.problems.places import Place

SHARED_PDF = "lies beside the problems, so each shows it whole as its statement."
MAX_READ = 12
"""For one drop. Reading a contest's PDF takes seconds."""

MIN_TITLE_BYTES = 6
MIN_SAMPLE_LETTERS = 8
"""A shorter title or sample can be in any text by chance."""

MAX_SAMPLE_BYTES = 2000


def join_contest_pdfs(places: list[Place], documents: Files) -> None:
    """Take the PDF that names the problems or prints their samples, or else the only one beside them."""
    pdfs = _Pdfs(documents)
    contests: defaultdict[PurePosixPath, list[Place]] = defaultdict(list)
    for place in places:
        if pdfs.files and place.format and place.ticked:
            contests[place.path.parent].append(place)
    undescribed = []
    for folder, problems in contests.items():
        lacking = [place for place in problems if not place.has_document]
        path = pdfs.about(lacking, folder)
        if path:
            pdfs.give(path, lacking)
        else:
            undescribed += problems
    for path, problems in _by_only_pdf(undescribed, list(pdfs.files)).items():
        if len(problems) > 1 and not any(place.has_document for place in problems):
            pdfs.give(path, problems)


class _Pdfs:
    """The PDFs outside all problems that are not named as editorials. Each is read once."""

    def __init__(self, documents: Files) -> None:
        self.files: dict[PurePosixPath, Path] = {}
        self._texts: dict[PurePosixPath, str] = {}
        for path, file in documents:
            if path.suffix.lower() == ".pdf" and not plain.SECRET_TEXT.search(path.name):
                self.files[path] = file

    def about(self, problems: list[Place], folder: PurePosixPath) -> PurePosixPath | None:
        """Return the PDF that describes most of a folder's problems, and more than half of them."""
        marks = list(map(_marks_of, problems))
        if not any(marks):
            return None
        ranks = {}
        for path in self._near(folder):
            if path not in self._texts and len(self._texts) >= MAX_READ:
                continue
            text = self._text(path)
            letters = letters_of(text)
            described = sum(any(mark in letters for mark in own) for own in marks)
            if 2 * described > len(problems) and is_only_statement(text, is_whole=True):
                ranks[path] = described
        return max(ranks, key=ranks.__getitem__, default=None)

    def give(self, path: PurePosixPath, problems: list[Place]) -> None:
        note = f"{path} {SHARED_PDF}"
        if not is_only_statement(self._text(path), is_whole=True):
            note = f"warning: {note} Check that teams may see it."
        for place in problems:
            place.beside["statement.pdf"] = self.files[path]
            place.notes.append(note)

    def _near(self, folder: PurePosixPath) -> list[PurePosixPath]:
        """Return the PDFs at or below the folder's parent. The nearest come first, and of those the largest."""
        public = [path for path in self.files if not plain.SECRET_TEXT.search(str(path))]
        near = [path for path in public if folder.parent in path.parents]
        near.sort(key=lambda path: self.files[path].stat().st_size, reverse=True)
        return sorted(near, key=lambda path: (folder not in path.parents, len(path.parts)))

    def _text(self, path: PurePosixPath) -> str:
        if path not in self._texts:
            self._texts[path] = text_of(self.files[path], max_pages=MAX_CONTEST_PAGES)
        return self._texts[path]


def _marks_of(place: Place) -> list[str]:
    """Return the letters by which a problem's statement can be told: of its titles, and of its smallest test."""
    titles = Name.of(place.folder.name).titles | {letters_of(place.stated_title)}
    marks = [title for title in titles if len(title.encode()) >= MIN_TITLE_BYTES]
    inputs = [given for given, _ in place.tests if given.stat().st_size <= MAX_SAMPLE_BYTES]
    samples = [given for given in inputs if plain.is_sample(given, place.folder)]
    for given in (samples or inputs)[:2]:
        letters = letters_of(beginning(given))
        if len(letters) >= MIN_SAMPLE_LETTERS:
            marks.append(letters)
    return marks


def _by_only_pdf(places: list[Place], pdfs: list[PurePosixPath]) -> dict[PurePosixPath, list[Place]]:
    """Group the problems by the only PDF beside them, or one level higher."""
    by_folder: defaultdict[PurePosixPath, list[PurePosixPath]] = defaultdict(list)
    for path in pdfs:
        by_folder[path.parent].append(path)
    groups: defaultdict[PurePosixPath, list[Place]] = defaultdict(list)
    for place in places:
        nearest = next(filter(None, map(by_folder.get, place.path.parents[:2])), [])
        if len(nearest) == 1:
            groups[nearest[0]].append(place)
    return groups
