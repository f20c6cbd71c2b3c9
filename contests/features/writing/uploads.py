"""Take in the pictures and test files that an operator adds to a draft."""

import hashlib
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from io import BytesIO
from pathlib import Path, PurePosixPath
from typing import IO

from django.utils.text import slugify

from contests.errors import PackageRefused
from contests.features.writing.content import MAX_TESTS, MAX_TESTS_BYTES, TestData, TestFile, WrittenTest, as_test_data
from contests.features.writing.drafts import PICTURE_PREFIX, Draft
from contests.importing.formats.cleaning import clean, needs_cleaning
from contests.importing.formats.pairs import by_test, rival_answers, unknown_pairs
from contests.importing.formats.source import natural
from contests.problems import packages
from contests.problems.naming_tests import names_of_inputs
from contests.problems.statements.converter.source import PICTURE_ENDINGS
from contests.problems.statements.sources import MAX_FILE_MB
from judging.text import storable
from runners.agent.errors import Invalid
from runners.agent.packages.archive import MAX_ENTRIES, hidden_part, refusing
from runners.agent.packages.tar_reader import is_tar_name, repack_as_zip
from runners.agent.packages.zip_reader import open_archive
from runners.agent.rules.findings import listed

SAMPLE_WORD = re.compile(r"(?<![a-z])(?:sample|example)")
SECRET_WORD = re.compile(r"secret|hidden")
NAMING = "Call the files of a test 1.in and 1.out, or input1.txt and output1.txt."

Upload = tuple[str, IO[bytes]]
"""A file's name and content."""


@dataclass(slots=True)
class AddedTests:
    """New rows, and what the operator must know about their files."""

    rows: list[WrittenTest] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    choices: list[str] = field(default_factory=list)
    """In place of rows: two files of one test, of which the operator must say which is the input."""


def add_picture(draft: Draft, name: str, content: IO[bytes]) -> str:
    """Return the name by which the text refers to the picture. Raises PackageRefused, and what storing a file raises."""
    path = PurePosixPath(name)
    if path.suffix.lower() not in PICTURE_ENDINGS:
        raise PackageRefused(f"{name} is not a picture. Save it as PNG, JPEG, GIF or SVG.")
    picture = content.read((MAX_FILE_MB << 20) + 1)
    if not picture:
        raise PackageRefused(f"{name} is empty.")
    if len(picture) > MAX_FILE_MB << 20:
        raise PackageRefused(f"{name} has more than the limit of {MAX_FILE_MB} MB.")
    # The digest keeps it from replacing another picture.
    stem = "-".join(filter(None, [slugify(path.stem)[:40], hashlib.sha256(picture).hexdigest()[:6]]))
    return draft.add_file(picture, name=f"{PICTURE_PREFIX}{stem}{path.suffix.lower()}").name


def add_data(draft: Draft, name: str, content: IO[bytes]) -> TestData:
    """Return one input or output. Raises PackageRefused, and what storing a file raises."""
    return _data(draft, name, _read(content, MAX_TESTS_BYTES))


def add_tests(draft: Draft, uploads: Iterable[Upload], *, first_input: str = "") -> AddedTests:
    """Pair inputs and outputs by their names, also inside an archive. Raises PackageRefused, and what storing a file raises.

    For pairs under unknown names, it returns only a question. `first_input` is the answer: the name of one input.
    """
    try:
        files = _contents(uploads)
    except Invalid as error:
        raise packages.refusal(error.faults) from error
    tests = _known_tests(files)
    unknown = None if any(tests.values()) else unknown_pairs(map(Path, files), Path())
    if unknown:
        example = [str(path) for path in unknown.pairs[0]]
        if first_input not in example:
            return AddedTests(choices=example)
        pairs = unknown.pairs if first_input == example[0] else unknown.swapped
        tests = {str(given): str(answer) for given, answer in pairs}
    if not tests:
        raise PackageRefused(f"No input was found among these files. {NAMING}")
    if len(tests) > MAX_TESTS:
        raise PackageRefused(f"These are {len(tests)} tests, and the form takes {MAX_TESTS}. Drop so large a problem as a ZIP.")

    added = AddedTests()
    _refuse_rivals(tests, files)
    own_names = names_of_inputs([Path(name) for name in tests])
    for (name, answer_name), own_name in zip(tests.items(), own_names, strict=True):
        given = _data(draft, name, files.pop(name))
        answer = _data(draft, answer_name, files.pop(answer_name)) if answer_name else None
        added.rows.append(WrittenTest(given, answer, is_sample=_is_sample(name.lower()), name=own_name))
    samples = [name for name in tests if _is_sample(name.lower())]
    if files:
        added.notes.append(f"Not used: {listed(sorted(files))}. {NAMING}")
    if samples:
        added.notes.append(f"Marked as Sample, and so shown below the text: {listed(sorted(samples))}.")
    return added


def _known_tests(names: Iterable[str]) -> dict[str, str]:
    """Return each input's output, in the order of their numbers. It is empty for an input without one."""
    inputs, answers = by_test(map(Path, names), Path())
    for paths in (*inputs.values(), *answers.values()):
        if len(paths) > 1:
            raise PackageRefused(f"{paths[0]} and {paths[1]} would be the same part of one test. Add only one of them.")
    return {str(inputs[key][0]): str(answers[key][0]) if key in answers else "" for key in sorted(inputs, key=natural)}


def _refuse_rivals(tests: dict[str, str], files: dict[str, bytes]) -> None:
    pairs = [(Path(given), Path(answer)) for given, answer in tests.items() if answer]
    others = files.keys() - tests.keys() - set(tests.values())
    for answer, rival in rival_answers(pairs, map(Path, sorted(others)), Path()):
        if files[str(answer)].split() != files[str(rival)].split():
            raise PackageRefused(f"{answer} and {rival} could both be the output of one test, and they differ. Add only one of them.")


def _is_sample(name: str) -> bool:
    """Neither counterexample.in nor example/data/secret/1.in may be shown to teams."""
    return bool(SAMPLE_WORD.search(name)) and not SECRET_WORD.search(name)


def _contents(uploads: Iterable[Upload]) -> dict[str, bytes]:
    files: dict[str, bytes] = {}
    room = MAX_TESTS_BYTES
    for upload_name, upload in uploads:
        for written_name, content in _files_in(upload_name, upload, room):
            name = str(PurePosixPath(written_name.lstrip("/")))
            if name in files:
                raise PackageRefused(f"Two files are called {name}. Add them one after the other.")
            files[name] = content
            room -= len(content)
    return files


def _files_in(name: str, upload: IO[bytes], room: int) -> Iterable[tuple[str, bytes]]:
    if is_tar_name(name):
        repacked = BytesIO()
        with refusing():
            repack_as_zip(upload, repacked, max_bytes=room, max_entries=MAX_ENTRIES)
        return _unzipped(repacked, room)
    if name.lower().endswith(".zip"):
        return _unzipped(upload, room)
    return [(name, _read(upload, room))]


def _unzipped(upload: IO[bytes], room: int) -> Iterator[tuple[str, bytes]]:
    with refusing(), open_archive(upload, max_entries=MAX_ENTRIES) as archive:
        entries = [entry for entry in archive.entries if not entry.is_dir() and not hidden_part(entry.orig_filename)]
        _check_room(sum(entry.file_size for entry in entries), room)
        for entry in entries:
            yield entry.orig_filename.replace("\\", "/"), b"".join(archive.pieces(entry))


def _read(content: IO[bytes], room: int) -> bytes:
    found = content.read(room + 1)
    _check_room(len(found), room)
    return found


def _check_room(size: int, room: int) -> None:
    if size > room:
        raise PackageRefused(f"The tests have more than {MAX_TESTS_BYTES >> 20} MB together. Drop so large a problem as a ZIP.")


def _data(draft: Draft, name: str, content: bytes) -> TestData:
    """Return a short text as such, and store anything else."""
    content = _cleaned(content)
    shown = " ".join(storable(PurePosixPath(name).name).split())[-100:] or "file"
    data = as_test_data(content, name=shown)
    if isinstance(data, TestFile) and content:
        draft.add_file(content, name="test")
    return data


def _cleaned(content: bytes) -> bytes:
    """Make a text what it would be if it were typed: UTF-8 without a byte order mark, and Unix line ends. A NUL means binary data."""
    original, cleaned = BytesIO(content), BytesIO()
    if not needs_cleaning(original, final_newline=True):
        return content
    clean(original, cleaned, final_newline=True)
    return cleaned.getvalue()
