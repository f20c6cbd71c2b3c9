"""Join a problem with what its repository keeps elsewhere under its name: Rime's built tests, statements and solutions."""

from collections import Counter, defaultdict
from pathlib import Path, PurePosixPath

from contests.importing.formats import IMPORTERS, Format, plain, rime
from contests.importing.formats.account import is_for_preparing, is_like_jury_program
from contests.importing.formats.documents import (
    MAX_CONTEST_PAGES,
    SOLUTION_HEADING,
    is_only_statement,
    text_of,
)
from contests.importing.formats.source import beginning, listed
from contests.importing.formats.statements import PICTURES, REFERENCE
from contests.importing.problems.booklets import with_booklets_commands
from contests.importing.problems.copies import is_public
from contests.importing.problems.places import Place, Workspace, by_name
from contests.importing.problems.unpacking import target_within

Documents = list[tuple[PurePosixPath, Path]]
"""Files that could be statements, with their paths in the drop."""

SHARED_PDF = "lies beside the problems, so each shows it whole as its statement."
MAX_SOLUTIONS = 10
"""For one problem. A folder can hold the programs of a whole class."""

MAX_COMPARED = 20
"""Of the folders with a problem's name. A repository with many contests has one for each."""


def join_built_tests(places: list[Place], workspace: Workspace) -> list[Place]:
    """Give each Rime problem without built tests the folder of tests that has its name. Return the places that are left."""
    folders: defaultdict[str, list[Place]] = defaultdict(list)
    for place in places:
        if place.format is Format.PLAIN and place.ticked and not is_public(place):
            folders[place.path.name.casefold().removesuffix(".zip")].append(place)
    taken: set[Place] = set()
    for problem in places:
        if problem.format is not Format.RIME or (problem.folder / rime.BUILT).exists():
            continue
        namesakes = [one for name in sorted(rime.names_of(problem.folder)) for one in folders[name][:MAX_COMPARED]]
        tests = _built_tests(problem, [one for one in namesakes if one not in taken])
        if tests:
            taken.add(tests)
            _join(problem, tests, workspace)
    return [place for place in places if place not in taken]


def _built_tests(problem: Place, namesakes: list[Place]) -> Place | None:
    """Return the folder that has most of the problem's handwritten inputs, by their sizes. If it has none, it is another problem's."""
    inputs = [path for path in rime.testset_of(problem.folder).glob("*.in") if path.is_file()]
    sizes = {path.stat().st_size for path in inputs}
    fits = {}
    for place in namesakes:
        shared = sizes & {given.stat().st_size for given, _ in place.tests}
        if shared or not sizes:
            fits[place] = (len(shared), len(set(place.path.parents) & set(problem.path.parents)), len(place.tests))
    return max(fits, key=fits.__getitem__, default=None)


def _join(problem: Place, tests: Place, workspace: Workspace) -> None:
    built = f"{rime.BUILT}/{rime.testset_of(problem.folder).name}"
    files = by_name(problem.files, problem.folder)
    pairs = [path for pair in tests.tests for path in pair]
    files |= {f"{built}/{name}": path for name, path in by_name(pairs, tests.folder).items()}
    problem.move_to(workspace.assemble(problem.folder.name, files))
    problem.add_doubt(f"Its tests are not built in its own folder, so those in {tests.key} are taken.")
    # Releases up to 0.3.0 imported the folder of tests alone. Under its name, the whole problem replaces that one.
    problem.name = tests.name
    problem.rival_of = tests.rival_of


def join_statements(places: list[Place], documents: Documents, workspace: Workspace) -> None:
    """Give a problem without a document the only one that has its name, such as `tex/sum.tex`."""
    named: defaultdict[str, Documents] = defaultdict(list)
    for path, file in documents:
        if not any(map(plain.SECRET_TEXT.search, path.parts)):
            named[path.stem.casefold()].append((path, file))
    files = [file for _, file in documents]
    # For other formats than Rime, this is just the folder's name.
    names = {place: rime.names_of(place.folder) for place in places if place.format in IMPORTERS}
    claims: defaultdict[str, list[Place]] = defaultdict(list)
    for place, own in names.items():
        for name in own if place.ticked else ():
            claims[name].append(place)
    for place, own in names.items():
        free = [name for name in sorted(own) if _has_best_claim(place, claims[name])]
        found = [document for name in free for document in named[name]]
        # A source and the PDF that was built from it are one document.
        if len({path.with_suffix("") for path, _ in found}) == 1 and not _has_document(place):
            _take_statement(place, found, files, workspace)


def _has_best_claim(place: Place, namesakes: list[Place]) -> bool:
    """Beside a package, a mere folder of tests with its name is most likely an export."""
    others = [other for other in namesakes if other is not place]
    return all(place.is_package and not other.is_package for other in others)


def _take_statement(
    place: Place,
    found: Documents,
    others: list[Path],
    workspace: Workspace,
) -> None:
    names = listed([str(path) for path, _ in found])
    texts = [text_of(file) for _, file in found]
    if any(map(SOLUTION_HEADING.search, texts)):
        place.notes.append(f"{names} is not taken as its statement, since it explains a solution.")
        return
    for _, file in found:
        whole = with_booklets_commands(file, others, workspace)
        files = _pictures(file) | {f"statement{file.suffix.lower()}": whole}
        place.beside |= {f"statement/{name}": path for name, path in files.items()}
    note = f"{names} is taken as its statement."
    if not all(map(is_only_statement, texts)):
        note = f"warning: {note} Check that teams may see it."
    place.notes.append(note)


def join_solutions(places: list[Place], programs: Documents) -> None:
    """Give a folder of tests the sources that lie outside all problems and have its name, such as `Code/AC/SUM.cpp`."""
    folders = [place for place in places if place.format in (Format.PLAIN, Format.THEMIS) and place.ticked]
    claims = Counter(place.folder.name.casefold() for place in folders)
    named: defaultdict[str, Documents] = defaultdict(list)
    for path, file in programs:
        if not is_like_jury_program(Path(*path.parts[-2:])) and not is_for_preparing(Path(*path.parts[-2:])):
            named[path.stem.casefold()].append((path, file))
    for place in folders:
        name = place.folder.name.casefold()
        found = named[name][:MAX_SOLUTIONS] if claims[name] == 1 else []
        for at, (path, file) in enumerate(found, start=1):
            place.beside[f"solutions/{at}-{path.parent.name}-{file.name}"] = file
        if found:
            place.notes.append(f"Tried as solutions, because of their names: {listed([str(path) for path, _ in found])}.")


def join_contest_pdf(places: list[Place], documents: Documents) -> None:
    """Give the problems of one folder the only PDF beside them, or one level higher, if none of them has a document of its own."""
    pdfs: defaultdict[PurePosixPath, Documents] = defaultdict(list)
    for path, file in documents:
        if path.suffix.lower() == ".pdf" and not plain.SECRET_TEXT.search(path.name):
            pdfs[path.parent].append((path, file))
    contests: defaultdict[PurePosixPath, list[Place]] = defaultdict(list)
    for place in places:
        if pdfs and place.format and place.ticked:
            above = next((above for above in place.path.parents[:2] if above in pdfs), None)
            if above is not None and len(pdfs[above]) == 1:
                contests[above].append(place)
    for folder, problems in contests.items():
        if len(problems) < 2 or any(map(_has_document, problems)):
            continue
        path, file = pdfs[folder][0]
        note = f"{path} {SHARED_PDF}"
        if not is_only_statement(text_of(file, max_pages=MAX_CONTEST_PAGES)):
            note = f"warning: {note} Check that teams may see it."
        for place in problems:
            place.beside["statement.pdf"] = file
            place.notes.append(note)


def _has_document(place: Place) -> bool:
    files = [*place.files, *place.beside.values()]
    return place.format is Format.FPS or any(map(plain.is_document, files))


def _pictures(statement: Path) -> dict[str, Path]:
    """Return the pictures that a statement shows, if they lie in or below its folder."""
    pictures = {}
    for reference in REFERENCE.finditer(beginning(statement)):
        name = PurePosixPath(reference["name"])
        if name.suffix.lower() not in PICTURES or name.is_absolute() or ".." in name.parts or "\0" in str(name):
            continue
        path = target_within(statement.parent / name, statement.parent)
        if path and path.is_file():
            pictures[str(name)] = path
    return pictures
