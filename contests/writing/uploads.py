"""Take in the pictures and test files that an operator adds to a draft."""

import codecs
import hashlib
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import PurePosixPath
from typing import IO

from django.utils.text import slugify

from contests.errors import PackageRefused
from contests.importing.formats.source import UTF_16, listed, natural
from contests.problems import packages
from contests.problems.statements.converter.source import PICTURE_ENDINGS
from contests.problems.statements.sources import MAX_FILE_MB
from contests.writing.content import MAX_TESTS, MAX_TESTS_BYTES, TestData, TestFile, WrittenTest, as_test_data
from contests.writing.drafts import PICTURE_PREFIX, Draft
from contests.writing.line_ends import unix_line_ends
from judging.text import storable
from runners.agent.errors import Invalid
from runners.agent.packages.archive import MAX_ENTRIES, hidden_part, refusing
from runners.agent.packages.zip_reader import open_archive

INPUT_WORD = re.compile(r"(?<![a-z])(?:inputs?|in)(?![a-z])")
ANSWER_WORD = re.compile(r"(?<![a-z])(?:outputs?|out|answers?|ans|expected|sol|ok)(?![a-z])")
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


def add_tests(draft: Draft, uploads: Iterable[Upload]) -> AddedTests:
    """Pair inputs and outputs by their names, also inside a ZIP. Raises PackageRefused, and what storing a file raises."""
    try:
        files = _contents(uploads)
    except Invalid as error:
        raise packages.refusal(error.faults) from error
    inputs, answers = _by_test(files)
    if not inputs:
        raise PackageRefused(f"No input was found among these files. {NAMING}")
    if len(inputs) > MAX_TESTS:
        raise PackageRefused(f"These are {len(inputs)} tests, and the form takes {MAX_TESTS}. Drop so large a problem as a ZIP.")

    added = AddedTests()
    for key in sorted(inputs, key=natural):
        given = _data(draft, inputs[key], files.pop(inputs[key]))
        answer = _data(draft, answers[key], files.pop(answers[key])) if key in answers else None
        added.rows.append(WrittenTest(given, answer, is_sample=_is_sample(key)))
    samples = [name for key, name in inputs.items() if _is_sample(key)]
    if files:
        added.notes.append(f"Not used: {listed(sorted(files))}. {NAMING}")
    if samples:
        added.notes.append(f"Marked as Sample, and so shown below the text: {listed(sorted(samples))}.")
    return added


def _is_sample(name: str) -> bool:
    """Neither counterexample.in nor example/data/secret/1.in may be shown to teams."""
    return bool(SAMPLE_WORD.search(name)) and not SECRET_WORD.search(name)


def _contents(uploads: Iterable[Upload]) -> dict[str, bytes]:
    files: dict[str, bytes] = {}
    room = MAX_TESTS_BYTES
    for upload_name, upload in uploads:
        is_zip = upload_name.lower().endswith(".zip")
        for name, content in _unzipped(upload, room) if is_zip else [(upload_name, _read(upload, room))]:
            if name in files:
                raise PackageRefused(f"Two files are called {name}. Add them one after the other.")
            files[name] = content
            room -= len(content)
    return files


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


def _by_test(names: Iterable[str]) -> tuple[dict[str, str], dict[str, str]]:
    """Return the inputs and the outputs, each by what remains of its name without the word that tells them apart."""
    inputs: dict[str, str] = {}
    answers: dict[str, str] = {}
    for name in names:
        lower = name.lower().removesuffix(".txt")
        words = [(found.start(), inputs) for found in INPUT_WORD.finditer(lower)]
        words += [(found.start(), answers) for found in ANSWER_WORD.finditer(lower)]
        if not words:
            continue
        # The last word decides: in-order/1.out is an output.
        _, side = max(words, key=lambda word: word[0])
        key = ANSWER_WORD.sub("", INPUT_WORD.sub("", lower))
        if side.setdefault(key, name) != name:
            raise PackageRefused(f"{side[key]} and {name} would be the same part of one test. Add only one of them.")
    return inputs, answers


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
    if content.startswith(UTF_16):
        content = content.decode("utf-16", errors="replace").encode()
    if b"\0" in content:
        return content
    content = unix_line_ends(content.removeprefix(codecs.BOM_UTF8))
    if content and not content.endswith(b"\n"):
        return content + b"\n"
    return content
