"""PURE: the manifest and the configuration of a container image, as Docker and the OCI write them."""

import hashlib
from typing import Annotated, Any

import msgspec
from msgspec import Meta, Struct

from judging.errors import ImageUnusable
from judging.json_documents import must_be_shallow

OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json"
OCI_CONFIG = "application/vnd.oci.image.config.v1+json"
OCI_LAYER = "application/vnd.oci.image.layer.v1.tar"
_DOCKER_MANIFEST = "application/vnd.docker.distribution.manifest.v2+json"
_DOCKER_LAYER = "application/vnd.docker.image.rootfs.diff.tar"
LAYERS = {
    OCI_LAYER: OCI_LAYER,
    f"{OCI_LAYER}+gzip": f"{OCI_LAYER}+gzip",
    f"{OCI_LAYER}+zstd": f"{OCI_LAYER}+zstd",
    _DOCKER_LAYER: OCI_LAYER,
    f"{_DOCKER_LAYER}.gzip": f"{OCI_LAYER}+gzip",
}
"""The kinds of layers that are taken, each with the media type it is served under: clients know the OCI's."""
ARCHITECTURES = frozenset({"amd64", "arm64"})
MOST_LAYERS = 123
"""Docker runs images of at most 125 layers, and each job's image has two more than the problem's."""

MOST_INDEXED = 64
MOST_CONFIG_BYTES = 1024 * 1024

_UNREADABLE = (msgspec.MsgspecError, ValueError, RecursionError)
"""The errors that a document raises when it is not text, not JSON, of another form or too deep."""

Digest = Annotated[str, Meta(pattern="^sha256:[0-9a-f]{64}$")]


class Blob(Struct, frozen=True, rename="camel"):
    """One blob, as a manifest describes it."""

    media_type: str
    digest: Digest
    size: Annotated[int, Meta(ge=0)]


class Manifest(Struct, frozen=True, rename="camel"):
    """An image's configuration and its layers, the lowest first."""

    config: Blob
    layers: Annotated[list[Blob], Meta(max_length=MOST_LAYERS)]
    schema_version: int = 2
    media_type: str = OCI_MANIFEST

    @property
    def blobs(self) -> dict[str, int]:
        """Return the size of each blob by its digest."""
        return {blob.digest: blob.size for blob in (self.config, *self.layers)}


class _Part(Struct, frozen=True, rename="camel"):
    """An entry of an index, or a layer."""

    digest: Digest
    media_type: str = ""
    annotations: dict[str, str] | None = None


class _Outline(Struct, frozen=True):
    """Enough to tell an index and an attestation from an image's manifest."""

    manifests: Annotated[list[_Part], Meta(max_length=MOST_INDEXED)] | None = None
    layers: list[_Part] = []


class _Run(Struct, frozen=True, rename="pascal"):
    """How the image is run, as far as runners must be able to read it."""

    entrypoint: list[str] | None = None
    cmd: list[str] | None = None
    env: list[str] | None = None
    working_dir: str | None = None
    user: str | None = None


class _Rootfs(Struct, frozen=True):
    """The digest of each layer, uncompressed."""

    diff_ids: list[Digest]


class _Config(Struct, frozen=True):
    """An image's configuration, as far as runners must be able to read it."""

    architecture: str
    os: str
    rootfs: _Rootfs
    config: _Run | None = None
    history: list[dict[str, Any]] | None = None


def digest_of(content: bytes) -> str:
    """Return what a registry calls this content."""
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def images_in_index(document: bytes) -> list[str] | None:
    """Return the digests that an index names, without attestations; None for another document."""
    parts = _outline(document).manifests
    if parts is None:
        return None
    kinds = {part.digest: (part.annotations or {}).get("vnd.docker.reference.type") for part in parts}
    return [digest for digest, kind in kinds.items() if kind != "attestation-manifest"]


def is_attestation(document: bytes) -> bool:
    """Return True for the manifest in which Docker says how an image was built."""
    return {layer.media_type for layer in _outline(document).layers} == {"application/vnd.in-toto+json"}


def _outline(document: bytes) -> _Outline:
    try:
        must_be_shallow(document.decode())
        return msgspec.json.decode(document, type=_Outline)
    except _UNREADABLE:
        return _Outline()  # `read_manifest` names the fault.


def read_manifest(document: bytes) -> Manifest:
    """Return what a manifest says. Raises ImageUnusable."""
    try:
        must_be_shallow(document.decode())
        found = msgspec.json.decode(document.decode(), type=Manifest)
    except _UNREADABLE as error:
        raise ImageUnusable(f"This is no manifest: {error}.") from error
    if found.schema_version != 2 or found.media_type not in {OCI_MANIFEST, _DOCKER_MANIFEST}:
        raise ImageUnusable(f"Manifests of the type {found.media_type!r} are not taken.")
    for layer in found.layers:
        if layer.media_type not in LAYERS:
            raise ImageUnusable(f"Layers of the type {layer.media_type!r} are not taken.")
    if found.config.size > MOST_CONFIG_BYTES:
        raise ImageUnusable(f"The configuration may have at most {MOST_CONFIG_BYTES:,} bytes.")
    return found


def read_config(document: bytes, *, layers: int) -> dict[str, Any]:
    """Return an image's configuration. Raises ImageUnusable unless a Linux machine can run it."""
    try:
        must_be_shallow(document.decode())
        found = msgspec.json.decode(document, type=_Config)
        config = msgspec.json.decode(document, type=dict[str, Any])
    except _UNREADABLE as error:
        raise ImageUnusable(f"The image's configuration cannot be read. ({error})") from error
    if found.os != "linux" or found.architecture not in ARCHITECTURES:
        raise ImageUnusable(f"The image is for {found.os}/{found.architecture}. Build it for linux/amd64 or linux/arm64.")
    if len(found.rootfs.diff_ids) != layers:
        raise ImageUnusable("The configuration does not name each layer of the image.")
    if found.config is None or not (found.config.entrypoint or found.config.cmd):
        raise ImageUnusable("The image has no command to run: give it an ENTRYPOINT.")
    return config


def with_layers(config: dict[str, Any], diffs: dict[str, str]) -> bytes:
    """The configuration with more layers on top: what made each, by its digest."""
    below = config["rootfs"]["diff_ids"]
    # Not every tool writes a history, but some clients ask for one, with an entry for each layer.
    history = config.get("history") or [{"created_by": "the judge image"}] * len(below)
    more = {
        "rootfs": {"type": "layers", "diff_ids": [*below, *diffs]},
        "history": [*history, *({"created_by": words} for words in diffs.values())],
    }
    return msgspec.json.encode(config | more)
