"""Join a problem with what its repository keeps elsewhere under its name: Rime's built tests, statements and programs."""

from collections import defaultdict
from pathlib import Path, PurePosixPath

from contests.importing.formats import Format, plain, rime
from contests.importing.formats.account import has_judging_code, is_for_preparing, is_like_jury_program
from contests.importing.formats.documents import SOLUTION_HEADING, is_only_statement, text_of
from contests.importing.formats.evidence import may_solve
from contests.importing.formats.pairs import say_the_same
from contests.importing.formats.programs import HEADERS, family_of
from contests.importing.formats.source import beginning, listed
from contests.importing.formats.statements import PICTURES, REFERENCE
from contests.importing.problems.booklets import with_booklets_commands
from contests.importing.problems.copies import is_public
from contests.importing.problems.namesakes import Files, files_by_owner
from contests.importing.problems.places import Place, Workspace, by_name
from contests.importing.problems.unpacking import target_within

STRAY_CHECKER = "These look like its checker or grader, but lie outside its folder and are not used"
MAX_SOLUTIONS = 10
"""For one problem. A folder can hold the programs of a whole class."""

MAX_COMPARED = 20
"""Of the folders or documents with a problem's name. A repository of many contests has many."""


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
    sizes = {path.stat().st_size for path in _handwritten_inputs(problem)}
    fits = {}
    for place in namesakes:
        shared = sizes & {given.stat().st_size for given, _ in place.tests}
        if shared or not sizes:
            fits[place] = (len(shared), len(set(place.path.parents) & set(problem.path.parents)), len(place.tests))
    return max(fits, key=fits.__getitem__, default=None)


def _handwritten_inputs(problem: Place) -> list[Path]:
    return [path for path in rime.testset_of(problem.folder).glob("*.in") if path.is_file()]


def _has_handwritten_inputs(tests: Place, problem: Place) -> bool:
    """Return True if a folder of tests was built from the problem as it is now."""
    built = {given.name: given for given, _ in tests.tests}
    inputs = _handwritten_inputs(problem)
    return bool(inputs) and all(path.name in built and say_the_same(path, built[path.name]) for path in inputs)


def _join(problem: Place, tests: Place, workspace: Workspace) -> None:
    built = f"{rime.BUILT}/{rime.testset_of(problem.folder).name}"
    files = by_name(problem.files, problem.folder)
    pairs = [path for pair in tests.tests for path in pair]
    files |= {f"{built}/{name}": path for name, path in by_name(pairs, tests.folder).items()}
    sentence = f"Its tests are not built in its own folder, so those in {tests.key} are taken."
    if _has_handwritten_inputs(tests, problem):
        problem.notes.append(sentence)
    else:
        problem.add_doubt(sentence)
    problem.move_to(workspace.assemble(problem.folder.name, files))
    # Releases up to 0.3.0 imported the folder of tests alone. Under its name, the whole problem replaces that one.
    problem.name = tests.name
    problem.rival_of = tests.rival_of


def join_statements(places: list[Place], documents: Files, workspace: Workspace) -> None:
    """Give a problem without a document the only one that bears its name, such as `tex/sum.tex`."""
    public = [(path, file) for path, file in documents if not plain.SECRET_TEXT.search(str(path))]
    files = [file for _, file in documents]
    for place, namesakes in files_by_owner(public, places).items():
        if place.has_document or len(namesakes) > MAX_COMPARED:
            continue
        found = namesakes
        if not _are_one_document(found):
            # Figures and pieces of a text bear the problem's name too.
            found = [(path, file) for path, file in found if is_only_statement(text_of(file))]
        if _are_one_document(found):
            _take_statement(place, found, files, workspace)


def _are_one_document(documents: Files) -> bool:
    """A source and the PDF that was built from it are one document."""
    return len({path.with_suffix("") for path, _ in documents}) == 1


def _take_statement(
    place: Place,
    found: Files,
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


def join_programs(places: list[Place], programs: Files) -> None:
    """Give a folder of tests the solutions and the checker that bear its name, such as `Code/AC/SUM.cpp`."""
    sources = [(path, file) for path, file in programs if path.suffix not in HEADERS]
    for place, found in files_by_owner(sources, places).items():
        judging = [(path, file) for path, file in found if _may_take_part_in_judging(path, file)]
        if judging and _lacks_checker(place):
            _take_checker(place, judging)
        if place.format in (Format.PLAIN, Format.THEMIS):
            _take_solutions(place, [one for one in found if one not in judging])


def _may_take_part_in_judging(path: PurePosixPath, file: Path) -> bool:
    """A folder such as `judges/` holds solutions, so the text must agree with the name."""
    is_named_so = is_like_jury_program(Path(*path.parts[-3:]))
    return has_judging_code(file) or (is_named_so and not may_solve(file))


def _lacks_checker(place: Place) -> bool:
    """The settings of other formats say how the output is checked."""
    if place.format not in (Format.PLAIN, Format.NATIVE):
        return False
    names = [path.relative_to(place.folder) for path in place.files if family_of(path)]
    return not any(map(is_like_jury_program, names))


def _take_checker(place: Place, judging: Files) -> None:
    names = listed([str(path) for path, _ in judging])
    _, file = judging[0]
    if place.format is Format.PLAIN and len(judging) == 1 and plain.is_testlib_checker(file):
        place.beside[f"checker{file.suffix}"] = file
        place.notes.append(f"Its checker is {names}, because of its name.")
    else:
        place.notes.append(f"warning: {STRAY_CHECKER}: {names}.")


def _take_solutions(place: Place, programs: Files) -> None:
    solutions = [one for one in programs if not is_for_preparing(Path(*one[0].parts[-3:]))]
    solutions = solutions[:MAX_SOLUTIONS]
    for at, (path, file) in enumerate(solutions, start=1):
        place.beside[f"solutions/{at}-{path.parent.name}-{file.name}"] = file
    if solutions:
        names = listed([str(path) for path, _ in solutions])
        place.notes.append(f"Tried as solutions, because of their names: {names}.")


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
