"""A primary's contest on disk: a contest package as a folder or ZIP, or a saved feed with the folder `submissions` beside it."""

import io
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from itertools import chain
from pathlib import Path

from contests.features.shadow.errors import CannotFollow, Unusable
from contests.features.shadow.events import (
    BAD_LINE,
    COLLECTIONS,
    MAX_DOCUMENT_MB,
    SINGLETONS,
    Event,
    batches_of,
    objects_in,
    read_json,
    records_of,
    storable_document,
)
from contests.features.shadow.zipped import ZippedPath
from contests.importing.contest_package import FORMS
from contests.importing.documents import Record, parse, text_of
from contests.importing.teams.files import read_text
from judging.errors import Refusal
from runners.agent.packages.zip_reader import BadArchive, is_archive, open_archive
from runners.agent.text import unicode_encoding

FEED_NAMES = ("event-feed.ndjson", "event-feed.json", "event-feed")
MAX_BAD_LINES = 1000
MAX_EVENTS = 1_000_000
UNREADABLE = (BadArchive, OSError, UnicodeError)
PackagePath = Path | ZippedPath


@dataclass(frozen=True, slots=True)
class RecordedPrimary:
    folder: PackagePath
    feed: PackagePath | None

    def events(self) -> list[Event]:
        """Return the feed's events and the final results; without a feed, the package's other files. Raises CannotFollow."""
        if self.feed is None:
            return list(self._documents((*SINGLETONS, *COLLECTIONS)))
        return [*_whole_feed(self.feed), *self._documents(("scoreboard", "awards"))]

    def _documents(self, kinds: tuple[str, ...]) -> Iterator[Event]:
        for kind in kinds:
            paths = (self.folder / f"{kind}{form}" for form in FORMS)
            if path := next((path for path in paths if path.is_file()), None):
                try:
                    yield Event(kind, objects_in(kind, _document(path)), is_whole=True)
                except Refusal as error:
                    raise CannotFollow(f"{path.name}: {error.detail}") from error

    def files_of(self, submission: Record) -> bytes:
        """Return a submission's ZIP. Raises Unusable."""
        key = text_of(submission, "id")
        for name in filter(_is_plain, [*(text_of(file, "filename") for file in records_of(submission, "files")), "files.zip"]):
            if _is_plain(key) and (path := self.folder / "submissions" / key / name).is_file():
                return _content(path)
        raise Unusable("The package has no submissions/ID/files.zip.")


@contextmanager
def opened(path: Path) -> Iterator[RecordedPrimary]:
    """Raises CannotFollow."""
    with ExitStack() as stack:
        try:
            if is_archive(path):
                found = _package(ZippedPath.root_of(stack.enter_context(open_archive(path))))
            else:
                found = RecordedPrimary(path.parent, path) if path.is_file() else _package(path)
        except UNREADABLE as error:
            raise CannotFollow(f"{path} cannot be read: {error}.") from error
        yield found


def _package(root: PackagePath) -> RecordedPrimary:
    found = []
    for folder in chain([root], (path for path in root.iterdir() if not path.is_file())):
        feed = next((folder / name for name in FEED_NAMES if (folder / name).is_file()), None)
        if feed or (folder / "submissions.json").is_file():
            found.append(RecordedPrimary(folder, feed))
    if not found:
        raise CannotFollow("The package has neither event-feed.ndjson nor submissions.json.")
    if len(found) > 1 and found[0].folder is not root:
        raise CannotFollow("It holds several contests. Name one.")
    return found[0]


def _whole_feed(feed: PackagePath) -> list[Event]:
    """Refuse a part of a feed: it would withdraw every submission that it lacks. Raises CannotFollow."""
    events, types = [], set()
    bad_lines = 0
    try:
        for event in chain.from_iterable(batches_of(_chunks(feed))):
            types.add(event.type)
            if event.objects or event.is_whole:
                events.append(event)
            bad_lines += event.type == BAD_LINE
            if bad_lines > MAX_BAD_LINES:
                raise CannotFollow(f"{feed.name} is not an event feed: more than {MAX_BAD_LINES:,} of its lines are not events.")
            if len(events) > MAX_EVENTS:
                raise CannotFollow(f"{feed.name} has more than the limit of {MAX_EVENTS:,} events, runs aside.")
    except UNREADABLE as error:
        raise CannotFollow(f"The feed cannot be read: {error}.") from error
    if types <= {BAD_LINE}:
        raise CannotFollow(f"{feed.name} is not an event feed: that has one JSON object on each line.")
    if "contest" not in types:
        raise CannotFollow(f"{feed.name} does not describe the contest. Save the feed again, from its start.")
    return events


def _chunks(feed: PackagePath) -> Iterator[bytes]:
    """Yield the file with plain line breaks. PowerShell saves a download as UTF-16."""
    with feed.open("rb") as raw:
        encoding = unicode_encoding(raw.read(4))
    with io.TextIOWrapper(feed.open("rb"), encoding, "surrogateescape") as text:
        while chunk := text.read(1 << 20):
            yield chunk.encode(errors="surrogateescape")
    yield b"\n"


def _document(path: PackagePath) -> object:
    """Read a JSON file, or the YAML that a package may have in its place. Raises a Refusal."""
    content = _content(path)
    if path.name.endswith(".json"):
        return read_json(content)
    return storable_document(parse(read_text(content, path.name).text, path.name))


def _content(path: PackagePath) -> bytes:
    try:
        with path.open("rb") as file:
            content = file.read((MAX_DOCUMENT_MB << 20) + 1)
    except UNREADABLE as error:
        raise Unusable(f"The file cannot be read: {error}.") from error
    if len(content) > MAX_DOCUMENT_MB << 20:
        raise Unusable(f"The file has more than the limit of {MAX_DOCUMENT_MB} MB.")
    return content


def _is_plain(name: str) -> bool:
    return name not in {"", ".."} and "/" not in name and len(name.encode()) < 256
