"""The differences between a shadow and its primary. The page reads only what is stored, so it works while the command is stopped."""

from collections import Counter
from datetime import timedelta
from typing import Any

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect

from config.shared.pages.not_done import complain
from contests.admin.shared.page import contest_page, note, shown
from contests.features.shadow import ranks
from contests.features.shadow.live import FEED_TIMEOUT
from contests.features.shadow.mirror import left_out, singleton_of, warnings_of
from contests.features.shadow.verdicts import FAMILIES, Comparison, compare_verdicts
from contests.models import Shadow
from contests.scoreboard.board import board_of
from contests.site.viewer import Viewer
from contests.visibility.access import EVERYTHING
from judging.text import storable

PAGE_SIZE = 50
MAX_NOTE_LENGTH = 500


@contest_page("judging.view_submission")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Show the differences. A POST marks one as checked."""
    shadow = Shadow.objects.filter(activity=viewer.contest).first()
    if shadow is None:
        return shown(request, "shadow/start.html", viewer, "Shadow")
    comparisons = compare_verdicts(shadow)
    if request.method == "POST":
        return _check(request, shadow, comparisons)
    board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
    facts = {
        **_status(shadow, viewer),
        **_matrix(comparisons),
        "counts": Counter("waiting" if one.is_waiting else "different" if one.differs else "same" for one in comparisons),
        "rows": Paginator(_chosen(comparisons, request.GET), PAGE_SIZE).get_page(request.GET.get("page")),
        "ranks": ranks.rank_differences(shadow, board, comparisons),
        "awards": ranks.award_differences(shadow, board, comparisons),
    }
    return shown(request, "shadow/differences.html", viewer, "Shadow", **facts)


def _status(shadow: Shadow, viewer: Viewer) -> dict[str, Any]:
    is_live = "://" in shadow.source and not singleton_of(shadow, "state").get("end_of_updates")
    return {
        "shadow": shadow,
        "is_silent": is_live and shadow.heard_at and viewer.now - shadow.heard_at > timedelta(seconds=FEED_TIMEOUT),
        "has_scoreboard": shadow.mirror.filter(type="scoreboard", data__isnull=False).exists(),
        "left_out": left_out(shadow),
        "warnings": warnings_of(shadow),
    }


def _matrix(comparisons: list[Comparison]) -> dict[str, Any]:
    """Count the submissions by the primary's verdict, in rows, and by ours."""
    counts = Counter((one.theirs.code, one.ours.code) for one in comparisons)
    different = {(one.theirs.code, one.ours.code) for one in comparisons if one.differs}
    seen = {code for pair in counts for code in pair}
    codes = [code for code in (*FAMILIES, *sorted(seen - {*FAMILIES, ""}), "") if code in seen]
    matrix = [(theirs, [(ours, counts[theirs, ours], (theirs, ours) in different) for ours in codes]) for theirs in codes]
    return {"columns": codes, "matrix": matrix}


def _chosen(comparisons: list[Comparison], query: QueryDict) -> list[Comparison]:
    if term := query.get("q", "").strip():
        return [one for one in comparisons if one.row.external_id in {term, term.removeprefix("s")}]
    if "theirs" in query:
        return [one for one in comparisons if (one.theirs.code, one.ours.code) == (query["theirs"], query.get("ours"))]
    return sorted((one for one in comparisons if one.differs), key=lambda one: (one.is_checked, not one.affects_score))


def _check(request: HttpRequest, shadow: Shadow, comparisons: list[Comparison]) -> HttpResponse:
    if not request.user.has_perm("judging.rejudge_submission"):
        raise PermissionDenied
    seen, text = (request.POST.get("submission"), request.POST.get("verdicts")), storable(request.POST.get("note", "")).strip()
    found = next((one for one in comparisons if (one.row.external_id, one.verdicts) == seen), None)
    back = redirect(request.get_full_path())
    if found is None:
        return complain(request, ["A verdict has changed meanwhile. Look at it again."], then=back, level=messages.WARNING)
    if len(text) > MAX_NOTE_LENGTH:
        return complain(request, [f"A note has at most {MAX_NOTE_LENGTH} characters."], then=back)
    shadow.mirror.filter(id=found.row.id).update(checked_verdicts=found.verdicts, checked_by=request.user.get_username(), note=text)
    note(request, shadow.activity, f"Checked the primary's submission {found.row.external_id} ({found.verdicts}). {text}")
    return back
