"""The list of all submissions, and a submission's buttons."""

from typing import Any

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.db.models import QuerySet
from django.db.models.functions import JSONObject
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect, StreamingHttpResponse
from django.urls import reverse
from django.utils.html import format_html
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.bulk_views import describe_filters, get_listed, render_listed_form
from config.shared.admin.decorators import DialogTexts, column, dialog_action
from config.shared.admin.filters import MomentFilter, SeenSelectFilter
from config.shared.admin.forms import ReasonForm
from config.shared.admin.options import ReadOnlyAdmin
from config.shared.admin.receipts import note_saved
from config.shared.admin.search import SearchByIdMixin
from config.shared.confirmation import digest_of
from config.shared.signing import actor
from contests.admin.shared.senders import ACTIVITY, in_contest, sender
from contests.admin.shared.with_jury_page import JuryPageMixin
from contests.admin.submissions import detail_view
from contests.admin.submissions.download_zip import zipped
from contests.admin.submissions.downloads import DownloadsMixin
from contests.admin.submissions.manual_verdict import SetVerdictForm, can_be_overruled
from contests.admin.submissions.rejudge_dialogs import EACH_AGAIN, REJUDGE, RejudgeForm, RejudgeManyForm
from contests.admin.submissions.submission_filters import ByParticipant, Counted, LanguageWord, State, VerdictWord
from contests.models import ContestSubmission, manual_verdict_of
from contests.scoreboard.board import rules_of
from contests.scoreboard.outside_time import outside_time
from contests.submissions import rulings
from contests.visibility.access import clock_start
from judging import queue, rejudging
from judging.admin.filters import JudgedBy
from judging.errors import Refusal
from judging.models import Submission
from judging.models.submissions import is_private
from judging.queue import exclude


class ExcludeSubmissionForm(ReasonForm):
    """Why a submission does not count."""

    reason_help_text = "The $team reads this beside the submission."


def _can_be_rejudged(row: Submission) -> bool:
    return row.deleted_at is None


@admin.register(Submission)
class SubmissionAdmin(JuryPageMixin, DownloadsMixin, SearchByIdMixin, ReadOnlyAdmin):
    """Everything that was sent in."""

    change_form_template = "operators/submissions/detail.html"
    list_display: Any = ["name", "from_whom", "attempt", "sent"]
    list_filter: Any = [
        State,
        VerdictWord,
        ("lane__problem", SeenSelectFilter),
        ("jobs__runner", JudgedBy),
        Counted,
        ("created_at", MomentFilter),
        ("props", LanguageWord),
        (f"lane__{ACTIVITY}", SeenSelectFilter),
        ("lane__assignment__round", SeenSelectFilter),
        ByParticipant,
    ]
    search_help_text = "The id of a submission, its author or its thread, or how it begins"
    also_found_by = ("author", "thread")
    contest_path = f"lane__{ACTIVITY}"
    organization_path = "organization"
    when_empty = "Submissions appear here as teams send them. Reset the filters to see them all."
    list_before_template = "operators/submissions/listed.html"
    actions = ["rejudge_selected", "download_many"]
    actions_detail = ["rejudge", "set_verdict", "restore_verdict", "leave_out", "count_again", "withdraw"]

    def get_custom_urls(self) -> Any:
        return (("rejudge-listed/", "judging_submission_rejudge_listed", self.rejudge_listed), *super().get_custom_urls())

    def get_queryset(self, request: HttpRequest) -> QuerySet[Submission]:
        found: QuerySet[Submission] = super().get_queryset(request).select_related("lane__problem", "version", f"lane__{ACTIVITY}")
        # Only its team reads a run.
        found = found.exclude(is_private("lane"))
        judged = JSONObject(**{name: name for name in ("verdict", "by_hand", "state", "attempt", "voided")})
        return found.select_related("manual_verdict").annotate(judged=in_contest(judged), sender=sender("id"))

    from_whom = column("From", "shared/sender_cell")
    name = get_object_label = column("Submission", "submissions/name_cell")
    attempt = column("Judged", "submissions/verdict_cell")
    sent = column("Sent", lambda row: html.moment(row.created_at))

    def get_object_context(self, request: HttpRequest, obj: Any) -> dict[str, Any]:
        sent = ContestSubmission.objects.select_related("team", "manual_verdict").get(id=obj.id)
        sent.submission = obj
        return {"title": f"Submission to {obj.lane.problem.slug}", **detail_view.facts_of(request, sent)}

    def get_jury_url(self, obj: Submission) -> str:
        task = getattr(obj.lane, "assignment", None)
        return reverse("jury_submission", args=[task.round.activity.slug, obj.id]) if task else ""

    @dialog_action(
        description="Rejudge",
        permissions=["judging.rejudge_submission"],
        help_text="The submission is judged again, and the new verdict counts at once. If a runner is judging it right now, "
        "that attempt finishes first.",
        form_submit_text="Rejudge",
        form_class=RejudgeForm,
        # In a contest, the page has the button that can also put the verdict on hold.
        is_available=lambda row: _can_be_rejudged(row) and not hasattr(row.lane, "assignment"),
    )
    def rejudge(self, request: HttpRequest, submission: Submission, form: RejudgeForm) -> str:
        form.save(submission.id)
        return "A new attempt was opened."

    @dialog_action(
        description="Rejudge the selected submissions",
        permissions=[REJUDGE],
        help_text=EACH_AGAIN,
        form_submit_text="Rejudge these",
        form_class=RejudgeManyForm,
        all_at_once=True,
    )
    def rejudge_selected(self, request: HttpRequest, submissions: list[Submission], form: RejudgeManyForm) -> str:
        made = form.begin(f"{len(submissions)} ticked in the list")
        return format_html("{} began.", html.link(made, "The rejudging"))

    def rejudge_listed(self, request: HttpRequest, **kwargs: Any) -> HttpResponse:
        """Ask about everything that the list shows under the filters of this address, and begin its rejudging."""
        if not (self.has_view_permission(request) and request.user.has_perm(REJUDGE)):
            raise PermissionDenied
        ids = list(get_listed(self, request).order_by("created_at").values_list("id", flat=True)[: rejudging.MOST + 1])
        posted = request.method == "POST"
        form = RejudgeManyForm(request.POST if posted else None, request=request, obj=ids)
        seen = digest_of(ids)
        moved = posted and request.POST.get("counted") != seen
        if posted and not moved and form.is_valid():
            try:
                made = form.begin(describe_filters(request))
                note_saved(request)
                return HttpResponseRedirect(html.page_of(made))
            except Refusal as refusal:
                form.add_error(None, refusal.detail)
        texts = DialogTexts("Rejudge what is listed", EACH_AGAIN, "Rejudge all of these")
        return render_listed_form(self, form, texts, counted=len(ids), seen=seen, moved=moved)

    @admin.action(description="Download the sources of the selected submissions", permissions=["source"])
    def download_many(self, request: HttpRequest, queryset: QuerySet[Submission]) -> StreamingHttpResponse:
        return zipped([submission.id for submission in queryset])

    @dialog_action(
        description="Set verdict",
        permissions=["judging.exclude_submission"],
        help_text="Your verdict counts at once and is marked as set by hand. No rejudging changes it. You can take it back later.",
        form_submit_text="Set it",
        form_class=SetVerdictForm,
        is_available=can_be_overruled,
    )
    def set_verdict(self, request: HttpRequest, submission: Submission, form: SetVerdictForm) -> str:
        rulings.set_verdict(submission.id, by=actor(request), **form.cleaned_data)
        return f"The verdict was set to {form.cleaned_data['verdict']} by hand."

    @dialog_action(
        description="Take back the $jury's verdict",
        permissions=["judging.exclude_submission"],
        help_text="The verdict of the runners counts again.",
        form_submit_text="Take it back",
        is_available=lambda row: row.deleted_at is None and manual_verdict_of(row) is not None,
    )
    def restore_verdict(self, request: HttpRequest, submission: Submission, form: ReasonForm) -> str:
        rulings.restore_verdict(submission.id, by=actor(request))
        return "The verdict of the runners counts again."

    @dialog_action(
        description="Do not count",
        permissions=["judging.exclude_submission"],
        help_text="It no longer counts for the $team, and the scoreboard changes at once. You can count it again later.",
        form_submit_text="Do not count it",
        form_class=ExcludeSubmissionForm,
        is_available=lambda row: row.deleted_at is None and row.excluded_at is None,
    )
    def leave_out(self, request: HttpRequest, submission: Submission, form: ExcludeSubmissionForm) -> str:
        exclude.exclude(submission.id, by=actor(request), reason=form.cleaned_data["reason"])
        return "The submission no longer counts."

    @dialog_action(
        description="Count again",
        permissions=["judging.exclude_submission"],
        help_text="The submission counts again, with the verdict it has.",
        form_submit_text="Count it",
        is_available=lambda row: row.deleted_at is None and row.excluded_at is not None,
    )
    def count_again(self, request: HttpRequest, submission: Submission, form: ReasonForm) -> str:
        exclude.include(submission.id, by=actor(request), reason=form.cleaned_data["reason"])
        sent = ContestSubmission.objects.filter(id=submission.id, contest__isnull=False).first()
        if sent and (side := outside_time(sent, rules_of(sent.contest, clock_start(sent.contest)), clock_start(sent.contest))):
            return f"The submission is no longer left out, but it still does not count: it was {side}."
        return "The submission counts again."

    @dialog_action(
        description="Delete for ever",
        permissions=["judging.delete_submission"],
        help_text="The submission no longer counts and will not be judged. If it is being judged, that is cancelled. "
        "The $jury can still read its program. This cannot be undone.",
        form_submit_text="Delete it for ever",
        variant=ActionVariant.DANGER,
        is_available=_can_be_rejudged,
    )
    def withdraw(self, request: HttpRequest, submission: Submission, form: ReasonForm) -> str:
        queue.delete_submission(submission.id, by=actor(request), reason=form.cleaned_data["reason"])
        return "The submission was deleted for ever."
