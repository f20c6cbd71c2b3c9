"""The files with which a reader of the final results checks them."""

from typing import IO

from django.http import FileResponse, Http404, HttpRequest, HttpResponse
from django.utils.http import content_disposition_header
from django.views.decorators.http import require_safe

from contests.models import Publication
from contests.problems.hidden_output import hiding_lanes
from contests.publishing import checker, proof
from contests.scoreboard.board import board_of
from contests.site.scoreboard import final_of
from contests.site.viewer import viewer_of

BLOCK = 256 * 1024
NOT_KEPT = {"Cache-Control": "private, no-cache"}
"""A later publication has the same addresses."""


@require_safe
def document(request: HttpRequest, slug: str) -> FileResponse:
    """Return the published results, byte for byte."""
    final = _final(request, slug)
    return download(proof.open_document(final), name=f"{slug}.json", content_type="application/json")


@require_safe
def ledger(request: HttpRequest, slug: str) -> FileResponse:
    """Return the contest's ledger as it stood at the publication."""
    final = _final(request, slug)
    file = proof.open_ledger(final, with_reports=proof.shows_reports(final), hiding=hiding_lanes(final.activity_id))
    return download(file, name=f"{slug}-ledger.jsonl")


@require_safe
def checker_file(request: HttpRequest, slug: str) -> HttpResponse:
    """Return the checker. It has nothing of any contest."""
    viewer_of(request, slug)
    return checker_download()


def checker_download() -> HttpResponse:
    """Return the checker as a file to keep."""
    saved = {"Content-Disposition": content_disposition_header(as_attachment=True, filename=checker.NAME)}
    return HttpResponse(checker.checker_file(), content_type="application/octet-stream", headers=NOT_KEPT | saved)


def download(file: IO[bytes], *, name: str, content_type: str = "application/jsonl") -> FileResponse:
    """Return a file to keep. The server sends it block by block, so a slow reader holds no thread."""
    response = FileResponse(file, as_attachment=True, filename=name, content_type=content_type, headers=NOT_KEPT)
    response.block_size = BLOCK
    return response


def _final(request: HttpRequest, slug: str) -> Publication:
    """Return the results that this reader's page shows. Raises Http404 without any, and while something of them is secret."""
    viewer = viewer_of(request, slug)
    final = final_of(viewer, board_of(viewer.contest, viewer.access.to_standings(), now=viewer.now))
    if final is None or viewer.access.secret_lanes or proof.is_secret(final, at=viewer.now):
        raise Http404
    return final
