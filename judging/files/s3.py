"""An S3 bucket as the file storage, for servers that share no folder."""

import io
import ssl
import threading
from contextlib import closing
from http import HTTPStatus
from typing import Any

import structlog
from botocore.config import Config
from botocore.exceptions import ClientError
from django.core.files import File
from storages.backends.s3 import S3Storage

from judging.files.blobs import storage

log = structlog.get_logger(__name__)

BLOCK = 64 * 1024
LARGEST_RANGE = 4 * 1024 * 1024
CLIENT = {
    # Both attempts end before the database gives up a transaction that waits for them.
    "connect_timeout": 2,
    "read_timeout": 10,
    "retries": {"mode": "standard", "total_max_attempts": 2},
    "max_pool_connections": 32,
    # "auto", which a machine's AWS settings may choose, asks the cloud's metadata address.
    "defaults_mode": "legacy",
    # Many servers do not know Amazon's newer checksums.
    "request_checksum_calculation": "when_required",
    "response_checksum_validation": "when_required",
}


class BucketStorage(S3Storage):
    """django-storages' backend, except that a read fetches only a part of the file."""

    def __init__(self, **options: Any) -> None:
        super().__init__(client_config=Config(**CLIENT), verify=ssl.get_default_verify_paths().cafile, **options)
        self._connecting = threading.Lock()
        self._shared_connection: Any = None

    @property
    def connection(self) -> Any:
        """One for all threads, as the backend's `bucket` is. Building one is slow, and its client is safe to share."""
        with self._connecting:
            if self._shared_connection is None:
                self._shared_connection = super().connection
            return self._shared_connection

    def delete(self, name: str) -> None:
        """Delete a file with its older versions. In a bucket that keeps versions, a plain delete only hides it."""
        key = self._normalize_name(name)
        try:
            answer = self.bucket.Object(key).delete()
        except ClientError as error:
            if error.response["ResponseMetadata"]["HTTPStatusCode"] == HTTPStatus.NOT_FOUND:
                return
            raise
        if answer.get("DeleteMarker") or answer.get("VersionId"):
            self._delete_versions(key)

    def _delete_versions(self, key: str) -> None:
        try:
            versions = [one for one in self.bucket.object_versions.filter(Prefix=key) if one.object_key == key]
            # The marker that hides the file goes last, or a failure in between would bring the file back.
            for version in sorted(versions, key=lambda one: bool(one.is_latest)):
                version.delete()
        except ClientError as error:
            if error.response["ResponseMetadata"]["HTTPStatusCode"] != HTTPStatus.FORBIDDEN:
                raise
            # The owner may have locked the versions on purpose. That must not stop every deletion.
            log.error("file_versions_stay", key=key, error=error.response["Error"]["Code"])

    def open(self, name: str, mode: str = "rb") -> File:
        """Raises FileNotFoundError."""
        lazy = super().open(name, mode)
        if mode != "rb":
            return lazy
        opened = File(io.BufferedReader(RangeReader(lazy.obj), BLOCK), name)
        opened.size = lazy.size
        return opened

    def read_start(self, name: str, length: int) -> bytes:
        """Ask only with GET, whose refusal names its cause, unlike that of a HEAD. Raises FileNotFoundError."""
        try:
            answer = self.bucket.Object(self._normalize_name(name)).get()
        except ClientError as error:
            if error.response["Error"]["Code"] in {"NoSuchKey", "404"}:
                raise FileNotFoundError(name) from error
            raise
        with closing(answer["Body"]) as body:
            return bytes(body.read(length))


class RangeReader(io.RawIOBase):
    """Reads an object range by range, so that a slow reader holds no connection."""

    def __init__(self, remote: Any) -> None:
        self._remote = remote
        self._size: int = remote.content_length
        self._tag: str = remote.e_tag
        self._position = 0
        self._start = 0
        self._held = b""

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = io.SEEK_SET) -> int:
        position = offset + {io.SEEK_SET: 0, io.SEEK_CUR: self._position, io.SEEK_END: self._size}[whence]
        if position < 0:
            raise OSError("Cannot seek to before the start of the file.")
        self._position = position
        return position

    def readinto(self, buffer: Any) -> int:
        """Raises StorageUnavailable. Callers would take an OSError for a lost or damaged file."""
        if self._position >= self._size:
            return 0
        if not self._start <= self._position < self._start + len(self._held):
            with storage():
                self._fetch()
        piece = memoryview(self._held)[self._position - self._start :][: len(buffer)]
        buffer[: len(piece)] = piece
        self._position += len(piece)
        return len(piece)

    def _fetch(self) -> None:
        """Fetch little after a jump, as in a ZIP file, and more while the reader goes straight on."""
        straight_on = self._position == self._start + len(self._held)
        wanted = max(BLOCK, 4 * len(self._held)) if straight_on else BLOCK
        length = min(wanted, LARGEST_RANGE, self._size - self._position)
        answer = self._remote.get(Range=f"bytes={self._position}-{self._position + length - 1}")
        with closing(answer["Body"]) as body:
            if answer["ContentLength"] != length or answer.get("ETag") != self._tag:
                raise OSError("The file changed while it was read, or the server ignores ranges.")
            self._start, self._held = self._position, body.read()
