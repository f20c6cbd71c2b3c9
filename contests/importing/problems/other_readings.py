"""Offer both readings where the names of a folder's files do not say which are the inputs, or which are the answers."""

from collections import defaultdict
from pathlib import Path, PurePosixPath

from contests.importing.formats import Format
from contests.importing.formats.pairs import Pair, UnknownPairs, rival_answers, say_the_same
from contests.importing.problems.places import Place, Workspace, by_name
from runners.agent.text import printable

SHOWN_CHARACTERS = 40


def ask_for_answers(place: Place, workspace: Workspace) -> None:
    """If every test of a folder has two possible answers, and they differ, leave the choice to the director."""
    in_tests = {path for pair in place.tests for path in pair}
    rivals_by_ending: defaultdict[str, dict[Path, Path]] = defaultdict(dict)
    for answer, rival in rival_answers(place.tests, (path for path in place.files if path not in in_tests), place.folder):
        rivals_by_ending[rival.suffix].setdefault(answer, rival)
    for rivals in rivals_by_ending.values():
        differing = (pair for pair in rivals.items() if not say_the_same(*pair))
        if len(rivals) == len(place.tests) and (example := next(differing, None)):
            _ask_between(place, rivals, example, workspace)
            return


def _ask_between(place: Place, rivals: dict[Path, Path], example: Pair, workspace: Workspace) -> None:
    first, second = (str(path.relative_to(place.folder)) for path in example)
    question = f"Each test has two possible answers: {first} {_start_of(example[0])}, and {second} {_start_of(example[1])}."
    left_out = set(rivals.values())
    files = by_name([path for path in place.files if path not in left_out], place.folder)
    swapped = {name: rivals.get(path, path) for name, path in files.items()}
    other = _other_reading(place, workspace.assemble(place.folder.name, swapped))
    place.move_to(workspace.assemble(place.folder.name, files))
    place.ticked = False
    place.add_doubt(f"{question} This reading takes {first}.")
    other.add_doubt(f"{question} This reading takes {second}.")


def readings_of_pairs(folder: Path, path: PurePosixPath, files: list[Path], unknown: UnknownPairs, workspace: Workspace) -> Place:
    """Return the likelier reading of files that come in pairs, with the opposite one as its rival. `files` are all of the folder."""
    paired = {file for pair in unknown.pairs for file in pair}
    others = by_name([file for file in files if file not in paired], folder)

    def assembled(pairs: list[Pair]) -> Path:
        tests: dict[str, Path] = {}
        for given, answer in pairs:
            name = f"tests/{given.relative_to(folder)}"
            tests |= {f"{name}.in": given, f"{name}.ans": answer}
        return workspace.assemble(folder.name, others | tests)

    def doubt(given: Path, answer: Path) -> str:
        return (
            "Its files come in pairs, under names that Assize does not know. "
            f"This reading takes {given.relative_to(folder)} for an input, which {_start_of(given)}, "
            f"and {answer.relative_to(folder)} for its answer, which {_start_of(answer)}."
        )

    first = assembled(unknown.pairs)
    place = Place(folder.name, path, first, first, Format.PLAIN, doubt=doubt(*unknown.pairs[0]), ticked=unknown.has_hint)
    place.has_unknown_names = unknown.pairs[0][0].suffix.lower() != ".in"
    _other_reading(place, assembled(unknown.swapped)).add_doubt(doubt(*unknown.swapped[0]))
    return place


def _other_reading(place: Place, folder: Path) -> Place:
    other = Place(place.name, place.path, folder, folder, Format.PLAIN, ticked=False, rival_of=place, is_other_reading=True)
    place.rivals = [other]
    return other


def _start_of(path: Path) -> str:
    with path.open("rb") as file:
        words = " ".join(printable(file.read(4 * SHOWN_CHARACTERS), 4 * SHOWN_CHARACTERS).split())
    return f'begins with "{words[:SHOWN_CHARACTERS]}"' if words else "is empty"
