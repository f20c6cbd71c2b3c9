"""A registry of container images (the OCI's distribution API): runners pull what their job needs, authors push judge images."""

import base64
from collections.abc import Callable
from http import HTTPStatus

import msgspec
from django.http import FileResponse, HttpRequest, HttpResponse, HttpResponseBase, StreamingHttpResponse
from django.views.decorators.csrf import csrf_exempt

from config.shared.accounts import own_https
from judging.api.authentication import bearer_text
from judging.channel import oci_push
from judging.channel.oci_image import CONFIG, package_manifest
from judging.channel.oci_push import refused
from judging.channel.tokens import AUDIENCE, Pull, Push, pull_of, push_of
from judging.errors import NotAllowed, Refusal, StorageBusy, StorageUnavailable
from judging.files.images.job_image import JobImage, image_for
from judging.files.images.manifest import OCI_MANIFEST, digest_of
from judging.files.presence import open_for_runner
from judging.files.uploads import OCTETS
from judging.models import Job, StoredFile
from judging.queue.missing_files import set_aside_if_missing
from judging.text import identifier
from judging.transactions import let_go

View = Callable[..., HttpResponseBase]
READS = ("GET", "HEAD")
API = ("Docker-Distribution-Api-Version", "registry/2.0")


def _answered(view: View) -> View:
    """Around each address: a token that opens something, and every refusal in the registry's own words."""

    @csrf_exempt
    def entered(request: HttpRequest, **path: str) -> HttpResponseBase:
        token = bearer_text(request.META)
        who = pull_of(token) or push_of(token)
        try:
            if isinstance(who, Push) and own_https.is_in_clear(request):
                raise NotAllowed(f"Push to {own_https.same_host_url(request)}, which is encrypted.")
            response = _challenge(request) if who is None else view(request, who, **path)
        except (StorageBusy, StorageUnavailable) as away:
            # The runner's failure may reach a server that has the file.
            if isinstance(who, Pull) and isinstance(away, StorageUnavailable):
                set_aside_if_missing(who.job.id, token=who.job.token, runner=who.runner)
            response = refused(HTTPStatus.SERVICE_UNAVAILABLE, "UNAVAILABLE", away.detail)
        except Refusal as refusal:
            response = refused(HTTPStatus(refusal.status), "UNSUPPORTED", refusal.detail)
        response[API[0]] = API[1]
        return response

    return entered


def _challenge(request: HttpRequest) -> HttpResponse:
    response = refused(HTTPStatus.UNAUTHORIZED, "UNAUTHORIZED", "The token of a held job is required, or a key to push an image.")
    response["WWW-Authenticate"] = f'Bearer realm="{request.build_absolute_uri("/v2/token")}",service="{AUDIENCE}"'
    return response


def _repository(*writes: str) -> Callable[[View], View]:
    """Around each address below a repository: the token's own, no other. A runner's token only reads, an author's key also `writes`."""

    def around(view: View) -> View:
        @_answered
        def entered(request: HttpRequest, who: Pull | Push, problem: str, **path: str) -> HttpResponseBase:
            allowed = READS if isinstance(who, Pull) else (*READS, *writes)
            if request.method not in allowed:
                return _not_allowed(allowed)
            if identifier(problem) != who.repository:
                return refused(HTTPStatus.FORBIDDEN, "DENIED", "This token is for another repository.")
            return view(request, who, **path)

        return entered

    return around


def _not_allowed(allowed: tuple[str, ...]) -> HttpResponse:
    response = refused(HTTPStatus.METHOD_NOT_ALLOWED, "UNSUPPORTED", "A runner's token only reads, and what was pushed is never deleted.")
    response["Allow"] = ", ".join(allowed)
    return response


@_answered
def api(request: HttpRequest, who: Pull | Push) -> HttpResponseBase:
    """That this is a registry."""
    return HttpResponse(b"{}", content_type="application/json")


@csrf_exempt
def token(request: HttpRequest) -> HttpResponseBase:
    """Return the token that `podman` and `docker` send as the password of a login."""
    scheme, _, encoded = request.META.get("HTTP_AUTHORIZATION", "").partition(" ")
    try:
        _, _, key = base64.b64decode(encoded if scheme.lower() == "basic" else "").decode().partition(":")
    except ValueError:
        key = ""
    if push_of(key) is None and pull_of(key) is None:
        return refused(HTTPStatus.UNAUTHORIZED, "UNAUTHORIZED", "The password must be the token of a held job, or a key to push an image.")
    return HttpResponse(msgspec.json.encode({"token": key, "access_token": key}), content_type="application/json")


@_repository("PUT")
def manifests(request: HttpRequest, who: Pull | Push, reference: str) -> HttpResponseBase:
    """The manifest of a job's image, by its digest; for an author also the way to push one."""
    if isinstance(who, Push):
        return oci_push.manifests(request, who, reference)
    image = image_for(who.job.id)
    document = image.manifest if image else package_manifest(who.job.version.package)
    if reference != digest_of(document):
        return refused(HTTPStatus.NOT_FOUND, "MANIFEST_UNKNOWN", "There is no such manifest.")
    return _content(HttpResponse(document, content_type=OCI_MANIFEST), reference)


@_repository()
def blobs(request: HttpRequest, who: Pull | Push, digest: str) -> HttpResponseBase:
    """A blob that the job needs: of its image, its package, or a file of the submission."""
    if isinstance(who, Push):
        stored = oci_push.blob_of(who.repository, digest)
        return _file(stored, digest) if stored else _unknown()
    image = image_for(who.job.id)
    return _file_of_job(who.job, digest) if image is None else _blob_of_image(image, digest)


@_repository("POST", "PATCH", "PUT", "DELETE")
def uploads(request: HttpRequest, who: Pull | Push, upload: str = "") -> HttpResponseBase:
    """The way to push a blob."""
    return oci_push.uploads(request, who, upload) if isinstance(who, Push) else _unknown()


def _blob_of_image(image: JobImage, digest: str) -> HttpResponseBase:
    if digest == digest_of(image.config):
        return _content(HttpResponse(image.config, content_type=OCTETS), digest)
    if (layer := image.written.get(digest)) is not None:
        let_go()
        response = StreamingHttpResponse(layer.chunks(), content_type=OCTETS)
        response["Content-Length"] = str(layer.size)
        return _content(response, digest)
    return _file(image.stored[digest], digest) if digest in image.stored else _unknown()


def _file_of_job(job: Job, digest: str) -> HttpResponseBase:
    """The package as it was uploaded, the empty configuration beside it, or a file of the submission by its own hash."""
    if digest == digest_of(CONFIG):
        return _content(HttpResponse(CONFIG, content_type=OCTETS), digest)
    sent = [row.file for row in job.submission.files.select_related("file")]
    found = next((file for file in (job.version.package, *sent) if file is not None and digest == f"sha256:{file.sha256}"), None)
    return _file(found, digest) if found else _unknown()


def _file(stored: StoredFile, digest: str) -> HttpResponseBase:
    opened = open_for_runner(stored)
    let_go()
    response = FileResponse(opened, content_type=OCTETS)
    response["Content-Length"] = str(stored.size_bytes)
    return _content(response, digest)


def _unknown() -> HttpResponse:
    return refused(HTTPStatus.NOT_FOUND, "BLOB_UNKNOWN", "There is no such blob.")


def _content(response: HttpResponseBase, digest: str) -> HttpResponseBase:
    response["Docker-Content-Digest"] = digest
    return response
