"""A message to one team, among the acts on it."""

from django.http import HttpRequest
from unfold.enums import ActionVariant

from config.shared.admin.actions import Said, act, actor
from config.shared.admin.extending import extend
from contests.admin.teams.admin import ParticipantPages
from contests.clarifications import questions as clarifications
from contests.clarifications.admin.answering import Message
from contests.models import Participant


@extend(Participant)
class MessagesToTeams(ParticipantPages):
    actions_detail = ["message"]

    @act(
        "Message this $team",
        permission="contests.answer_clarification",
        text="This $team alone sees it, at once, among its $clarifications.",
        submit="Send",
        form=Message,
        icon="chat",
        variant=ActionVariant.PRIMARY,
    )
    def message(self, request: HttpRequest, row: Participant, said: Said) -> str:
        """Tell one team something."""
        clarifications.message(row, said["text"], by=actor(request))
        return f"{row.called} sees your message."
