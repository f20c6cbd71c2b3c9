"""Offer practice among the steps that finish a contest."""

from collections.abc import Iterator

from django.http import HttpRequest
from django.urls import reverse

from config.shared.admin.decorators import dialog_action
from config.shared.admin.extensions import AdminExtension, register_extension
from config.shared.admin.forms import NoteForm
from contests.models import Activity, ContestOptions, options_of
from contests.notices import DONE, Button, Notice
from contests.site.viewer import Viewer

CHANGE = "contests.change_activity"


def final_checks(viewer: Viewer) -> Iterator[Notice]:
    contest = viewer.contest
    if contest.public and not options_of(contest).practice_for_all:
        address = reverse("admin:contests_activity_open_practice", args=[contest.id])
        words = "Optional: let any account practise on the problems"
        button = Button.dialog("Open for practice", address, CHANGE)
        yield Notice(DONE, words, button=button, order=65)


class OpenPracticeForm(NoteForm):
    def get_refusal(self) -> str:
        return "" if self.obj.public else "Only a public contest can be open for practice."


@register_extension(Activity)
class PracticeExtension(AdminExtension):
    actions_detail = ["open_practice"]

    @dialog_action(
        description="Open for practice",
        permissions=[CHANGE],
        help_text="After the end, any account can submit for practice. That changes no result.",
        form_submit_text="Open it",
        form_class=OpenPracticeForm,
    )
    def open_practice(self, request: HttpRequest, contest: Activity, form: NoteForm) -> str:
        switches = {"practice_for_all": True, "practice_after_end": True}
        ContestOptions.objects.update_or_create(activity=contest, defaults=switches)
        return "Any account can practise. You can turn this off under Settings."
