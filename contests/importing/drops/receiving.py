"""Store what a director uploads as drops. Loose files, such as 1.in and 1.out, are zipped into one."""

import re
import shutil
import zipfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass
from itertools import count
from pathlib import Path, PurePosixPath
from typing import IO

from config.shared.database import database_now
from config.shared.turns import take_turn
from contests.errors import PackageRefused
from contests.importing.drops import states
from contests.importing.drops.running import STALLED_AFTER, import_drops, resume_if_stalled
from contests.importing.formats.pairs import pairs_among
from contests.importing.formats.unit_tests.layout import TEST_WORD
from contests.importing.problems.finding import natural_order
from contests.models import Activity, Assignment, Drop, DropState
from contests.problems import file_names, packages
from contests.problems.own_types import is_own_type
from judging.errors import Refusal
from judging.files import clean_name
from judging.files.images import IMAGE_TYPE
from judging.models import StoredFile
from judging.transactions import one_transaction, slow_transaction
from runners.agent.packages.zip_reader import is_archive

ARCHIVE_SUFFIXES = {".zip", ".7z", ".rar", ".tar", ".gz", ".tgz", ".bz2", ".xz", ".zst"}
OFFICE_SUFFIXES = {".docx", ".odt", ".xlsx", ".ods", ".pptx"}
"""These are ZIP files inside, but belong to a problem's loose files."""

HEAD_BYTES = 4096
GENERIC_NAME = re.compile(r"(in|input|test|tests|case|testcase|data|sample|example|secret)?", re.IGNORECASE)
ONE_LOOSE_FILE = "It is not a ZIP file. Drop a problem's ZIP, or all its files at once: 1.in, 1.out and so on."


@dataclass(frozen=True, slots=True)
class Upload:
    name: str
    content: IO[bytes]


def receive_files(uploads: Sequence[Upload], *, like: Drop, in_background: bool) -> list[Drop]:
    """Make a drop of each ZIP and each FPS file, and one of all other files. They get contest, user, purpose and part of `like`."""
    drops = []
    loose = []
    for upload in sorted(uploads, key=lambda upload: natural_order(upload.name)):
        if _holds_problems(upload):
            drops.append(receive(_named(like, upload.name), [upload], in_background=in_background))
        else:
            loose.append(upload)
    if loose:
        with slow_transaction():
            # Two uploads with one made-up name would replace each other's problem.
            take_turn(f"loose files {like.contest_id}")
            drop = _named(like, loose[0].name)
            if not _stays_as_it_is(loose):
                drop.name = _name_of_loose_files(loose, like.contest)
                drop.has_made_up_name = True
            drop = receive(drop, loose, in_background=in_background)
        # One of them may have been dropped alone before.
        states.dismiss_refusals(drop.contest_id, [upload.name for upload in loose], before=drop)
        drops.append(drop)
    return drops


def _named(like: Drop, name: str) -> Drop:
    return Drop(contest=like.contest, user=like.user, actor=like.actor, purpose=like.purpose, part_id=like.part_id, name=name)


def receive(drop: Drop, uploads: Sequence[Upload], *, in_background: bool) -> Drop:
    """Store the files and save the new drop. One that cannot be stored is saved with its refusal."""
    drop.name = clean_name(drop.name)
    if drop.replaces_id:
        replaced = Assignment.objects.filter(id=drop.replaces_id).first()
        if replaced and is_own_type(replaced.problem.problem_type):
            drop.problem_type = replaced.problem.problem_type
    one_file = nullcontext(uploads[0].content) if drop.problem_type else _as_one_file(uploads)
    try:
        with one_file as content:
            if drop.problem_type == IMAGE_TYPE and not is_archive(content):
                raise PackageRefused("It is not a ZIP file, and the image gets it as package.zip.")
            file = packages.keep(content, name=drop.name)
    except Refusal as refusal:
        drop.state = DropState.DONE
        drop.created_at = database_now()
        with one_transaction():
            drop.save(force_insert=True)
            states.end_refused(drop, DropState.DONE, refusal.detail)
        states.supersede_earlier(drop)
        return drop
    return begin(drop, file, in_background=in_background)


def begin(drop: Drop, file: StoredFile, *, in_background: bool) -> Drop:
    """Save a new drop of a stored file. Without `in_background`, the caller must run it with `import_now`."""
    drop.upload = file
    drop.created_at = database_now()
    with one_transaction():
        drop.save(force_insert=True)
        if in_background:
            import_drops.defer(contest=str(drop.contest_id))
        else:
            # The request may be killed, or fail at an earlier file.
            resume_if_stalled.defer_by(STALLED_AFTER, drop=str(drop.id), done=0)
    states.supersede_earlier(drop)
    return drop


def _stays_as_it_is(uploads: Sequence[Upload]) -> bool:
    """One file of unit tests is a whole problem, and is zipped as several files are."""
    is_source = uploads[0].name.endswith(".py") and not _holds_problems(uploads[0])
    return len(uploads) == 1 and not is_source


def _holds_problems(upload: Upload) -> bool:
    return _is_archive(upload) or _is_fps(upload)


def _is_archive(upload: Upload) -> bool:
    suffix = PurePosixPath(upload.name).suffix.lower()
    if suffix in ARCHIVE_SUFFIXES:
        return True
    return suffix not in OFFICE_SUFFIXES and is_archive(upload.content)


def _is_fps(upload: Upload) -> bool:
    upload.content.seek(0)
    # Without its NUL bytes, UTF-16 reads like ASCII.
    head = upload.content.read(HEAD_BYTES).replace(b"\0", b"")
    return upload.name.lower().endswith((".xml", ".fps")) and b"<fps" in head


@contextmanager
def _as_one_file(uploads: Sequence[Upload]) -> Iterator[IO[bytes]]:
    """Provide a single upload as it is, and several as a ZIP. Raises PackageRefused."""
    first = uploads[0]
    if _stays_as_it_is(uploads):
        if not _holds_problems(first):
            raise PackageRefused(ONE_LOOSE_FILE)
        yield first.content
        return
    names = [clean_name(upload.name) for upload in uploads]
    if len(set(names)) < len(names):
        raise PackageRefused("Two of the files have the same name. Make a ZIP of their folders, and drop that.")
    with packages.scratch() as folder, (folder / "files.zip").open("w+b") as content:
        with zipfile.ZipFile(content, "w") as archive:
            for name, upload in zip(names, uploads, strict=True):
                upload.content.seek(0)
                with archive.open(name, "w", force_zip64=True) as entry:
                    shutil.copyfileobj(upload.content, entry)
        yield content


def _name_of_loose_files(uploads: Sequence[Upload], contest: Activity) -> str:
    """Return sum.zip for sum1.in and sum2.in. Files such as 1.in get a name that is new, so that they replace no other problem."""
    paths = [Path(upload.name) for upload in uploads]
    inputs = [path for path in paths if path.suffix.lower() in {".in", ".inp"}]
    stems = {re.sub(r"[-_. ]*[0-9].*", "", path.stem) for path in inputs}
    if not inputs and not pairs_among(paths, Path()):
        tests = [path.stem for path in paths if path.suffix == ".py" and TEST_WORD.search(path.stem)]
        stems = {TEST_WORD.sub("", stem) for stem in tests} - {"main", "solution"}
    if len(stems) == 1:
        (stem,) = stems
        if not GENERIC_NAME.fullmatch(stem):
            return f"{stem}.zip"
    coming = set(contest.drops.filter(upload__isnull=False).values_list("name", flat=True))
    names = (f"Problem {number}.zip" for number in count(1))
    return next(name for name in names if name not in coming and file_names.from_file(contest, name) is None)
