"""A submission's files as one ZIP, the only form that the standard has for them."""

import io
import zipfile
from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import batched
from pathlib import PurePosixPath
from uuid import UUID

from django.conf import settings

from contests.submissions.sources import MAX_FILES, Source
from judging.errors import MalformedRequest, PayloadTooLarge
from judging.files import open_file
from judging.models import SubmissionFile
from runners.agent.packages.zip_reader import BadArchive, open_archive

AT_ONCE = 500
MAX_ENTRIES = 1000
"""With folders and the metadata of macOS."""
METADATA = {"__MACOSX", ".DS_Store"}


def zipped(submission: UUID) -> bytes:
    """Return one submission's ZIP. Raises StorageUnavailable."""
    [content] = each_zipped([submission])
    return content


def each_zipped(submissions: Iterable[UUID]) -> Iterator[bytes]:
    """Yield each submission's ZIP, in their order. Raises StorageUnavailable."""
    for some in batched(submissions, AT_ONCE, strict=False):
        sources = defaultdict(list)
        for source in SubmissionFile.objects.filter(submission__in=some).select_related("file"):
            sources[source.submission_id].append(source)
        for submission in some:
            yield _zip_of(sources[submission])


def _zip_of(sources: Iterable[SubmissionFile]) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for source in sources:
            with open_file(source.file) as stream:
                archive.writestr(zipfile.ZipInfo(source.file_name), stream.read())
    return content.getvalue()


def unzipped(content: bytes) -> list[Source]:
    """Return the files, which must be in one folder. Skip the metadata that macOS adds. Raises MalformedRequest, PayloadTooLarge."""
    try:
        with open_archive(io.BytesIO(content), max_entries=MAX_ENTRIES) as archive:
            entries = list(filter(_is_source, archive.entries))
            _check(entries)
            return [Source(_path(entry).name, archive.read(entry, limit=settings.LIMITS.submission_bytes)) for entry in entries]
    except BadArchive as error:
        raise MalformedRequest(f"The files are not a readable ZIP: {error}.") from error


def _is_source(entry: zipfile.ZipInfo) -> bool:
    return not entry.filename.endswith(("/", "\\")) and METADATA.isdisjoint(_path(entry).parts)


def _check(entries: list[zipfile.ZipInfo]) -> None:
    if not 0 < len(entries) <= MAX_FILES:
        raise MalformedRequest(f"The ZIP must have 1 to {MAX_FILES} files, not {len(entries)}.")
    if sum(entry.file_size for entry in entries) > settings.LIMITS.submission_bytes:
        raise PayloadTooLarge(f"A source has at most {settings.LIMITS.submission_bytes} bytes.")
    if len({_path(entry).parent for entry in entries}) > 1:
        raise MalformedRequest("The files of the ZIP must be in one folder.")


def _path(entry: zipfile.ZipInfo) -> PurePosixPath:
    return PurePosixPath(entry.filename.replace("\\", "/"))
