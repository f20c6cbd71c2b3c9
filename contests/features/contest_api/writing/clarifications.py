"""POST of a clarification: a team asks; the jury answers, announces, or writes to one team or group."""

from uuid import UUID

from msgspec import Struct

from contests.features.clarifications import questions as clarifications
from contests.features.contest_api.documents.clarifications import conversation
from contests.features.contest_api.formats import Document
from contests.features.contest_api.queries import element
from contests.features.contest_api.readers import Reader
from contests.features.contest_api.view import View
from contests.models import Assignment, Clarification, Participant
from judging.errors import MalformedRequest, NotAllowed, NotFound


class NewClarification(Struct, forbid_unknown_fields=True):
    """The body. An unknown member is refused: without the older `to_team_id`, a private answer would go to everybody."""

    text: str
    problem_id: str | None = None
    reply_to_id: str | None = None
    from_team_id: str | None = None
    to_team_ids: list[str] | None = None
    to_group_ids: list[str] | None = None


def post_clarification(view: View, reader: Reader, new: NewClarification) -> Document:
    """Return the new object. Raises a Refusal."""
    if new.from_team_id not in (None, reader.team and view.setup.team_ids[reader.team]):
        raise NotAllowed("from_team_id: This login is not that team's.")
    receivers = [*(new.to_team_ids or ()), *(new.to_group_ids or ())]
    if (receivers or new.to_team_ids is not None) and (reader.team or len(receivers) != 1):
        raise MalformedRequest("A team writes to the jury, and the jury to one team, to one group, or without either to all.")
    earlier = _earlier(view, reader, new.reply_to_id)
    code = new.problem_id or earlier.get("problem_id")
    about = view.problem(code).task if code else None
    if reader.team:
        row = clarifications.ask(Participant.objects.get(id=reader.team), new.text, about=about).id
    else:
        row = _from_jury(view, new, earlier, about=about, by=reader.actor)
    return list(conversation(view, Clarification.objects.get(id=row)))[0 if reader.team else -1]


def _earlier(view: View, reader: Reader, code: str | None) -> Document:
    try:
        return {} if code is None else element(view, reader, "clarifications", code)
    except NotFound:
        raise MalformedRequest("reply_to_id: There is no such clarification.") from None


def _from_jury(view: View, new: NewClarification, earlier: Document, *, about: Assignment | None, by: str) -> UUID:
    if asker := earlier.get("from_team_id"):
        if new.to_group_ids or new.to_team_ids not in (None, [asker]):
            raise MalformedRequest("to_team_ids: An answer goes to the team that asked, or to all.")
        clarifications.answer(UUID(earlier["id"]), new.text, by=by, to_all=new.to_team_ids is None)
        return UUID(earlier["id"])
    if new.to_group_ids:
        groups = {name for name, code in view.setup.group_ids.items() if code in new.to_group_ids}
        teams = [team for team in view.setup.teams if groups.intersection(team.groups)]
        if not teams:
            raise MalformedRequest("to_group_ids: No team is in such a group.")
        return clarifications.message(teams, new.text, by=by, about=about, group=min(groups))[0].id
    if new.to_team_ids is None:
        return clarifications.announce(view.contest, new.text, by=by, about=about).id
    team = next((team for team in view.setup.teams if view.setup.team_ids[team.id] in new.to_team_ids), None)
    if team is None:
        raise MalformedRequest("to_team_ids: There is no such team.")
    return clarifications.message([team], new.text, by=by, about=about)[0].id
