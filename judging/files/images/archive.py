"""A judge image that comes as one file: what `podman save` and `docker save` write, in Docker's format or the OCI's.

Whatever the file says of itself, reading it takes little memory.
"""

import os
import tarfile
from typing import IO
from uuid import UUID

import msgspec
from django.conf import settings

from judging.errors import ImageUnusable, PayloadTooLarge
from judging.files.images import push
from judging.files.images.manifest import OCI_CONFIG, OCI_LAYER, Blob, Manifest, images_in_index, read_manifest
from judging.models import JudgeImage

MOST_DOCUMENT_BYTES = 4 * 1024 * 1024
MOST_FILES = 4096
NESTED_INDEXES = 3
_GZIP = b"\x1f\x8b"


class _Saved(msgspec.Struct, frozen=True, rename="pascal"):
    """One image of an archive in Docker's format: the names of its files in there."""

    config: str
    layers: list[str]


class _Cautious:
    """A file that refuses to read more at once than a document may have: headers of a tar archive name their own length."""

    def __init__(self, file: IO[bytes]) -> None:
        self.seek, self.seekable, self.tell, self._read = file.seek, file.seekable, file.tell, file.read

    def read(self, size: int) -> bytes:
        """Return the next bytes. Raises tarfile.ReadError when too many are asked for."""
        if size > MOST_DOCUMENT_BYTES:
            raise tarfile.ReadError("a header is too long")
        return self._read(size)


def take(problem: UUID, file: IO[bytes], *, by: str) -> JudgeImage:
    """Keep the image that an archive holds. `by` is the account, as in the ledger.

    Raises ImageUnusable, PayloadTooLarge, StorageUnavailable.
    """
    try:
        with tarfile.open(fileobj=_Cautious(file), mode="r:") as archive:  # type: ignore[call-overload] # that is all it needs of a file
            document = _of_docker(problem, archive) if "manifest.json" in _names(archive) else _of_oci(problem, archive)
    except (tarfile.TarError, KeyError, ValueError, OSError, msgspec.MsgspecError, RecursionError) as error:
        raise ImageUnusable(
            "This is no archive of a container image, as `podman save` or `docker save` write one, uncompressed."
        ) from error
    return push.make_image(problem, document, by=by)


def _names(archive: tarfile.TarFile) -> set[str]:
    found: set[str] = set()
    for count, member in enumerate(archive):
        if count == MOST_FILES:
            raise tarfile.ReadError("too many files")
        if member.issparse():
            raise tarfile.ReadError("a sparse file can state any size")
        found.add(member.name)
    return found


def _of_oci(problem: UUID, archive: tarfile.TarFile) -> bytes:
    document = _document(archive, "index.json")
    if images_in_index(document) is None:
        raise ValueError("no index")
    # With an attestation, the archive's index names another index.
    for _ in range(NESTED_INDEXES):
        digests = images_in_index(document)
        if digests is None:
            break
        if len(digests) != 1:
            raise ImageUnusable("The archive must hold one image, for one platform.")
        document = _document(archive, _path_of(digests[0]))
    for digest in read_manifest(document).blobs:
        with _opened(archive, _path_of(digest)) as content:
            push.keep(problem, content, digest=digest)
    return document


def _of_docker(problem: UUID, archive: tarfile.TarFile) -> bytes:
    """Return a manifest of the OCI's for the image: Docker's own format names files, not digests."""
    saved = msgspec.json.decode(_document(archive, "manifest.json"), type=list[_Saved])
    if len(saved) != 1:
        raise ImageUnusable("The archive must hold one image.")
    names = list(dict.fromkeys(saved[0].layers))
    _check_size(archive, names)
    config = _kept(problem, archive, saved[0].config, OCI_CONFIG)
    kept = {name: _kept(problem, archive, name, OCI_LAYER) for name in names}
    return msgspec.json.encode(Manifest(config, [kept[name] for name in saved[0].layers]))


def _check_size(archive: tarfile.TarFile, layers: list[str]) -> None:
    """Refuse before anything is stored: thousands of links can name one large file. Raises PayloadTooLarge."""
    size = 0
    for name in layers:
        with _opened(archive, name) as content:
            size += content.seek(0, os.SEEK_END)
        if size > settings.LIMITS.image_bytes:
            raise PayloadTooLarge(f"An image may have at most {settings.LIMITS.image_bytes:,} bytes.")


def _kept(problem: UUID, archive: tarfile.TarFile, name: str, media_type: str) -> Blob:
    with _opened(archive, name) as content:
        is_compressed = content.read(len(_GZIP)) == _GZIP
        content.seek(0)
        stored = push.keep(problem, content)
    return Blob(f"{media_type}+gzip" if is_compressed else media_type, f"sha256:{stored.sha256}", stored.size_bytes)


def _document(archive: tarfile.TarFile, name: str) -> bytes:
    with _opened(archive, name) as content:
        return content.read(MOST_DOCUMENT_BYTES)


def _opened(archive: tarfile.TarFile, name: str) -> IO[bytes]:
    """A file of the archive; links inside the archive are followed. Raises KeyError when there is none."""
    opened = archive.extractfile(name)
    if opened is None:
        raise KeyError(name)
    return opened


def _path_of(digest: str) -> str:
    return f"blobs/{digest.replace(':', '/')}"
