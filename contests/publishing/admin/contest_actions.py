"""Publishing, among the actions on a contest."""

from django.http import HttpRequest

from config.shared.admin import html
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.extensions import AdminExtension, register_extension
from config.shared.signing import actor
from contests import publishing
from contests.admin.contest.admin import ADVANCED_ACTIONS
from contests.models import Activity
from contests.publishing.admin.dialog import PublishResultsForm, latest

ADVANCED_ACTIONS.add("publish")


@register_extension(Activity)
class PublishExtension(AdminExtension):
    actions_detail = ["publish"]
    readonly_fields = ["published"]

    published = column("Final results", lambda row: latest(row) if row.pk else html.NOTHING)

    @dialog_action(
        description="Publish final results",
        permissions=["contests.publish_results"],
        help_text="The current results are saved as a document that never "
        "changes. $Teams can read it unless the scoreboard is hidden or frozen.",
        form_submit_text="Publish them",
        form_class=PublishResultsForm,
        icon="verified",
        atomic=False,
    )
    def publish(self, request: HttpRequest, contest: Activity, form: PublishResultsForm) -> str:
        publishing.check_log(contest.id)
        options = {name: form.cleaned_data[name] for name in ("reason", "seen", "despite", "medals")}
        made = publishing.publish(contest.id, by=actor(request), **options)
        return f"Results of {contest.title} are published as number {made.number}."
