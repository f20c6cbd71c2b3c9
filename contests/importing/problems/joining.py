"""Join a problem with the built tests, statements and programs that lie elsewhere."""

from collections import defaultdict
from pathlib import Path, PurePosixPath

from contests.importing.formats import Format, plain, rime
from contests.importing.formats.account import (
    has_judging_code,
    is_for_preparing,
    is_like_jury_program,
)
from contests.importing.formats.documents import SOLUTION_HEADING, holds_only_statement, text_of
from contests.importing.formats.evidence import may_solve
from contests.importing.formats.pairs import say_the_same
from contests.importing.formats.programs import HEADERS, family_of
from contests.importing.formats.source import beginning
from contests.importing.formats.stated_limits import MEMLIMIT
from contests.importing.formats.statements import (
    PICTURES,
    REFERENCE,
    SECRET_TEXT,
    STATEMENT_WORD,
    kind_of,
)
from contests.importing.problems.booklets import with_booklets_commands
from contests.importing.problems.copies import is_public
from contests.importing.problems.namesakes import Files, Namesake, files_by_owner
from contests.importing.problems.places import Place, Workspace, by_name
from contests.importing.problems.rounds import says_what_it_holds
from contests.importing.problems.unpacking import target_within
from runners.agent.packages.icpc.domjudge import INI
from runners.agent.packages.icpc.limits import TIMELIMIT
from runners.agent.rules.findings import choice, listed, warning

STRAY_CHECKER = "These look like its checker or grader, but lie outside its folder and are not used"
NOT_JOINED = "The files beside its tests are not used, since these folders look like other problems"
MAX_SOLUTIONS = 10
"""For one problem. A folder can hold the programs of a whole class."""

MAX_COMPARED = 20
"""The most folders or documents with one problem's name that are compared."""


def join_with_folder(tests: Place, around: Place, workspace: Workspace, *, without: Path) -> bool:
    """Give mere tests the other files of the folder around them. Return True if that was done."""
    if tests.format is not Format.PLAIN or (tests.folder / INI).exists():
        return False
    files = _beside_tests(around, without)
    if tests.has_document:
        # They are a whole problem, which gets no other statement or solutions.
        own = {path.name for path in tests.files}
        unused = [name for name, path in files.items() if _is_named_as_checker(path) and path.name not in own]
        if unused:
            tests.notes.append(warning("stray checker", STRAY_CHECKER, unused, basis="name"))
        return False
    if other_problems := _problems_among(files):
        tests.notes.append(warning("not joined", NOT_JOINED, other_problems, basis="name"))
        return False
    graders = plain.graders_among([*files.values(), *tests.files])
    own_checkers = [path for path in tests.files if _is_named_as_checker(path) and path not in graders]
    checkers = [name for name, path in files.items() if _is_named_as_checker(path) and path not in graders]
    if own_checkers:
        # The tests keep their own checker. A copy of it adds nothing.
        stray = [name for name in checkers if not say_the_same(files[name], own_checkers[0])]
    else:
        # Only one checker of testlib can be called. With any other, the problem would be refused.
        is_usable = len(checkers) == 1 and plain.is_testlib_checker(files[checkers[0]])
        stray = [] if is_usable else checkers
    if stray:
        tests.notes.append(warning("stray checker", STRAY_CHECKER, stray, basis="name"))
    if stray or own_checkers:
        files = {name: path for name, path in files.items() if name not in checkers}
    for name, path in by_name(tests.files, tests.folder).items():
        files[f"tests/{name}"] = path
    files |= _limit_files(around) | _limit_files(tests)
    tests.move_to(workspace.assemble(around.name, files))
    tests.home, tests.around = (around.folder, around.root), around
    return True


def _beside_tests(around: Place, without: Path) -> dict[str, Path]:
    """Return a folder's other files by their new names. Of its own tests only those for teams stay, as samples."""
    files = by_name([path for path in around.files if not path.is_relative_to(without)], around.folder)
    for path in {path for pair in around.tests for path in pair}:
        name = str(path.relative_to(around.folder))
        if files.pop(name, None) and is_for_teams(path, around.folder):
            files[name if plain.is_sample(path, around.folder) else f"samples/{name}"] = path
    return files


def is_for_teams(test: Path, folder: Path) -> bool:
    return plain.is_sample(test, folder) or bool(plain.PUBLIC_FOLDER.fullmatch(test.parent.name))


def _is_named_as_checker(path: Path) -> bool:
    return bool(family_of(path) and plain.JURY_PROGRAM.fullmatch(path.stem))


def _limit_files(place: Place) -> dict[str, Path]:
    """Return the hidden files with limits, which a place's list of files leaves out."""
    paths = [place.folder / TIMELIMIT, place.folder / MEMLIMIT]
    found = [path for path in paths if path.is_file() and target_within(path, place.root)]
    return by_name(found, place.folder)


def _problems_among(files: dict[str, Path]) -> list[str]:
    """Return the subfolders that have their own statement and programs, although no tests."""
    described, with_programs = set(), set()
    for name, path in files.items():
        folder, is_below, _ = name.partition("/")
        if not is_below or says_what_it_holds(folder):
            continue
        if plain.is_document(path) and STATEMENT_WORD.search(path.stem):
            described.add(folder)
        if family_of(path):
            with_programs.add(folder)
    return sorted(described & with_programs)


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
    if not inputs or any(path.name not in built for path in inputs):
        return False
    return all(say_the_same(path, built[path.name]) for path in inputs)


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
    """Give a problem without a document the one that bears its name, such as `tex/sum.tex`."""
    public = [(path, file) for path, file in documents if not SECRET_TEXT.search(str(path))]
    files = [file for _, file in documents]
    for place, fitting in files_by_owner(public, places).items():
        certain = [one for one in fitting if one.is_certain]
        # Beside `1-2.md`, the documents that share only the number 1 with the problem `1-2` are not rivals.
        namesakes = certain if any(one.path.stem == place.folder.name for one in certain) else fitting
        if place.has_document or len(namesakes) > MAX_COMPARED:
            continue
        if found := _statement_among(namesakes):
            _take_statement(place, found, files, workspace)


def _statement_among(namesakes: list[Namesake]) -> list[Namesake]:
    """Return the forms of one document. Figures, pieces and translations bear the name too."""
    shortest = min((one.path.stem for one in namesakes), key=len)
    originals = [one for one in namesakes if one.path.stem == shortest]
    others_are_translations = all(one.path.stem.startswith(shortest) for one in namesakes)
    if others_are_translations and _are_one_document(originals):
        return originals
    statements = [one for one in namesakes if holds_only_statement(one.file)]
    return statements if _are_one_document(statements) else []


def _are_one_document(documents: list[Namesake]) -> bool:
    """Return True if the files differ only in their endings, as a source and its PDF do."""
    return len({one.path.with_suffix("") for one in documents}) == 1


def _take_statement(
    place: Place,
    found: list[Namesake],
    others: list[Path],
    workspace: Workspace,
) -> None:
    names = listed(_paths(found))
    texts = [text_of(one.file) for one in found]
    if any(map(SOLUTION_HEADING.search, texts)):
        place.notes.append(f"{names} is not taken as its statement, since it explains a solution.")
        return
    for one in found:
        whole = with_booklets_commands(one.file, others, workspace)
        files = _pictures(one.file) | {f"statement{kind_of(one.file)}": whole}
        place.beside |= {f"statement/{name}": path for name, path in files.items()}
    note = f"{names} is taken as its statement."
    text = "{files} is taken as its statement. Check that"
    if not all(holds_only_statement(one.file) for one in found):
        note = warning("statement", f"{text} teams may see it.", _paths(found), basis="name")
    elif not found[0].is_certain:
        note = warning("namesake", f"{text} it is this problem's.", _paths(found), basis="name")
    place.notes.append(note)


def join_programs(places: list[Place], programs: Files) -> None:
    """Give a folder of tests the solutions and the checker that bear its name."""
    sources = [(path, file) for path, file in programs if path.suffix not in HEADERS]
    owned = files_by_owner(sources, places)
    # A lost checker changes verdicts, so even one that seems to be another round's gets a warning.
    of_any_round = files_by_owner(sources, places, of_any_round=True)
    for place in places:
        judging = _judging_among(owned[place]) or _judging_among(of_any_round[place])
        if judging and _lacks_checker(place):
            _take_checker(place, judging)
        if place.format in (Format.PLAIN, Format.THEMIS):
            _take_solutions(place, [one for one in owned[place] if one not in judging])


def _judging_among(programs: list[Namesake]) -> list[Namesake]:
    return list(filter(_may_take_part_in_judging, programs))


def _may_take_part_in_judging(program: Namesake) -> bool:
    """Judge by the text as well as the name, since a folder such as `judges/` holds solutions."""
    if has_judging_code(program.file):
        return True
    return is_like_jury_program(_ending_of(program.path)) and not may_solve(program.file)


def _ending_of(path: PurePosixPath) -> Path:
    """Return a file's name with its two nearest folders, which can say what it is for."""
    return Path(*path.parts[-3:])


def _lacks_checker(place: Place) -> bool:
    """Return True if a problem has no checker, and no settings that would rule one out."""
    if place.format is Format.NATIVE:
        has_own_format = (place.folder / "config.yml").exists()
        return not has_own_format and not any(place.folder.glob("output_validator*/*"))
    return place.format is Format.PLAIN and not any(map(_is_named_as_checker, place.files))


def _take_checker(place: Place, judging: list[Namesake]) -> None:
    first, *others = judging
    is_usable = place.format is Format.PLAIN and plain.is_testlib_checker(first.file)
    if is_usable and first.is_certain and not others:
        place.beside[f"checker{first.file.suffix}"] = first.file
        # Juries patch the library, and the checker may not compile with another.
        library = target_within(first.file.with_name("testlib.h"), first.file.parent)
        if library and library.is_file():
            place.beside["testlib.h"] = library
        text = "Its checker is {files}, because of its name."
        place.notes.append(choice("checker", text, _paths(judging), basis="name"))
    else:
        place.notes.append(warning("stray checker", STRAY_CHECKER, _paths(judging), basis="name"))


def _take_solutions(place: Place, programs: list[Namesake]) -> None:
    solutions = [one for one in programs if not is_for_preparing(_ending_of(one.path))]
    solutions = solutions[:MAX_SOLUTIONS]
    for at, one in enumerate(solutions, start=1):
        place.beside[f"solutions/{at}-{one.path.parent.name}-{one.file.name}"] = one.file
    if solutions:
        place.notes.append(f"Tried as solutions, because of their names: {listed(_paths(solutions))}.")


def _paths(namesakes: list[Namesake]) -> list[str]:
    return [str(one.path) for one in namesakes]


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
