"""Files: download while a held job needs them, upload, and attach."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack
from functools import partial
from http import HTTPStatus
from typing import IO

from django.conf import settings
from django.http import HttpResponse, HttpResponseBase, StreamingHttpResponse
from django.utils.http import content_disposition_header
from drf_spectacular.types import OpenApiTypes
from drf_spectacular.utils import extend_schema
from rest_framework.decorators import action
from rest_framework.request import Request
from rest_framework.response import Response

from judging import files, queue
from judging.api.base import ProtocolViewSet, path_id
from judging.api.errors import problem
from judging.api.ranges import Span, Unsatisfiable, names, span_of
from judging.api.serializers import FileBatchSerializer, RunnerAttachmentSerializer, StoredFileSerializer, UploadSerializer, reused
from judging.errors import NotFound, Refusal
from judging.files import clean_name
from judging.files.blobs import local_path
from judging.files.presence import FOLDER
from judging.files.uploads import BLOCK, OCTETS, keep_all
from judging.models import StoredFile
from judging.queue.missing_files import open_package, open_sent_file
from judging.transactions import let_go

SHOWN_INLINE = frozenset({"text/plain", "image/png", "image/jpeg"})
"""Types that a browser may show in place, because they cannot run anything."""

DOWNLOAD = {(200, OCTETS): OpenApiTypes.BINARY, (206, OCTETS): OpenApiTypes.BINARY, 304: None, 416: None}
"""What `sent` answers, for the schema."""

Opener = Callable[[StoredFile], IO[bytes]]


class RangeNotSatisfiable(Refusal, code="range_not_satisfiable", status=HTTPStatus.REQUESTED_RANGE_NOT_SATISFIABLE):
    """The range begins behind the end of the file."""


class FileViewSet(ProtocolViewSet):
    """Files that a runner downloads and uploads."""

    lookup_url_kwarg = "file"
    serializer_class = UploadSerializer

    @extend_schema(operation_id="downloadFile", responses=DOWNLOAD)
    def retrieve(self, request: Request, file: str) -> HttpResponseBase:
        """Send a file that a job of this runner needs. Other runners get 404."""
        runner = self.caller.runner.id
        stored = files.readable_by(runner, path_id(file))
        if job := getattr(stored, "sent_for", None):
            return sent(request, stored, opener=partial(open_sent_file, job=job, runner=runner))
        return sent(request, stored, opener=partial(open_package, runner=runner))

    @extend_schema(
        operation_id="uploadFile",
        request={"multipart/form-data": UploadSerializer},
        responses={201: StoredFileSerializer, 422: None},
    )
    def create(self, request: Request) -> Response:
        """Keep one file whose SHA-256 is what the runner says it is. Who calls was settled before a byte was read."""
        let_go()
        # Not `request.data`: files go straight into the storage, and the end of this block deletes what was not kept.
        with files.form_of(request._request, most_bytes=settings.LIMITS.upload_bytes) as form:
            said = self.validated(form.texts | {"file": form.files})
            upload = said["file"]
            kept = upload.draft.keep(
                name=upload.name,
                mime_type=upload.mime_type,
                uploaded_by=self.caller.runner.id,
                sha256=said["sha256"],
            )
        location = f"/api/v1/runner/files/{kept.id}"
        return Response(StoredFileSerializer(kept).data, status=HTTPStatus.CREATED, headers={"Location": location})

    @extend_schema(operation_id="uploadFilesToJob", responses={204: None, 404: None, 409: None, 422: None})
    @action(detail=False, methods=["post"], serializer_class=FileBatchSerializer)
    def batch(self, request: Request) -> Response:
        """Upload small files and attach them to a held job in one call. All are attached, or none."""
        said = reused(FileBatchSerializer).run_validation(request.data)
        job, runner = path_id(said["job"]), self.caller.runner.id
        if local_path(FOLDER) is None:
            let_go()  # A slow bucket must not keep connections from claims and reports.
        rows = {}
        with ExitStack() as drafts:
            for file in said["files"]:
                draft = drafts.enter_context(files.Draft(most_bytes=settings.LIMITS.upload_bytes))
                draft.write(file["content"])
                rows[draft] = draft.new_row(name=file["name"], uploaded_by=runner, sha256=file["sha256"])
            keep_all(rows)
        uploads = [(file["name"], row) for file, row in zip(said["files"], rows.values(), strict=True)]
        queue.attach_stored(job, uploads, token=said["token"], runner=runner)
        return Response(status=HTTPStatus.NO_CONTENT)

    @extend_schema(operation_id="attachFileToRunner", responses={204: None, 422: None})
    @action(detail=False, methods=["post"], serializer_class=RunnerAttachmentSerializer)
    def attach(self, request: Request) -> Response:
        """Leave an upload about the runner itself, in place of what it had under that name."""
        queue.attach_to_runner(self.caller.runner.id, **self.validated(request.data))
        return Response(status=HTTPStatus.NO_CONTENT)


def sent(request: Request, stored: StoredFile | None, *, opener: Opener = files.open_file) -> HttpResponseBase:
    """Answer with a file that the caller may read, or the part of it that it asks for. Raises NotFound for None."""
    if stored is None:
        raise NotFound
    tag = f'"{stored.sha256}"'
    if names(request.headers.get("If-None-Match", ""), tag):
        response: HttpResponseBase = HttpResponse(status=HTTPStatus.NOT_MODIFIED)
        del response["Content-Type"]
    else:
        response = _content(stored, request.headers, tag, opener)
    if response.status_code >= HTTPStatus.BAD_REQUEST:
        return response
    response["ETag"] = tag
    response["Cache-Control"] = "private, immutable, max-age=31536000"
    response["Accept-Ranges"] = "bytes"
    response["X-Content-Type-Options"] = "nosniff"
    return response


def _content(stored: StoredFile, headers: Mapping[str, str], tag: str, opener: Opener) -> HttpResponseBase:
    """The whole file, or the one part that is asked for."""
    asked = headers.get("Range", "") if headers.get("If-Range", tag) == tag else ""
    try:
        span = span_of(asked, stored.size_bytes)
    except Unsatisfiable:
        response = problem(RangeNotSatisfiable())
        response["Content-Range"] = f"bytes */{stored.size_bytes}"
        return response
    whole = span or Span(0, stored.size_bytes)
    let_go()
    streamed = StreamingHttpResponse(Part(opener(stored), whole), content_type=OCTETS)
    inline = stored.mime_type in SHOWN_INLINE
    if inline:
        streamed["Content-Type"] = stored.mime_type
    streamed["Content-Disposition"] = content_disposition_header(not inline, clean_name(stored.name)) or "inline"
    streamed["Content-Length"] = str(whole.length)
    if span is not None:
        streamed.status_code = HTTPStatus.PARTIAL_CONTENT
        streamed["Content-Range"] = f"bytes {span.start}-{span.start + span.length - 1}/{stored.size_bytes}"
    return streamed


class Part:
    """The bytes of a span, a block at a time; Django closes it when the answer ends, sent or not."""

    def __init__(self, opened: IO[bytes], span: Span) -> None:
        self._opened = opened
        self._span = span
        self.close = opened.close

    def __iter__(self) -> Iterator[bytes]:
        self._opened.seek(self._span.start)
        left = self._span.length
        while left > 0 and (block := self._opened.read(min(BLOCK, left))):
            left -= len(block)
            yield block
