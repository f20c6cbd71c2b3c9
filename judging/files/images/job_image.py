"""The image that one job is judged by: the problem's image, its package on top of that, and the submission on top of both.

Nothing of it is stored. It is put together again for each request, and the same job always gets the same digests.
"""

from dataclasses import dataclass
from functools import lru_cache
from uuid import UUID

import msgspec

from judging.files.images import PROBLEM_FOLDER
from judging.files.images.layers import Layer
from judging.files.images.manifest import LAYERS, OCI_CONFIG, OCI_LAYER, Blob, Manifest, digest_of, read_config, read_manifest, with_layers
from judging.files.presence import open_for_runner
from judging.models import Job, JudgeImage, StoredFile, SubmissionFile

_NAME_BYTES, _SHORT_NAME = 255, 50
"""A file system's limit, and a number of characters that always fits in it."""
_SUBMISSION = f"{PROBLEM_FOLDER}/submission"


@dataclass(frozen=True, slots=True)
class JobImage:
    """An image as a registry serves it: two documents, the layers that are written here, and the files of the others."""

    manifest: bytes
    config: bytes
    written: dict[str, Layer]
    stored: dict[str, StoredFile]


def image_of(job: Job, image: JudgeImage) -> JobImage:
    """Return the image that this job is judged by. Raises StorageUnavailable."""
    pushed = read_manifest(image.manifest.encode())
    stored = {f"sha256:{blob.file.sha256}": blob.file for blob in image.blobs.select_related("file")}
    with open_for_runner(stored[pushed.config.digest]) as opened:
        config = read_config(opened.read(), layers=len(pushed.layers))
    submission = _submission_layer(job)
    written, made_of = {submission.digest: submission}, {submission.digest: "the submission"}
    if (package := job.version.package) is not None:
        digest = _package_digest(package.sha256, package.size_bytes)
        written, made_of = {digest: _package_layer(package), **written}, {digest: "the problem's package", **made_of}
    whole = with_layers(config, made_of)
    layers = [Blob(LAYERS[layer.media_type], layer.digest, layer.size) for layer in pushed.layers]
    layers += [Blob(OCI_LAYER, digest, layer.size) for digest, layer in written.items()]
    manifest = Manifest(Blob(OCI_CONFIG, digest_of(whole), len(whole)), layers)
    return JobImage(msgspec.json.encode(manifest), whole, written, stored)


def _package_layer(package: StoredFile) -> Layer:
    """The package, for root alone: a submission that runs as another user must not read the answers."""
    return Layer([(f"{PROBLEM_FOLDER}/package.zip", package)], mode=0o600)


@lru_cache(maxsize=1024)
def _package_digest(sha256: str, size: int) -> str:
    """The digest of a package's layer. Kept, because a package may be large and all jobs of a version have the same."""
    return _package_layer(StoredFile(sha256=sha256, size_bytes=size)).digest


def _submission_layer(job: Job) -> Layer:
    """The submission's files, and a document that says what they are."""
    sent = list(SubmissionFile.objects.filter(submission=job.submission_id).select_related("file").order_by("position"))
    paths = _paths([file.file_name for file in sent])
    told = {
        "job": job.id,
        "files": [{"name": file.name, "path": f"/{path}"} for file, path in zip(sent, paths, strict=True)],
        "props": _raw(job.submission.props),
        "problemVersionProps": _raw(job.version.props),
        "config": _raw(job.lane.config),
    }
    document = (f"{PROBLEM_FOLDER}/job.json", msgspec.json.encode(told))
    return Layer([document, *((path, file.file) for file, path in zip(sent, paths, strict=True))])


def _raw(document: str) -> msgspec.Raw:
    return msgspec.Raw(document.encode() or b"{}")


def _paths(names: list[str]) -> list[str]:
    """A path of its own for each file. No name leads out of the folder, or makes a client delete files when it unpacks the layer."""
    found: list[str] = []
    for name in names:
        plain = name.replace("/", "_")
        while plain in {"", ".", ".."} or plain.startswith(".wh.") or f"{_SUBMISSION}/{plain}" in found:
            plain = f"_{plain}"
        if len(plain.encode()) > _NAME_BYTES:
            return _paths([other[-_SHORT_NAME:] if other == name else other for other in names])
        found.append(f"{_SUBMISSION}/{plain}")
    return found


def image_for(job: UUID) -> JobImage | None:
    """Return the image that this job is judged by; None when its problem has none. Raises StorageUnavailable."""
    row = Job.objects.select_related("version__image", "version__package", "submission", "lane").get(id=job)
    return None if row.version.image is None else image_of(row, row.version.image)
