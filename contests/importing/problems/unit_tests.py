"""Find exercises with Python's unit tests, and make a candidate of each."""

import filecmp
import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from pathlib import Path, PurePosixPath

import msgspec

from contests.importing.formats import Format
from contests.importing.formats.source import Unconvertible, files_below, natural
from contests.importing.formats.unit_tests.layout import LAYOUT_FILE, Layout, Role, is_role_folder, is_test_file, layout_among, role_by_name
from contests.importing.formats.unit_tests.modules import Modules, text_of
from contests.importing.formats.unit_tests.roles import Exercise, Row
from contests.importing.problems.places import Place, Workspace, by_name
from contests.importing.problems.unpacking import target_within
from contests.problems.file_names import GENERIC_NAME
from contests.submissions.sources import MAX_FILES
from judging.json_documents import read_object
from runners.agent.rules.findings import listed, warning
from runners.agent.rules.python_modules import STANDARD_MODULES

KIND_OF_TESTS = "unit|hidden|private|secret|public|visible"
TEST_FOLDER = re.compile(rf"(?i)(?:(?:{KIND_OF_TESTS})[-_]?)?tests?(?:[-_](?:{KIND_OF_TESTS}))?")
EXERCISM_TEXTS = ("introduction", "introduction.append", "instructions", "instructions.append")
UNREAD_FILES = (".github/**/*", "conftest.py", "*.ini", "*.toml", "*.cfg")
GIVES_POINTS = re.compile(r"""(?i)(?:points|max[-_]?score)["']?\s*[:=]\s*["']?[0-9]""")
UNREAD_POINTS = "Only @weight gives points. These files seem to give others, and are not read"
UNREAD_SETTINGS = "pytest's settings are not read, so these have no effect"
AS_UNIT_TESTS = "This reading runs its unit tests."
WITHOUT_DATA = "To use them, drop them without the inputs and answers."
AS_DATA = "This reading takes its data files for inputs and answers, and does not run"
PYTEST_FILE = re.compile(r"\.?pytest\.(?:ini|toml)|pyproject\.toml|setup\.cfg|tox\.ini")
PYTEST_SECTION = re.compile(r"(?ms)^\[(?:tool[.:])?pytest[\w.]*\](.*?)(?=^\[|\Z)")
PYTEST_SETTING = re.compile(r"(?m)^(\w+) *[=:](.*(?:\n[ \t]+.*)*)")
ONLY_FOR_REPORT = re.compile(r"minversion|markers|cache_dir|(?:console|log|junit|verbosity)_\w+")
CHANGES_RESULTS = {
    "python_functions": r"\b(?!test_?\b)\w",
    "python_classes": r"\b(?!Test\b)\w",
    "testpaths": r"\b(?!tests?\b)\w",
    "pythonpath": r"\b(?!src\b|lib\b)\w",
    "filterwarnings": r"\berror\b",
    "addopts": r"(?<![\w-])-(?![vqsxl]+\b|r\w|-(?:verbose|quiet|strict|tb|color|cov|durations|maxfail))",
}
"""Many courses only repeat pytest's defaults. Any other setting can change results with any value."""


def exercises_below(root: Path) -> dict[Path, dict[str, Path]]:
    """Return the folders that have unit tests, each with its files."""
    files = [path for path in files_below(root) if target_within(path, root)]
    environments = {path.parent for path in files if path.name == "pyvenv.cfg"}
    files = [path for path in files if environments.isdisjoint(path.parents)]
    tests_of: defaultdict[Path, list[Path]] = defaultdict(list)
    for test in filter(is_test_file, files):
        above = test.relative_to(root).parents
        tests = [folder for folder in above if TEST_FOLDER.fullmatch(folder.name)]
        tests_of[root / tests[0].parent if tests else test.parent].append(test)
    folders = {_with_imports(folder, tests_of, files, root) for folder in tests_of}
    # The starter code and the solution often have a copy of the tests.
    of_roles = [one for one in folders - {root} if is_role_folder(one.name)]
    for folder in of_roles:
        siblings = [one for one in folder.parent.glob("*/") if is_role_folder(one.name)]
        if len(siblings) > 1 or folder.parent in folders:
            folders = folders - {folder} | {folder.parent}
    owned: defaultdict[Path, list[Path]] = defaultdict(list)
    for path in sorted(files, key=lambda path: natural(str(path))):
        owners = [folder for folder in path.parents if folder in folders]
        if owners:
            owned[owners[0]].append(path)
    return {folder: _with_shared(by_name(paths, folder)) for folder, paths in owned.items()}


def _with_imports(folder: Path, tests_of: dict[Path, list[Path]], files: list[Path], root: Path) -> Path:
    """Go up from a folder of tests until it has the modules that they import, but no other exercise."""
    is_shared = any(other.parent == folder.parent for other in tests_of if other != folder)
    if folder == root or is_shared:
        return folder
    tests = Modules(by_name(tests_of[folder], folder))
    imported = {one for name in tests.files for one in tests.imports(name)}
    modules = {one.path for one in imported if one.top not in STANDARD_MODULES}
    endings = [(f"/{name}.py", f"/{name}/__init__.py") for name in modules]
    inside = [str(path) for path in files if folder in path.parents]
    lacking = [ending for ending in endings if not any(name.endswith(ending) for name in inside)]
    found = [path for path in files if any(map(str(path).endswith, lacking))]
    for above in [root / one for one in folder.relative_to(root).parents]:
        if any(other.is_relative_to(above) and not other.is_relative_to(folder) for other in tests_of):
            break
        if any(above in path.parents for path in found):
            # The driver looks for modules in these two as well.
            return above.parent if above.name in ("src", "lib") and above != root else above
    return folder


def _with_shared(files: dict[str, Path]) -> dict[str, Path]:
    """Add at the top the tests of `solution/` and `starter/`, and the files that both have alike."""
    copies: defaultdict[str, list[Path]] = defaultdict(list)
    for name, path in files.items():
        folder, _, inside = name.partition("/")
        if inside and is_role_folder(folder):
            copies[inside].append(path)
    of_starter = {name.partition("/")[2] for name in files if role_by_name(name.partition("/")[0], "") == Role.STARTER}
    shared = {}
    for name, (first, *others) in copies.items():
        is_alike = others and all(filecmp.cmp(first, other, shallow=False) for other in others)
        if (is_alike and name in of_starter) or is_test_file(first):
            shared[name] = first
    return shared | files


def read_originals(places: list[Place], workspace: Workspace) -> None:
    """A downloaded original has its answers, but the teacher can have added files."""
    for place in places:
        if place.format is Format.UNIT_TESTS and not place.fault:
            read_exercise(place, by_name(place.files, place.folder), workspace)


def read_exercise(place: Place, files: dict[str, Path], workspace: Workspace) -> None:
    """Give a place the best reading of its files, and a doubt if the teacher must check that."""
    notes = list(_notes_on_unread_files(place, files))
    try:
        is_original = LAYOUT_FILE in files
        stated = layout_among(files) if is_original else _take_from_exercism(place, files, workspace)
        exercise = Exercise(Modules(files), stated)
        rows = exercise.rows
    except Unconvertible as error:
        place.format, place.fault = Format.UNIT_TESTS, " ".join(error.faults)
        return
    if not is_original and GENERIC_NAME.fullmatch(place.name):
        place.name, place.has_made_up_name = PurePosixPath(exercise.main_program).stem, True
    others = {name: path for name, path in files.items() if name != LAYOUT_FILE}
    place.move_to(workspace.assemble(place.folder.name if is_original else place.name, others))
    place.format, place.exercise = Format.UNIT_TESTS, exercise
    place.notes += notes
    place.question, place.fault = write_layout(exercise, rows, place.folder)
    place.add_doubt(place.question)


def write_layout(exercise: Exercise, rows: Sequence[Row], folder: Path) -> tuple[str, str]:
    """Keep the answers among an exercise's files. Return what is still to ask, and their fault."""
    open_rows = [row.name for row in rows if row.is_open]
    question = f"Check these rows: {listed(open_rows)}." if open_rows else ""
    try:
        layout = exercise.layout(rows)
        if len(layout.expected) > MAX_FILES:
            raise Unconvertible(f"Pupils would write {len(layout.expected)} files, but can send only {MAX_FILES}.")
    except Unconvertible as error:
        return question or "Say what each file is.", " ".join(error.faults)
    (folder / LAYOUT_FILE).write_bytes(msgspec.json.encode(layout))
    return question, ""


def offer_beside(tests: Place, others: list[Place]) -> bool:
    """Return True if unit tests are offered beside the problems that their data files would be."""
    exercise = tests.exercise
    if exercise is None:
        for place in others:
            place.notes.append(f"Its unit tests are not run. {tests.fault}")
        return False
    data = [name for name in exercise.modules.files if not name.endswith(".py")]
    is_likely = "run_autograder" in data or any(map(exercise.may_be_read, data))
    if not is_likely and not all(place.doubt or place.fault for place in others):
        for place in others:
            place.notes.append(f"These unit tests are not run: {listed(exercise.tests)}. {WITHOUT_DATA}")
        return False
    for place in others:
        place.add_doubt(f"{AS_DATA} {listed(exercise.tests)}.")
        place.ticked = place.ticked and not is_likely
    tests.ticked = not any(place.ticked and not place.fault for place in others)
    tests.excludes = others
    tests.doubt = f"{AS_UNIT_TESTS} {tests.doubt}".strip()
    return True


def _notes_on_unread_files(exercise: Place, own: dict[str, Path]) -> Iterator[str]:
    """GitHub and pytest also read hidden files, and those of each folder above the exercise."""
    above = [exercise.root / folder for folder in exercise.folder.relative_to(exercise.root).parents]
    paths: list[Path] = []
    for folder in (exercise.folder, *above):
        for pattern in UNREAD_FILES:
            paths += folder.glob(pattern)
    paths = [path for path in (*paths, *own.values()) if path.is_file() and target_within(path, exercise.root)]
    files = by_name(paths, exercise.root)
    workflows = sorted(name for name in files if "/.github/" in f"/{name}")
    names = [name for name in workflows if GIVES_POINTS.search(text_of(files[name]))]
    if names:
        yield warning("points of a workflow", UNREAD_POINTS, names, basis="text")
    for name, path in files.items():
        if path.name == "conftest.py" and path.parent in above and path.stat().st_size:
            yield f"{name} is left out: only fixtures in the exercise's own folder are used."
    texts = ["\n".join(text_of(path).splitlines()) for path in files.values() if PYTEST_FILE.fullmatch(path.name)]
    sections = [section for text in texts for section in PYTEST_SECTION.findall(text)]
    stated = [pair for section in sections for pair in PYTEST_SETTING.findall(section)]
    stated = [(key, value) for key, value in stated if not ONLY_FOR_REPORT.fullmatch(key)]
    settings = [key for key, value in stated if re.search(CHANGES_RESULTS.get(key, ""), value)]
    if settings:
        yield warning("pytest's settings", UNREAD_SETTINGS, detail=listed(settings))


def _take_from_exercism(exercise: Place, files: dict[str, Path], workspace: Workspace) -> Layout | None:
    """Add the solution and the statement from Exercism's hidden folders to `files`."""
    paths = [*exercise.folder.glob(".meta/*"), *exercise.folder.glob(".docs/*")]
    paths = [path for path in paths if path.is_file() and target_within(path, exercise.root)]
    hidden = by_name(paths, exercise.folder)
    if ".meta/config.json" not in hidden:
        return None
    try:
        config = read_object(text_of(hidden[".meta/config.json"]))
        roles = msgspec.convert(config["files"], dict[str, list[str]])
        layout = Layout(roles["test"], roles["solution"], downloads=roles.get("editor", []))
    except (KeyError, msgspec.ValidationError) as error:
        raise Unconvertible(".meta/config.json does not list its tests and files.") from error
    if not layout.expected or not files.keys() >= set(layout.expected):
        raise Unconvertible("The starter code that .meta/config.json names is missing.")
    layout.starter.update({name: name for name in layout.expected})
    models = roles.get("example") or roles.get("exemplar", [])
    for name, model in zip(layout.expected, models, strict=False):
        if model in hidden:
            layout.model[name] = f"solution/{name}"
            files[f"solution/{name}"] = hidden[model]

    documents = filter(None, (hidden.get(f".docs/{name}.md") for name in EXERCISM_TEXTS))
    if text := "\n\n".join(map(text_of, documents)):
        title = exercise.folder.name.replace("-", " ").title()
        text = re.sub(r"(?im)^# \w+ append\s*$", "", text)
        files["statement.md"] = workspace.new_folder() / "statement.md"
        files["statement.md"].write_text(f"# {title}\n\n{text}", encoding="utf-8")
    return layout
