"""The files that go with a publication, and their names: results.tsv for the ICPC, and the runners' reports for the checker."""

import io
import json

from contests.models import Activity, Participant, Publication
from contests.publishing import checker, proof
from contests.publishing.proof import reports_of
from contests.publishing.published import newest, superseded
from contests.publishing.ranking import Line, ranking_of
from contests.scoreboard.stored import folded
from contests.standings.awards import HONORS, MEDALS, Kind
from contests.standings.compute import MINUTE
from judging.text import FORMULA


def results_tsv(publication: Publication) -> str:
    """Return the ICPC's results file. A team without an ICPC id is known by its number, or else by its id."""
    teams = Participant.objects.filter(activity=publication.activity_id).values_list("id", "profile__icpc_id", "number")
    ids = {str(team): icpc_id or number for team, icpc_id, number in teams}
    ranked = [line for line in ranking_of(publication.id).lines if line.place]
    rows: list[tuple[object, ...]] = [("results", 1)]
    for line in sorted(ranked, key=lambda line: (_rank(line) is None, _rank(line), folded(line.name))):
        groups = ", ".join(line.awards.get(Kind.GROUP_WINNER, ()))
        team = ids.get(line.team) or line.team
        rows.append((team, _rank(line) or "", _award(line), line.solved, line.minutes, line.last // MINUTE, groups))
    return "".join("\t".join(map(_field, row)) + "\n" for row in rows)


def _rank(line: Line) -> int | None:
    if Kind.HONORABLE_MENTION in line.awards or not (line.solved or line.score > 0):
        return None
    return int(line.awards[Kind.RANK][0]) if Kind.RANK in line.awards else line.place


def _award(line: Line) -> str:
    names = (kind.replace("-", " ").title() for kind in (*MEDALS, *HONORS) if kind in line.awards)
    return next(names, "Ranked" if _rank(line) else "Honorable")


def _field(value: object) -> str:
    """Return a field on one line, since the format has no quoting. No text begins like a spreadsheet's formula."""
    text = " ".join(str(value).split())
    return f"'{text}" if isinstance(value, str) and FORMULA.match(text.lstrip('"')) else text


def reports_json(publication: Publication) -> str:
    """Return every report that the published points of subtasks come from, for a check against a ledger that has none."""
    jobs = list(json.loads(publication.document).get("subtasks", ()))
    return json.dumps(reports_of(jobs), sort_keys=True)


def mark_of(superseded: str) -> str:
    """Return the word before the name of each of a publication's files, from what `publishing.superseded` says of it."""
    if not superseded:
        return ""
    return "withdrawn-" if superseded.startswith("withdrawn") else "superseded-"


def published_files(contest: Activity) -> dict[str, str | bytes]:
    """Return a contest's publication with its proof. The tables beside it have the present results, so its names say if it is outdated."""
    publication = newest(contest)
    if publication is None:
        return {}
    ledger = io.StringIO()
    proof.write_ledger(publication, ledger, with_reports=True)
    files = {"results.json": publication.document, "results.anchor": publication.anchor, "ledger.jsonl": ledger.getvalue()}
    if ranking_of(publication.id).is_published:
        files |= {"results.tsv": results_tsv(publication), "reports.json": reports_json(publication)}
    mark = mark_of(superseded(publication))
    return {**{f"{mark}{name}": content for name, content in files.items()}, checker.NAME: checker.checker_file()}
