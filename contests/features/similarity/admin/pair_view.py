"""Show two similar programs side by side, with their matching lines marked."""

from dataclasses import dataclass
from uuid import UUID

from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse
from django.utils.safestring import SafeString

from contests.admin.shared.page import contest_page, shown
from contests.admin.submissions.downloads import READ_SOURCE
from contests.features.similarity.admin.list_view import percent_of, submissions_by_id
from contests.features.similarity.programs import LINES_OF_A_FILE, files_of
from contests.features.similarity.reports import MatchedProgram, StoredPair
from contests.models import ContestSubmission
from contests.models.similarity import SimilarityReport
from contests.site.viewer import Viewer
from judging.files import file_responses
from judging.markup.pieces import with_warnings


@dataclass(frozen=True, slots=True)
class MarkedLine:
    """`match` is rare, common or empty."""

    number: int
    text: SafeString
    match: str


@dataclass(frozen=True, slots=True)
class MarkedFile:
    name: str
    lines: list[MarkedLine]
    is_whole: bool


@contest_page("judging.view_submission")
def page(request: HttpRequest, viewer: Viewer, first: UUID, second: UUID) -> HttpResponse:
    if not request.user.has_perm(READ_SOURCE):
        raise PermissionDenied
    submissions = submissions_by_id(viewer.contest, [str(first), str(second)])
    if len(submissions) != 2:
        raise Http404
    earlier, later = submissions[str(first)], submissions[str(second)]
    report = SimilarityReport.objects.filter(assignment=earlier.assignment_id).select_related("assignment").first()
    pair = _pair_in(report, str(first), str(second)) if report else None
    if report is None or pair is None:
        raise Http404
    sides = [(earlier, _marked_files(earlier, pair["first"])), (later, _marked_files(later, pair["second"]))]
    facts = {"report": report, "percent": percent_of(pair), "sides": sides, "first_sent_at": earlier.created_at}
    return shown(request, "similarity/pair.html", viewer, "Two similar programs", **facts)


def _pair_in(report: SimilarityReport, first: str, second: str) -> StoredPair | None:
    pair: StoredPair
    for pair in report.pairs:
        if (pair["first"]["submission"], pair["second"]["submission"]) == (first, second):
            return pair
    return None


def _marked_files(submission: ContestSubmission, matched: MatchedProgram) -> list[MarkedFile]:
    matches = dict.fromkeys(matched["common_lines"], "common") | dict.fromkeys(matched["rare_lines"], "rare")
    files = files_of(submission.id)
    marked = []
    for place, sent in enumerate(files):
        source = file_responses.shown(sent.file, among=len(files))
        lines = []
        for number, pieces in enumerate(source.text.lines if source.text else (), 1):
            lines.append(MarkedLine(number, with_warnings(pieces), matches.get(place * LINES_OF_A_FILE + number, "")))
        marked.append(MarkedFile(sent.file_name, lines, is_whole=source.text is not None and not source.cut))
    return marked
