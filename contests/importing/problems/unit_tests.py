"""Find exercises with Python's unit tests, and offer each way to read them."""

import filecmp
import re
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path, PurePosixPath

import msgspec

from contests.importing.formats import Format
from contests.importing.formats.source import Unconvertible, files_below, listed, natural
from contests.importing.formats.unit_tests.choosing import hidden_tests
from contests.importing.formats.unit_tests.layout import (
    LAYOUT_FILE,
    Layout,
    choices_of_files,
    is_role_folder,
    is_test_file,
    layouts_for,
    lies_apart,
)
from contests.importing.formats.unit_tests.modules import Modules, text_of
from contests.importing.problems.places import Place, Workspace, by_name
from contests.importing.problems.unpacking import target_within
from judging.json_documents import read_object

KIND_OF_TESTS = "unit|hidden|private|secret|public|visible"
TEST_FOLDER = re.compile(rf"(?i)(?:(?:{KIND_OF_TESTS})[-_]?)?tests?(?:[-_](?:{KIND_OF_TESTS}))?")
SAYS_NOTHING = re.compile(r"(?i)autograder|archive|src|source|python|tests?")
EXERCISM_TEXTS = ("introduction", "introduction.append", "instructions", "instructions.append")


def exercises_below(root: Path) -> dict[Path, dict[str, Path]]:
    """Return the folders that have unit tests, each with its files."""
    files = [path for path in files_below(root) if target_within(path, root)]
    environments = {path.parent for path in files if path.name == "pyvenv.cfg"}
    files = [path for path in files if environments.isdisjoint(path.parents)]
    folders = set()
    for test in filter(is_test_file, files):
        above = test.relative_to(root).parents
        tests = [folder for folder in above if TEST_FOLDER.fullmatch(folder.name)]
        folders.add(root / tests[0].parent if tests else test.parent)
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


def _with_shared(files: dict[str, Path]) -> dict[str, Path]:
    """Add at the top the tests of `solution/` and `starter/`, and the files that both have alike."""
    copies: defaultdict[str, list[Path]] = defaultdict(list)
    for name, path in files.items():
        folder, _, inside = name.partition("/")
        if inside and is_role_folder(folder):
            copies[inside].append(path)
    shared = {}
    for name, (first, *others) in copies.items():
        is_alike = others and all(filecmp.cmp(first, other, shallow=False) for other in others)
        if is_alike or is_test_file(first):
            shared[name] = first
    return shared | files


def readings_of(exercise: Place, files: dict[str, Path], workspace: Workspace) -> list[Place]:
    """Return one certain place, or several of which the director chooses one."""
    try:
        stated = _take_from_exercism(exercise, files, workspace)
        readings = [(stated, "")] if stated else list(_layouts(Modules(files)))
    except Unconvertible as error:
        return [replace(exercise, fault=" ".join(error.faults))]
    places: list[Place] = []
    for layout, question in readings:
        # Each autograder is called autograder.zip, and must not replace last week's.
        subject = PurePosixPath(layout.expected[0]).stem
        name = subject if SAYS_NOTHING.fullmatch(exercise.name) else exercise.name
        folder = workspace.assemble(name, files)
        with (folder / LAYOUT_FILE).open("xb") as file:
            file.write(msgspec.json.encode(layout))
        place = Place(name, exercise.path, folder, folder, Format.UNIT_TESTS, doubt=question)
        place.ticked = not question
        place.notes += _notes_on_outer_fixtures(exercise)
        if places:
            place.rival_of, place.is_other_reading = places[-1], True
        places.append(place)
    return places


def _notes_on_outer_fixtures(exercise: Place) -> Iterator[str]:
    """pytest would also read the `conftest.py` of each folder above the exercise."""
    for folder in exercise.folder.relative_to(exercise.root).parents:
        name = folder / "conftest.py"
        path = exercise.root / name
        if path.is_file() and path.stat().st_size:
            yield f"{name} is left out: only fixtures in the exercise's own folder are used."


def _layouts(modules: Modules) -> Iterator[tuple[Layout, str]]:
    """Yield each reading, with the words that tell it from the others."""
    tests = [name for name, path in modules.files.items() if is_test_file(path)]
    tests = [name for name in tests if not lies_apart(name)]
    choices = choices_of_files(modules, tests)
    for expected in choices:
        names = listed(expected)
        layouts = list(layouts_for(modules, tests, expected))
        for layout in layouts:
            words = []
            if len(choices) > 1:
                words.append(f"Which file do pupils write? Tick this if it is {names}.")
            if len(layouts) > 1:
                role = "a secret solution" if layout is layouts[0] else "starter code for pupils"
                words.append(f"Is your {names} finished? Tick this if it is {role}.")
            yield from _with_and_without_hidden(modules, layout, words)


def _with_and_without_hidden(
    modules: Modules,
    layout: Layout,
    words: list[str],
) -> Iterator[tuple[Layout, str]]:
    hidden = []
    # The conversion reports a fault, and only for the readings that have it.
    with suppress(Unconvertible):
        hidden = [test.function.name for test in hidden_tests(modules, layout)]
    if not hidden:
        yield layout, " ".join(words)
        return
    question = " ".join([*words, f"These tests are meant to be hidden: {listed(hidden, 5)}."])
    yield layout, f"{question} Tick this to judge and show them like the others."
    yield replace(layout, takes_hidden=False), f"{question} Tick this to leave them out."


def _take_from_exercism(
    exercise: Place,
    files: dict[str, Path],
    workspace: Workspace,
) -> Layout | None:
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
