"""Pushing a judge image, as `skopeo copy`, `podman push` and `docker push` do it."""

import re
from http import HTTPStatus
from uuid import UUID

import msgspec
from django.http import HttpRequest, HttpResponse

from judging.channel.tokens import Push
from judging.errors import ChecksumMismatch, ImageUnusable, PayloadTooLarge
from judging.files.images import push
from judging.files.images.manifest import OCI_MANIFEST, digest_of, images_in_index, is_attestation
from judging.files.images.push import blob_of
from judging.files.problem_versions import publish_image
from judging.models import JudgeImage
from judging.text import identifier
from runners.keys import new_id

__all__ = ["blob_of", "manifests", "refused", "uploads"]

MOST_MANIFEST_BYTES = 4 * 1024 * 1024
SWITCH_TAGS = {"switch-to-amd64": "amd64", "switch-to-arm64": "arm64"}
_RANGE = re.compile(r"(?:bytes )?(\d{1,18})-\d{1,18}")


def refused(status: HTTPStatus, code: str, words: str) -> HttpResponse:
    """A refusal as clients of registries read it."""
    document = {"errors": [{"code": code, "message": words}]}
    return HttpResponse(msgspec.json.encode(document), status=status, content_type="application/json")


def manifests(request: HttpRequest, who: Push, reference: str) -> HttpResponse:
    """PUT under any tag opens the problem's next version on the image. Images are found by their digest alone.

    PUT by the digest only keeps the image: so come the images of an index, before the index itself.
    """
    if request.method != "PUT":
        image = JudgeImage.objects.filter(problem=who.repository, digest=reference).first()
        if image is None:
            return refused(HTTPStatus.NOT_FOUND, "MANIFEST_UNKNOWN", "There is no such manifest.")
        media_type = msgspec.json.decode(image.manifest).get("mediaType", OCI_MANIFEST)
        return HttpResponse(image.manifest, content_type=media_type, headers={"Docker-Content-Digest": reference})
    document = request.read(MOST_MANIFEST_BYTES + 1)
    digest = digest_of(document)
    if len(document) > MOST_MANIFEST_BYTES:
        return refused(HTTPStatus.REQUEST_ENTITY_TOO_LARGE, "SIZE_INVALID", f"A manifest may have at most {MOST_MANIFEST_BYTES} bytes.")
    if reference.startswith("sha256:") and reference != digest:
        return refused(HTTPStatus.BAD_REQUEST, "DIGEST_INVALID", f"The manifest has the digest {digest}.")
    try:
        if not is_attestation(document):
            images = _images_of(document, who)
            if reference != digest:
                publish_image(_choose(images, tag=reference))
    except (ImageUnusable, PayloadTooLarge) as refusal:
        return refused(HTTPStatus(refusal.status), "MANIFEST_INVALID", refusal.detail)
    headers = {"Location": f"/v2/{who.repository}/manifests/{digest}", "Docker-Content-Digest": digest}
    return HttpResponse(status=HTTPStatus.CREATED, headers=headers)


def _images_of(document: bytes, who: Push) -> list[JudgeImage]:
    """Keep a manifest's image, or find those of an index. Raises ImageUnusable, PayloadTooLarge."""
    digests = images_in_index(document)
    if digests is None:
        return [push.make_image(who.repository, document, by=who.account)]
    images = list(JudgeImage.objects.filter(problem=who.repository, digest__in=digests))
    if not images:
        raise ImageUnusable("The index names no image that was pushed.")
    return images


def _choose(images: list[JudgeImage], *, tag: str) -> JudgeImage:
    """Return the image for the problem's architecture. With another, its runners would fail."""
    wanted = SWITCH_TAGS.get(tag) or push.present_architecture(images[0].problem_id)
    fitting = [image for image in images if wanted in (None, push.architecture_of(image))]
    if not fitting:
        other = push.architecture_of(images[0])
        raise ImageUnusable(
            f"The image is for {other}. Build it with --platform linux/{wanted}, "
            f"or change the problem's architecture with the tag switch-to-{other}."
        )
    if len(fitting) > 1:
        raise ImageUnusable("This is an index of several images. Push the image of one platform.")
    return fitting[0]


def uploads(request: HttpRequest, who: Push, upload: str) -> HttpResponse:
    """A blob in one request or in several: POST begins, PATCH adds a part, PUT ends with the digest of the whole."""
    known = identifier(upload)
    try:
        if request.method == "POST" and not upload:
            return _begin(request, who)
        if known is not None and request.method in _ACTS:
            return _ACTS[request.method](request, who, known)
    except (ImageUnusable, ChecksumMismatch) as refusal:
        return refused(HTTPStatus.BAD_REQUEST, "DIGEST_INVALID", refusal.detail)
    except PayloadTooLarge as refusal:
        return refused(HTTPStatus.REQUEST_ENTITY_TOO_LARGE, "SIZE_INVALID", refusal.detail)
    return refused(HTTPStatus.NOT_FOUND, "BLOB_UPLOAD_UNKNOWN", "There is no such upload.")


def _begin(request: HttpRequest, who: Push) -> HttpResponse:
    """An upload of which nothing is here yet, or the whole blob at once. A blob of another repository is never taken over."""
    if digest := request.GET.get("digest"):
        push.keep(who.repository, request, digest=digest)
        return _created(who, digest)
    return _standing(who, new_id(), 0, HTTPStatus.ACCEPTED)


def _add(request: HttpRequest, who: Push, upload: UUID) -> HttpResponse:
    begins = _RANGE.fullmatch(request.headers.get("Content-Range", ""))
    here = push.received(who.repository, upload)
    if begins is not None and int(begins[1]) != here:
        return _standing(who, upload, here, HTTPStatus.REQUESTED_RANGE_NOT_SATISFIABLE)
    return _standing(who, upload, push.add_part(who.repository, upload, request, start=here), HTTPStatus.ACCEPTED)


def _complete(request: HttpRequest, who: Push, upload: UUID) -> HttpResponse:
    digest = request.GET.get("digest", "")
    if int(request.META.get("CONTENT_LENGTH") or 0):
        push.add_part(who.repository, upload, request, start=push.received(who.repository, upload))
    push.complete(who.repository, upload, digest=digest)
    return _created(who, digest)


def _look(_: HttpRequest, who: Push, upload: UUID) -> HttpResponse:
    return _standing(who, upload, push.received(who.repository, upload), HTTPStatus.NO_CONTENT)


def _forget(_: HttpRequest, who: Push, upload: UUID) -> HttpResponse:
    push.forget(who.repository, upload)
    return HttpResponse(status=HTTPStatus.NO_CONTENT)


_ACTS = {"GET": _look, "PATCH": _add, "PUT": _complete, "DELETE": _forget}


def _created(who: Push, digest: str) -> HttpResponse:
    headers = {"Location": f"/v2/{who.repository}/blobs/{digest}", "Docker-Content-Digest": digest}
    return HttpResponse(status=HTTPStatus.CREATED, headers=headers)


def _standing(who: Push, upload: UUID, here: int, status: HTTPStatus) -> HttpResponse:
    """Return the address at which an upload goes on, and how much of it has arrived."""
    address = f"/v2/{who.repository}/blobs/uploads/{upload}"
    headers = {"Location": address, "Range": f"0-{max(here - 1, 0)}", "Docker-Upload-UUID": str(upload)}
    return HttpResponse(status=status, headers=headers)
