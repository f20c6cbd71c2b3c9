"""A message to one team, among the actions on it."""

from django.http import HttpRequest
from unfold.enums import ActionVariant

from config.shared.admin.decorators import dialog_action
from config.shared.admin.extensions import AdminExtension, register_extension
from config.shared.signing import actor
from contests.features.clarifications import questions as clarifications
from contests.features.clarifications.admin.answering import MessageForm
from contests.models import Participant


@register_extension(Participant)
class MessageExtension(AdminExtension):
    actions_detail = ["message"]

    @dialog_action(
        description="Message this $team",
        permissions=["contests.answer_clarification"],
        help_text="This $team alone sees it, at once, among its $clarifications.",
        form_submit_text="Send",
        form_class=MessageForm,
        variant=ActionVariant.PRIMARY,
    )
    def message(self, request: HttpRequest, team: Participant, form: MessageForm) -> str:
        """Tell one team something."""
        clarifications.message([team], form.cleaned_data["text"], by=actor(request))
        return f"{team.called} sees your message."
