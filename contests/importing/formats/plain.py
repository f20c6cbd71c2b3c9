"""Read a folder of inputs and answers, in which only the names say what the files are."""

import re
from collections.abc import Collection, Iterable
from pathlib import Path

from contests.importing.formats.documents import (
    ALLOWED_ERROR,
    ANY_ANSWER,
    FIXED_DIGITS,
    NUMBER_WORDS,
    holds_only_statement,
    statements_text,
)
from contests.importing.formats.evidence import is_compilers_output, modules_driven_by
from contests.importing.formats.graders import GRADER_LANGUAGES, include
from contests.importing.formats.pairs import by_test, pairs_among, say_the_same
from contests.importing.formats.problem import Checking, Files, Group, Problem, Solution, Test
from contests.importing.formats.programs import family_of, headers_beside, mentions
from contests.importing.formats.source import Source, Unconvertible, beginning, files_below, is_visible, limit, natural
from contests.importing.formats.statements import (
    KINDS,
    SECRET_HEADING,
    SECRET_TEXT,
    STATEMENT_WORD,
    USUAL_NAMES,
    named_statements,
    statement,
)
from contests.importing.formats.testlib import with_header
from runners.agent.packages.digests import digest_of_file
from runners.agent.packages.icpc.domjudge import DEFAULT_PROGRAMS, INI, read_ini, read_name
from runners.agent.packages.icpc.included_names import missing_files
from runners.agent.rules.findings import choice, listed, warning
from runners.agent.rules.language_table import known_language

TEST_FOLDER = re.compile(
    r"(?:tests?[-_ ]?)?(?:data|cases)?|in|out|ans|secret|(?:input|output|answer|sample|example)s?"
    r"|io|test[-_ ]?files|(?:sample|judge|secret|hidden)[-_ ]?(?:data|tests|cases)|test(?:es|y|en|f[aä]e?lle)|pruebas|casos|тесты",
    re.IGNORECASE,
)
OFFICE_ENDINGS = frozenset({".doc", ".docx", ".odt", ".rtf"})
MAVEN_FOLDERS = ("src/test", "src/main/resources")
GROUP_FOLDER = re.compile(r"(?:sub[-_ ]?(?:task)?|st|group|batch)[-_ ]?[0-9]+|public|private|hidden|pretests", re.IGNORECASE)
"""A folder with some of a problem's tests."""

SIZE_OF_TESTS = re.compile(r"(?:tiny|small|medium|large|big|huge|random|manual|edge|corner)[-_ ]?(?:tests?|cases?)?[0-9]*", re.IGNORECASE)
CASE_FOLDER = re.compile(r"(?:test|case|test[-_ ]?case|tc|sample|example)[-_ ]?[0-9]+", re.IGNORECASE)
"""A folder with one test."""

STALE_FOLDER = re.compile(r"(?:.*[-_ .])?(?:old|te?mp|backup|bak)[-_ ]?[0-9]*|old[-_ ].*|test-classes", re.IGNORECASE)
"""A folder with earlier tests, or with a tool's copy of them."""

SAMPLE = re.compile(r"(?<![a-z])(?:sample|example)s?(?![a-z])", re.IGNORECASE)
ONLY_SAMPLES = "All tests are named as samples. Check that the real tests are not missing."
MODEL_SOLUTION = re.compile(r"sol|solution|soluzione|model|std|ac|accepted|correct", re.IGNORECASE)
MAX_ANSWERS_READ = 200
DECIMAL = re.compile(r"(?<!\S)-?[0-9]+\.[0-9]+(?:[eE][-+]?[0-9]+)?(?!\S)")
LONG_DECIMAL = re.compile(r"(?<!\S)-?[0-9]+\.[0-9]{4,}(?:[eE][-+]?[0-9]+)?(?!\S)")
EXACT_DIGITS = "Programs must print exactly the digits of the answers. If they may differ, set an Allowed error or add a checker"
UNKNOWN_DOCUMENT = "The only document is taken as the statement. Check that teams may see it"
WITHOUT_PARTNER = "Left out, because the matching input or answer is missing"
NO_OTHER_ANSWER = "Without a checker, only one answer is accepted. But the statement says"
HAS_MAIN = rb"\bmain\s*\("
PUBLIC_FOLDER = re.compile(r"public|contestants?|participants?|downloads?|handouts?|attachments|samples?", re.IGNORECASE)
"""Such a folder usually holds the files that teams get."""

JURY_PROGRAM = re.compile(r"check(?:er)?|chk|spj|interactor|grader|manager", re.IGNORECASE)


def is_problem(folder: Path) -> bool:
    """Return True if tests lie in the folder, in subfolders named for them, or in the only subfolder beside a statement."""
    files, folders = entries_of(folder)
    if pairs_among(files, folder):
        return True
    has_statement = any(map(is_document, files))
    with_tests = [below for below in folders if not below.is_symlink()]
    if len(with_tests) > 1 and _are_parts_of_one(with_tests, files):
        return True
    for below in folders:
        if TEST_FOLDER.fullmatch(below.name):
            files += files_below(below)
        elif has_statement and len(folders) == 1:
            files += entries_of(below)[0]
        elif below.is_symlink():
            continue
        elif holds_one_test(below) or (GROUP_FOLDER.fullmatch(below.name) and is_problem(below)):
            return True
    for name in MAVEN_FOLDERS:
        files += files_below(folder / name)
    return bool(pairs_among(files, folder))


def _are_parts_of_one(folders: list[Path], files: list[Path]) -> bool:
    """Return True for folders with nothing but tests, if they are named like `small/` or lie beside a single problem's statement."""
    # Beside A/ and B/, a statement is that of the whole contest.
    are_letters = all(len(below.name) == 1 and below.name.isalpha() for below in folders)
    is_described = not are_letters and any(is_document(path) and path.stem.lower() == "statement" for path in files)
    parts = 0
    for below in folders:
        if not is_described and not SIZE_OF_TESTS.fullmatch(below.name):
            continue
        inside, deeper = entries_of(below)
        if pairs_among(inside, below):
            if deeper or any(family_of(path) or is_document(path) for path in inside):
                return False
            parts += 1
    return parts > 1 and (is_described or parts == len(folders))


def holds_one_test(folder: Path) -> bool:
    """Return True for the folder of a single test, such as `test01/`, or `1/` with nothing but `input.txt` and `output.txt`."""
    is_number = folder.name.isdecimal()
    if not is_number and not CASE_FOLDER.fullmatch(folder.name):
        return False
    files, folders = entries_of(folder)
    pairs = pairs_among(files, folder)
    if folders or len(pairs) != 1:
        return False
    if pairs[0][0].stem.casefold() == folder.parent.name.casefold() != folder.name.casefold():
        return True  # SUM/test01/SUM.in
    if is_number:
        return len(files) == 2 and not re.search("[0-9]", files[0].name)
    return not any(family_of(path) or is_document(path) for path in files)


def is_document(path: Path) -> bool:
    """Return True for a file that could be a statement."""
    stem, kind = path.stem.lower(), path.suffix.lower()
    if kind == ".txt":
        return USUAL_NAMES.issuperset(words_of(stem))
    return kind in KINDS and stem != "readme"


def is_office_statement(name: Path) -> bool:
    """Return True for a word processor's file that could be a statement. It cannot be shown."""
    return name.suffix.lower() in OFFICE_ENDINGS and not SECRET_TEXT.search(str(name))


def entries_of(folder: Path) -> tuple[list[Path], list[Path]]:
    """Return the visible files and subfolders of a folder."""
    paths = [path for path in folder.glob("*") if is_visible(Path(path.name))]
    return list(filter(Path.is_file, paths)), list(filter(Path.is_dir, paths))


def have_input(inputs: Iterable[Path]) -> bool:
    """Return False if all are empty. A program that reads nothing needs no further test."""
    return any(beginning(path).strip() for path in inputs)


def is_sample(test: Path, root: Path) -> bool:
    """Return True if a test's name or its folder below `root` calls it a sample."""
    return bool(SAMPLE.search(str(test.relative_to(root))))


def current_files(files: list[Path], root: Path) -> list[Path]:
    """Return the files that a problem's tests are taken from: no attachments, and no folders like `old/` beside the real tests."""
    files = [path for path in files if path.relative_to(root).parts[0] != "attachments"]
    current = [path for path in files if not any(map(STALE_FOLDER.fullmatch, path.relative_to(root).parts[:-1]))]
    if len(current) == len(files):
        return files
    has_real_tests = any(not is_sample(given, root) for given, _ in pairs_among(current, root))
    return current if has_real_tests else files


def read(source: Source) -> Problem:
    attachments = source.tree("attachments")
    everything = [path for path in source.files(".", "**/*") if not is_compilers_output(path)]
    files = current_files(everything, source.root)
    left_out = set(everything) - set(files) - set(attachments.values())
    source.explained |= left_out & {path for pair in pairs_among(left_out, source.root) for path in pair}
    stale = {source.name(given.parent) for given in _new_inputs(left_out, files, source.root)}
    if stale:
        text = "The tests in {files} were left out, because the name suggests an old copy."
        source.warn("old tests", text, sorted(stale), basis="name")
    tests = {source.name(given): Test(given, answer) for given, answer in find_pairs(files, source)}
    samples = [name for name in tests if SAMPLE.search(name)]
    graders = graders_among(files)
    if len(samples) == len(tests):
        if have_input(test.input for test in tests.values() if test.input):
            source.warn("only samples", ONLY_SAMPLES, basis="name")
        samples = []
    source.notes.append(
        f"Shown to teams as samples, because of their names: {listed(samples)}."
        if samples
        else "No test is shown to teams. To show some, put them into a folder called samples."
    )
    problem = Problem(
        name=source.root.name,
        groups=[Group("", list(tests.values()))],
        samples=[tests[name] for name in samples],
        checking=_checking([path for path in files if path not in graders], source),
        text_tests=True,
        statements=_statements(files, list(tests.values()), source),
        attachments=attachments,
        solutions=named_solutions(files, source),
    )
    _take_settings(problem, source)
    if graders:
        _use_graders(problem, graders, source)
    else:
        _use_driver(problem, files, source)
    if problem.checking is None:
        answers = [test.answer for test in problem.tests if test.answer]
        source.notes += warnings_without_checker(statements_text(problem), answers, source.root)
    return problem


def _new_inputs(left_out: set[Path], taken: list[Path], root: Path) -> list[Path]:
    """Return the inputs of the tests that were left out, unless they are mere copies."""
    old = pairs_among(left_out, root)
    known = {tuple(map(digest_of_file, test)) for test in pairs_among(taken, root)} if old else set()
    return [test[0] for test in old if tuple(map(digest_of_file, test)) not in known]


def warnings_without_checker(text: str, answers: list[Path], root: Path) -> list[str]:
    """Warn if the statement's text or the answers suggest that other outputs are right too."""
    allows_error = bool(ALLOWED_ERROR.search(text))
    words = " ".join(text.split())
    counts = [] if allows_error else FIXED_DIGITS.findall(words.lower())
    demanded = {NUMBER_WORDS.get(count, count) for count in counts}
    warnings = warnings_of_decimals(answers, root, allows_error=allows_error, demanded=demanded)
    if found := ANY_ANSWER.search(words):
        quoted = f'"{found[0]:.60}"'
        warnings.append(warning("any answer", NO_OTHER_ANSWER, detail=quoted, basis="text"))
    return warnings


def _take_settings(problem: Problem, source: Source) -> None:
    """Take the title and the time limit from DOMjudge's file, if it lies beside the tests."""
    file = source.find(INI)
    if file is None:
        return
    source.used.add(file)
    settings = read_ini(source.root)
    problem.name = read_name(source.root) or problem.name
    problem.seconds = limit(settings.get("timelimit") or None, "timelimit")
    for key, default in DEFAULT_PROGRAMS.items():
        if settings.get(key, "") not in ("", default):
            source.note_ignored(INI, [key])


def graders_among(files: list[Path]) -> list[Path]:
    """Return the programs called grader, if one has the `main` that a solution in its language lacks. A checker can have that name too."""
    graders = [path for path in files if path.stem.lower() == "grader" and family_of(path) in GRADER_LANGUAGES]
    starting = {family_of(path) for path in graders if mentions(path, HAS_MAIN)}
    solutions = [path for path in files if _is_named_as_solution(path) and path not in graders]
    is_needed = any(family_of(path) in starting and not mentions(path, HAS_MAIN) for path in solutions)
    return graders if is_needed else []


def _use_graders(problem: Problem, graders: list[Path], source: Source) -> None:
    """Take those of one folder. The graders that teams get can check less than the jury's own, and are downloads."""
    public = [path for path in graders if PUBLIC_FOLDER.fullmatch(path.parent.name)]
    folder = next(iter([path for path in graders if path not in public] or public)).parent
    files = {path.name: path for path in graders if path.parent == folder}
    files |= {path.name: path for path in headers_beside(folder / "grader", source)}
    imported = missing_files(files, known_language("python3"), has_driver=True)
    include(problem, source, files, module=Path(imported[0]).stem if imported else source.root.name)
    for path in public:
        problem.attachments |= {one.name: one for one in (path, *headers_beside(path, source))}
    problem.solutions = [solution for solution in problem.solutions if solution.path not in graders]
    names = listed([source.name(path) for path in files.values()])
    source.notes.append(f"Compiled with submissions, since a solution has no main function: {names}.")


def _use_driver(problem: Problem, files: list[Path], source: Source) -> None:
    """In many courses pupils write a module, and the teacher's program imports it, reads the input and prints."""
    programs = [path for path in files if family_of(path) == "python" and path.parent == source.root]
    drivers = [(path, module) for path in programs for module in modules_driven_by(path, programs)]
    # A solution can import its own helpers too. The pupils' file is named after the problem, or its driver after it.
    drivers = [(path, module) for path, module in drivers if _is_exercise(module, path, source.root.name)]
    if len(drivers) != 1:
        return
    driver, module = drivers[0]
    include(problem, source, {driver.name: driver}, module=module.stem)
    others = [one for one in problem.solutions if one.path not in (driver, module)]
    problem.solutions = [*guessed_solutions([module], source), *others]
    text = "A program that imports another is taken as the grader, "
    text += "and teams send only that other file: {files} imports {detail}."
    source.notes.append(choice("grader", text, [driver.name], basis="text", detail=module.name))


def _is_exercise(module: Path, driver: Path, problem: str) -> bool:
    name = module.stem.casefold()
    return bool(MODEL_SOLUTION.fullmatch(name)) or name in problem.casefold() or name in driver.stem.casefold()


def warnings_of_decimals(answers: list[Path], root: Path, *, allows_error: bool, demanded: Collection[str] = ()) -> list[str]:
    """Warn of the first long decimal, or of any decimal if the statement allows an error.

    `demanded` has the numbers of decimal places that the statement names. They can be those of the input.
    """
    decimal = DECIMAL if allows_error else LONG_DECIMAL
    for answer in answers[:MAX_ANSWERS_READ]:
        text = beginning(answer)
        for found in decimal.finditer(text):
            places = len(found[0].partition(".")[2])
            # The last number can be cut off.
            is_cut = found.end() == len(text) and found.start() > 0
            if str(places) not in demanded and not (demanded and is_cut):
                example = f"{answer.relative_to(root)} has {found[0]:.30}"
                return [warning("exact digits", EXACT_DIGITS, detail=example, basis="text")]
    return []


def find_pairs(files: list[Path], source: Source) -> list[tuple[Path, Path]]:
    """Return the inputs with their answers, in the order of their numbers. Note the files that have no partner."""
    inputs, answers = by_test(files, source.root)
    keys = sorted(inputs.keys() & answers.keys(), key=natural)
    unpaired = inputs.keys() ^ answers.keys()
    alone = [path for key in unpaired for path in inputs.get(key) or answers[key]]
    source.explained.update(alone)
    names = sorted(map(source.name, alone), key=natural)
    lost = [name for name in names if not SAMPLE.search(name)]
    harmless = list(filter(SAMPLE.search, names))
    if lost:
        source.warn("unpaired tests", WITHOUT_PARTNER, lost, basis="name")
    if harmless:
        source.notes.append(f"These samples are not used: {listed(harmless)}.")
    for rivals in (side[key] for key in keys for side in (inputs, answers)):
        if not all(say_the_same(rivals[0], other) for other in rivals[1:]):
            raise Unconvertible(f"{' and '.join(map(source.name, rivals))} have the same role in one test. Remove all but one.")
    return [(inputs[key][0], answers[key][0]) for key in keys]


def is_testlib_checker(program: Path) -> bool:
    return mentions(program, rb"registerTestlibCmd")


def _checking(files: list[Path], source: Source) -> Checking | None:
    """Take a testlib checker. Nothing says how any other program of the jury's is called."""
    programs = [path for path in files if JURY_PROGRAM.fullmatch(path.stem) and family_of(path)]
    if not programs:
        source.notes.append("No checker came with the problem. Output is compared word by word, and capital letters count.")
        return None
    if len(programs) > 1 or not is_testlib_checker(programs[0]):
        names = listed([source.name(path) for path in programs])
        raise Unconvertible(f"Nothing says how to call {names}. A plain folder can have one testlib checker and no other such program.")
    # This format keeps its checker under such a name, and the program registers as one.
    text = "{files} is taken as the checker."
    source.notes.append(choice("checker", text, [source.name(programs[0])], basis="settings"))
    headers = headers_beside(programs[0], source)
    checking = Checking("testlib", programs[0], resources=headers, percent=True)
    return with_header(checking, source)


def guessed_statements(files: list[Path], source: Source) -> Files:
    """Return the files that are named as statements, or else the only document that is not named as a solution."""
    public = [path for path in files if path.suffix.lower() in KINDS and not SECRET_TEXT.search(source.name(path))]
    # Of two files with one name, the one in a subfolder is more likely a draft or an editorial.
    public.sort(key=lambda path: len(path.parts))
    if named := named_statements(public, source):
        return named
    documents = _likeliest_documents(public, source)
    if len({path.with_suffix("") for path in documents}) == 1:
        # Of one text in several forms, Markdown needs nothing else to be shown.
        documents = [min(documents, key=lambda path: path.suffix.lower() != ".md")]
    if len(documents) > 1:
        source.notes.append(f"There are several documents, so none is shown. Call the statement statement{documents[0].suffix}.")
    if len(documents) != 1:
        return {}
    name = source.name(documents[0])
    is_named_so = _is_named_for_teams(documents[0], source.root.name)
    if is_named_so or holds_only_statement(documents[0]):
        source.notes.append(f"{name} is taken as the statement.")
    else:
        source.warn("statement", UNKNOWN_DOCUMENT, [name], basis="name")
    return statement(documents[0], None, source)


def _likeliest_documents(documents: list[Path], source: Source) -> list[Path]:
    """A PDF comes first, then the folder's namesake, then any other document at the top. A README comes last."""
    at_top = [path for path in documents if path.parent == source.root or STATEMENT_WORD.search(path.parent.name)]
    readmes = [path for path in at_top if path.stem.lower() == "readme"]
    # A jury's README often explains the solution.
    readable = [path for path in at_top if not SECRET_HEADING.search(beginning(path))]
    choices = (
        [path for path in documents if path.suffix.lower() == ".pdf"],
        [path for path in documents if source.name(path) == f"{source.root.name}.md"],
        [path for path in readable if path not in readmes],
        readable,
    )
    return next(filter(None, choices), [])


def _is_named_for_teams(document: Path, problem: str) -> bool:
    """Return True if a document is named as a statement, or with nothing but words of the problem's name."""
    if STATEMENT_WORD.search(document.stem):
        return True
    return set(words_of(document.stem)) <= set(words_of(problem))


def words_of(name: str) -> list[str]:
    return re.split(r"[-_. ]+", name.casefold())


def _statements(files: list[Path], tests: list[Test], source: Source) -> Files:
    """Here a plain text can be the statement too, if it is named as one. Without any, say which names work."""
    inputs = {test.input for test in tests}
    texts = [path for path in files if path.parent == source.root and path.suffix.lower() == ".txt" and path not in inputs]
    own_name = source.root.name.lower()
    named = [path for path in texts if is_document(path) or path.stem.lower() == own_name]
    named.sort(key=lambda path: path.stem.lower() not in USUAL_NAMES)
    documents = [path for path in files if not named or path.stem.lower() != "readme"]
    if found := guessed_statements(documents, source):
        return found
    if named:
        source.notes.append(f"{named[0].name} is taken as the statement.")
        return statement(named[0], None, source)
    source.notes.append("No statement was found. Call it statement.pdf, statement.md, statement.html, statement.tex or statement.txt.")
    return {}


def named_solutions(files: list[Path], source: Source) -> list[Solution]:
    """Find the solutions where the format has no place for them: by their own name or their folder's."""
    return guessed_solutions(list(filter(_is_named_as_solution, files)), source)


def _is_named_as_solution(path: Path) -> bool:
    return bool(MODEL_SOLUTION.fullmatch(path.stem)) or path.parent.name == "solutions"


def guessed_solutions(files: list[Path], source: Source) -> list[Solution]:
    """Expect sources named like `solution.cpp` to be accepted, and nothing of the others."""
    return [
        Solution(path, "accepted" if MODEL_SOLUTION.fullmatch(path.stem) else "other", guessed_from=source.name(path))
        for path in filter(family_of, files)
    ]
