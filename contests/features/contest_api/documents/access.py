"""What a reader is told about itself: its account, and the members that it can get."""

from contests.features.contest_api.formats import Document, without_nulls
from contests.features.contest_api.readers import Reader
from contests.features.contest_api.versions import CURRENT, Version
from contests.features.contest_api.view import View
from contests.models import KeyRole
from judging.errors import NotFound

_TIMES = "time contest_time"
PROPERTIES = {
    "contest": "id name formal_name start_time countdown_pause_time duration scoreboard_freeze_duration scoreboard_thaw_time"
    " scoreboard_type penalty_time main_scoreboard_group_id shortname",
    "judgement-types": "id name solved penalty simplified_judgement_type_id",
    "languages": "id name entry_point_required entry_point_name extensions compiler.command compiler.args runner.command runner.args",
    "problems": "id label name ordinal rgb color time_limit memory_limit code_limit test_data_count max_score statement attachments",
    "groups": "id name",
    "organizations": "id name formal_name country logo",
    "teams": "id icpc_id name display_name label hidden organization_id group_ids",
    "state": "started frozen ended thawed finalized end_of_updates",
    "submissions": f"id language_id problem_id team_id {_TIMES} entry_point files",
    "judgements": "id submission_id current start_time start_contest_time end_time end_contest_time judgement_type_id"
    " simplified_judgement_type_id score max_run_time",
    "runs": f"id judgement_id ordinal judgement_type_id {_TIMES} run_time",
    "clarifications": f"id text problem_id from_team_id to_team_ids reply_to_id {_TIMES}",
    "awards": "id citation team_ids",
    "scoreboard": f"{_TIMES} state rows",
    "event-feed": "type id data token",
}


def access(view: View, reader: Reader, version: Version = CURRENT) -> Document:
    absent = {"score", "max_score"} if view.setup.is_pass_fail else {"penalty", "penalty_time"}
    absent |= {name for name, is_sent in (("max_run_time", view.feedback.tests), ("shortname", reader.team)) if not is_sent}
    endpoints = []
    for kind, names in PROPERTIES.items():
        present = [name for name in names.split() if name not in absent]
        endpoints.append({"type": kind, "properties": version.members(kind, present)})
    return {"capabilities": () if version.is_read_only else reader.capabilities, "endpoints": endpoints}


def account(view: View, reader: Reader) -> Document:
    """Raises NotFound for the public."""
    if not reader.name:
        raise NotFound("This request has no login for this contest.")
    team = view.setup.team_ids.get(reader.team) if reader.team else None
    kind = None if reader.role == KeyRole.PUBLIC else reader.role
    login = reader.key or reader.team or reader.token
    return without_nulls(id=str(login), username=reader.name, team_id=team) | {"type": kind}
