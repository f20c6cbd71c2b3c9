"""Final results that were published: when, by whom, and as files."""

from typing import Any
from uuid import UUID

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.db.models import QuerySet
from django.http import FileResponse, Http404, HttpRequest, HttpResponse
from django.utils.html import format_html
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.filters import SeenSelectFilter
from config.shared.admin.forms import ReasonForm
from config.shared.admin.options import ReadOnlyAdmin
from config.shared.signing import actor
from contests import publishing
from contests.models import Override, Publication
from contests.publishing.admin.dialog import standing
from contests.publishing.admin.exports import mark_of, results_tsv
from contests.publishing.proof import open_ledger
from contests.publishing.ranking import day_titles
from contests.publishing.site.proof import checker_download, download
from contests.visibility.lookups import JURY
from judging.admin.actors import actors


def _stands(row: Publication) -> bool:
    return getattr(row, "withdrawal", None) is None


@admin.register(Publication)
class PublicationAdmin(ReadOnlyAdmin):
    """Every set of final results, the newest first."""

    change_form_template = "publishing/operators/publication.html"
    contest_path = "activity"
    list_display: Any = ["name", "published", "sum"]
    list_filter: Any = [("activity", SeenSelectFilter)]
    ordering = ["-at", "-id"]
    when_empty = "Publish final results from a contest's page. The contest must be over, fully judged and checked by an audit."
    actions_detail = ["withdraw"]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Publication]:
        found: QuerySet[Publication] = super().get_queryset(request).select_related("activity", "withdrawal")
        return found.defer("document", "anchor")

    name = column("Results", lambda row: format_html("{} {}", row, "" if _stands(row) else html.badge("withdrawn", "bad")))
    published = column("Published", lambda row: html.moment(row.at))
    sum = column("SHA-256", lambda row: html.code(row.sha256))

    def get_custom_urls(self) -> Any:
        return (
            ("<uuid:publication>/results.json", "contests_publication_document", self.document),
            ("<uuid:publication>/results.anchor", "contests_publication_anchor", self.anchor),
            ("<uuid:publication>/results.tsv", "contests_publication_tsv", self.tsv),
            ("<uuid:publication>/ledger.jsonl", "contests_publication_ledger", self.ledger),
            ("<uuid:publication>/check.pyz", "contests_publication_checker", self.checker),
        )

    def document(self, request: HttpRequest, publication: UUID, **kwargs: Any) -> HttpResponse:
        row = self._seen(request, publication)
        return _saved(row.document, f"{_stem(row, publishing.superseded(row))}.json")

    def anchor(self, request: HttpRequest, publication: UUID, **kwargs: Any) -> HttpResponse:
        """Return where the ledger of its threads stood, for `manage.py audit --anchor`."""
        row = self._seen(request, publication)
        return _saved(row.anchor, f"{_stem(row, publishing.superseded(row))}.anchor")

    def tsv(self, request: HttpRequest, publication: UUID, **kwargs: Any) -> HttpResponse:
        row = self._seen(request, publication)
        if not publishing.ranking_of(row.id).is_published:
            raise Http404
        return _saved(results_tsv(row), f"{mark_of(publishing.superseded(row))}results.tsv", "text/tab-separated-values; charset=utf-8")

    def ledger(self, request: HttpRequest, publication: UUID, **kwargs: Any) -> FileResponse:
        """Return the contest's ledger as it stood then. It has results on hold and compilers' messages, as pages of submissions do."""
        row = self._seen(request, publication)
        if not request.user.has_perm(JURY):
            raise PermissionDenied
        return download(open_ledger(row, with_reports=True), name=f"{_stem(row, publishing.superseded(row))}-ledger.jsonl")

    def checker(self, request: HttpRequest, publication: UUID, **kwargs: Any) -> HttpResponse:
        self._seen(request, publication)
        return checker_download()

    def _seen(self, request: HttpRequest, publication: UUID) -> Publication:
        if not self.has_view_permission(request):
            raise PermissionDenied
        row = self.get_queryset(request).filter(id=publication).first()
        if row is None:
            raise Http404
        return row

    def get_object_context(self, request: HttpRequest, obj: Any) -> dict[str, Any]:
        withdrawal = getattr(obj, "withdrawal", None)
        names = actors([obj.by, *([withdrawal.by] if withdrawal else [])])
        superseded = publishing.superseded(obj)
        return {
            "title": str(obj),
            "publication": obj,
            "contest": obj.activity,
            "by": names[obj.by].name,
            "despite": [Override(each).label for each in obj.despite],
            "withdrawal": withdrawal,
            "withdrawn_by": names[withdrawal.by].name if withdrawal else "",
            "standing": standing(superseded),
            "is_outdated": bool(superseded),
            "stem": _stem(obj, superseded),
            "reads_ledger": request.user.has_perm(JURY),
            "ranking": publishing.ranking_of(obj.id),
            "day_titles": day_titles(obj),
        }

    @dialog_action(
        description="Withdraw",
        permissions=["contests.publish_results"],
        help_text="$Teams no longer see these results. They stay on record as they are, marked as withdrawn with your reason. "
        "This cannot be undone; you can publish again.",
        form_submit_text="Withdraw them",
        icon="unpublished",
        variant=ActionVariant.DANGER,
        is_available=_stands,
    )
    def withdraw(self, request: HttpRequest, publication: Publication, form: ReasonForm) -> str:
        publishing.withdraw(publication.id, by=actor(request), reason=form.cleaned_data["reason"])
        return f"Number {publication.number} was withdrawn. Teams no longer see it."


def _stem(row: Publication, superseded: str) -> str:
    """Return what the names of a publication's files begin with."""
    return f"{mark_of(superseded)}{row.activity.slug}-{row.number}"


def _saved(text: str, name: str, content_type: str = "application/json") -> HttpResponse:
    """Return a file to keep. Its name must need no quoting."""
    return HttpResponse(text, content_type=content_type, headers={"Content-Disposition": f'attachment; filename="{name}"'})
