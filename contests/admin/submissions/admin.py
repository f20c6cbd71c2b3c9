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
from config.shared.admin.actions import Reason, Said, act, actor
from config.shared.admin.base import column
from config.shared.admin.bulk_actions import ask_about_all, in_words, joint_act, listed, mark_of, reading_act
from config.shared.admin.filters import MomentFilter, SeenSelectFilter
from contests.access import clock_start
from contests.admin.shared.senders import ACTIVITY, in_contest, sender
from contests.admin.shared.with_jury_page import WithJuryPage
from contests.admin.submissions import detail_view
from contests.admin.submissions.download_zip import zipped
from contests.admin.submissions.downloads import READ_SOURCE, Downloads
from contests.admin.submissions.manual_verdict import SetVerdict, can_be_overruled
from contests.admin.submissions.rejudge_dialogs import EACH_AGAIN, REJUDGE, Rejudge, RejudgeMany, begin
from contests.admin.submissions.submission_filters import ByParticipant, Counted, LanguageWord, State, VerdictWord
from contests.models import ContestSubmission, manual_verdict_of
from contests.scoreboard.board import rules_of
from contests.scoreboard.outside_time import outside_time
from contests.submissions import rulings
from judging import queue, rejudging
from judging.admin.filters import JudgedBy
from judging.errors import Refusal
from judging.models import Submission
from judging.models.submissions import is_private
from judging.queue import exclude


class LeavingOut(Reason):
    """Why a submission does not count."""

    readers = "The $team reads this beside the submission. Readers of the final results find it in the audit log."


def _can_be_rejudged(row: Submission) -> bool:
    return row.deleted_at is None


@admin.register(Submission)
class SubmissionPages(WithJuryPage, Downloads):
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
    list_filter_submit = True
    search_help_text = "The id of a submission, its author or its thread, or how it begins"
    also_found_by = ("author", "thread")
    contest_path = f"lane__{ACTIVITY}"
    organization_path = "organization"
    when_empty = "Submissions appear here as teams send them. Reset the filters to see them all."
    list_before_template = "operators/submissions/listed.html"
    actions = ["rejudge_many", "download_many"]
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
    name = label = column("Submission", "submissions/name_cell")
    attempt = column("Judged", "submissions/verdict_cell")
    sent = column("Sent", lambda row: html.moment(row.created_at))

    def shown(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        sent = ContestSubmission.objects.select_related("team", "manual_verdict").get(id=row.id)
        sent.submission = row
        return {"title": f"Submission to {row.lane.problem.slug}", **detail_view.facts_of(request, sent)}

    def jury_page(self, row: Submission) -> str:
        task = getattr(row.lane, "assignment", None)
        return reverse("jury_submission", args=[task.round.activity.slug, row.id]) if task else ""

    @act(
        "Rejudge without hold",
        permission="judging.rejudge_submission",
        text="The submission is judged again, and the new verdict counts at once. If a runner judges it now, that is finished first.",
        submit="Rejudge",
        form=Rejudge,
        icon="replay",
        fits=_can_be_rejudged,
    )
    def rejudge(self, request: HttpRequest, row: Submission, said: Said) -> str:
        queue.rejudge(row.id, by=actor(request), reason=said["reason"], urgent=said["urgent"], priority=said["priority"])
        return "A new attempt was opened."

    @joint_act("Rejudge the selected submissions", permission=REJUDGE, text=EACH_AGAIN, submit="Rejudge these", form=RejudgeMany)
    def rejudge_many(self, request: HttpRequest, rows: list[Submission], said: Said) -> str:
        made = begin(request, [row.id for row in rows], said, chosen=f"{len(rows)} ticked in the list")
        return format_html("{} began.", html.link(made, "The rejudging"))

    def rejudge_listed(self, request: HttpRequest, **kwargs: Any) -> HttpResponse:
        """Ask about everything that the list shows under the filters of this address, and begin its rejudging."""
        if not (self.has_view_permission(request) and request.user.has_perm(REJUDGE)):
            raise PermissionDenied
        ids = list(listed(self, request).order_by("created_at").values_list("id", flat=True)[: rejudging.MOST + 1])
        posted = request.method == "POST"
        said = RejudgeMany(request.POST if posted else None, request=request, row=ids)
        seen = mark_of(ids)
        moved = posted and request.POST.get("counted") != seen
        chosen = in_words([(name, request.GET[name]) for name in request.GET])
        if posted and not moved and said.is_valid():
            try:
                return HttpResponseRedirect(html.page_of(begin(request, ids, said.cleaned_data, chosen=chosen)))
            except Refusal as refusal:
                said.add_error(None, refusal.detail)
        asked = {"title": "Rejudge what is listed", "text": EACH_AGAIN, "submit": "Rejudge all of these"}
        return ask_about_all(self, request, said, asked=asked, counted=len(ids), seen=seen, moved=moved, chosen=chosen)

    @reading_act("Download the sources of the selected submissions", permission=READ_SOURCE)
    def download_many(self, request: HttpRequest, rows: list[Submission]) -> StreamingHttpResponse:
        return zipped([row.id for row in rows])

    @act(
        "Set verdict",
        permission="judging.exclude_submission",
        text="Your verdict counts at once and is marked as set by hand. No rejudging changes it. You can take it back later.",
        submit="Set it",
        form=SetVerdict,
        icon="gavel",
        fits=can_be_overruled,
    )
    def set_verdict(self, request: HttpRequest, row: Submission, said: Said) -> str:
        rulings.set_verdict(row.id, by=actor(request), **said)
        return f"The verdict was set to {said['verdict']} by hand."

    @act(
        "Take back the $jury's verdict",
        permission="judging.exclude_submission",
        text="The verdict of the runners counts again.",
        submit="Take it back",
        icon="undo",
        fits=lambda row: row.deleted_at is None and manual_verdict_of(row) is not None,
    )
    def restore_verdict(self, request: HttpRequest, row: Submission, said: Said) -> str:
        rulings.restore_verdict(row.id, by=actor(request))
        return "The verdict of the runners counts again."

    @act(
        "Do not count",
        permission="judging.exclude_submission",
        text="It no longer counts for the $team, and the scoreboard changes at once. You can count it again later.",
        submit="Do not count it",
        form=LeavingOut,
        icon="person_off",
        fits=lambda row: row.deleted_at is None and row.excluded_at is None,
    )
    def leave_out(self, request: HttpRequest, row: Submission, said: Said) -> str:
        exclude.exclude(row.id, by=actor(request), reason=said["reason"])
        return "The submission no longer counts."

    @act(
        "Count again",
        permission="judging.exclude_submission",
        text="The submission counts again, with the verdict it has.",
        submit="Count it",
        icon="person_add",
        fits=lambda row: row.deleted_at is None and row.excluded_at is not None,
    )
    def count_again(self, request: HttpRequest, row: Submission, said: Said) -> str:
        exclude.include(row.id, by=actor(request), reason=said["reason"])
        sent = ContestSubmission.objects.filter(id=row.id, contest__isnull=False).first()
        if sent and (side := outside_time(sent, rules_of(sent.contest, clock_start(sent.contest)), clock_start(sent.contest))):
            return f"The submission is no longer left out, but it still does not count: it was {side}."
        return "The submission counts again."

    @act(
        "Delete for ever",
        permission="judging.delete_submission",
        text="The submission no longer counts and will not be judged. If it is being judged, that is cancelled. "
        "The $jury can still read its program. This cannot be undone.",
        submit="Delete it for ever",
        form=Reason,
        icon="delete",
        variant=ActionVariant.DANGER,
        fits=_can_be_rejudged,
    )
    def withdraw(self, request: HttpRequest, row: Submission, said: Said) -> str:
        queue.delete_submission(row.id, by=actor(request), reason=said["reason"])
        return "The submission was deleted for ever."
