"""Compare published results with what the ledger proved when they were published. Standard library only."""

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import pairwise, zip_longest
from typing import Any

from contests.standings import anchored, members, since
from contests.standings.anchored import Published
from contests.standings.comparisons import Comparison, compare_contest, compare_versions, unproved_versions
from contests.standings.on_record import own_judge_since, problem_of_lane, recorded_worth
from contests.standings.personal import recorded_timetable
from contests.standings.points import Adding, Measure, add_in_order, add_points, format_points
from contests.standings.possible import require_possible_points
from contests.standings.proved import Difference, Ledger, Proved, Reports
from contests.standings.published import WITH_EXACT_TOTALS, WITH_INDEPENDENT_POINTS, Document, awards_of, moment, problem_of, table_of
from contests.standings.reports import facts_of_subtasks, needed_reports
from judging.rules.states import OPEN
from judging.text import instant, many


@dataclass(slots=True)
class Reservations:
    """What a reader must know although no difference was found. With anything `unproved`, the results are only partly equal."""

    notes: list[str] = field(default_factory=list)
    unproved: list[str] = field(default_factory=list)
    has_unproved_points: bool = False


def check(document: Document, ledger: Ledger, reports: Reports) -> Reservations:
    """Raise Difference at the first thing that the ledger does not prove, or the first place that does not follow."""
    published = anchored.find_publication(document, ledger)
    proved = ledger.proved(published.anchored)
    anchored.require_version(document, ledger, published)
    _require(compare_contest(document, proved.rows))
    _require_results(document, proved, reports)
    if document["version"] >= anchored.WITH_FACTS:
        _require(compare_versions(document, proved.rows, proved.facts))
    require_possible_points(document)
    _require_ranking(document)
    members.require_members(document)
    if published.record:
        _require_circumstances(document, proved, published)
        anchored.require_anchor(document, ledger, published)
        since.require_current(document, ledger, published)
        anchored.require_digest(document, published)
    return _reservations(document, ledger, published, proved, reports)


def _reservations(document: Document, ledger: Ledger, published: Published, proved: Proved, reports: Reports) -> Reservations:
    found = Reservations()
    if missing := needed_reports(document) - reports.keys():
        found.unproved.append(
            f"the points of subtasks were taken as published for {many(len(missing), 'submission')}; "
            "to check them, add --reports with the jury's reports.json"
        )
    if document["version"] >= anchored.WITH_FACTS:
        for problem in unproved_versions(document, proved.rows, proved.facts):
            found.unproved.append(f"the ledger does not have the present version of problem {problem}, so it counts as one without facts")
    found.has_unproved_points = bool(found.unproved)
    if published.record is None:
        found.unproved.append("the ledger is older than these results, so it cannot prove that they were published; ask for a new export")
    if document["version"] == 1 and document["rules"]["scoring"] not in ("icpc", "points and time"):
        found.notes.append("these results have version 1, in which a solved pass-fail problem gives 1 point")
    if published.record:
        found.notes += since.later_changes(ledger, published, version=document["version"])
    return found


def _require(facts: Iterator[Comparison], *, about: str = "") -> None:
    for name, published, true in facts:
        if published != true:
            raise Difference(f"{about}{name} is published as {published}; the ledger has {true}")


def require_of_result(result: Document, facts: Iterator[Comparison]) -> None:
    """Raise Difference at the first fact of a result in which document and ledger disagree."""
    _require(facts, about=f"{result['name']}'s submission {result['submission']}: ")


def _require_results(document: Document, proved: Proved, reports: Reports) -> None:
    problems = problem_of_lane(proved.rows)
    names = {team["id"]: team["name"] for team in document["teams"]}
    for result in document["results"]:
        sent = proved.sent.get(result["submission"])
        if sent is None or sent["author"] is None:
            raise Difference(f"{result['name']}'s submission {result['submission']} is not in the ledger")
        if sent["deleted_at"] is not None:
            raise Difference(f"{result['name']}'s submission {result['submission']} was deleted before the publication")
        require_of_result(result, _facts_of_sending(result, sent, problem=problems.get(sent["lane"]), name=names.get(sent["author"])))
        require_of_result(result, _facts_of_verdict(document, result, proved))
        if result.get("job") in reports and result["job"] in document["subtasks"]:
            require_of_result(result, facts_of_subtasks(document, proved.judgements[result["job"]], reports[result["job"]]))
    _require_complete(document, proved)
    _require_order(document)


def _facts_of_sending(result: Document, sent: Document, *, problem: str | None, name: str | None) -> Iterator[Comparison]:
    yield "the team", result["participant"], sent["author"]
    yield "the team's name", result["name"], name
    yield "the problem", problem_of(result), problem
    yield "the time of sending", result["sentAt"], sent["created_at"]
    yield "whether it was late", result["late"], sent["late"]
    yield "whether it counts", result["counts"], sent["excluded_at"] is None


def _facts_of_verdict(document: Document, result: Document, proved: Proved) -> Iterator[Comparison]:
    true = proved.counting_verdict(result["submission"])
    yield "whether the verdict was set by hand", result.get("byHand", False), true.by_hand
    if "job" not in result and not true.by_hand:
        yield "the verdict", result.get("verdict"), None
    yield "the job that counts", result.get("job"), true.job
    yield "the verdict", result.get("verdict"), true.verdict
    yield "the score", result.get("score"), true.score
    yield "the maximum score", result.get("maxScore"), true.max_score
    own_since = own_judge_since(proved.rows, proved.sent[result["submission"]]["lane"])
    is_own = bool(true.job and own_since and proved.judgements[true.job].created_at >= own_since)
    yield "whether an own judge gave it", result.get("ownJudge", False), is_own
    if document["version"] >= WITH_INDEPENDENT_POINTS:
        yield "the measure of its points", result.get("measure", ""), _measure(result["submission"], true.job, proved)
    yield "the state", result["state"], true.state
    yield "the attempt", result["attempt"], true.attempt
    by_hand = json.loads(proved.manual[result["submission"]]["subtasks"]) if true.by_hand else None
    yield "the list of subtask points", result.get("subtasks"), by_hand
    if document["version"] >= anchored.WITH_FACTS:
        yield "the problem's version", result.get("version"), true.version


def _measure(submission: str, job: str | None, proved: Proved) -> str:
    if manual := proved.manual.get(submission):
        return manual.get("measure", "")
    recorded = recorded_worth(proved.rows, proved.sent[submission]["lane"])
    is_earlier = job and recorded and proved.judgements[job].created_at < recorded.since
    return Measure.EARLIER if is_earlier else ""


def _require_complete(document: Document, proved: Proved) -> None:
    """Raise Difference when a team sent something that is not among the results and was neither withdrawn nor too late."""
    teams = {team["id"]: team["name"] for team in document["teams"]}
    published = {result["submission"] for result in document["results"]}
    for submission, sent in proved.sent.items():
        if sent["author"] in teams and since.is_listed(sent) and submission not in published:
            raise Difference(f"{teams[sent['author']]}'s submission {submission} is missing from the results")


def _require_order(document: Document) -> None:
    for earlier, later in pairwise(document["results"]):
        if (earlier["sentAt"], earlier["submission"]) >= (later["sentAt"], later["submission"]):
            raise Difference(f"{later['name']}'s submission {later['submission']} is listed twice or out of order")


def _require_ranking(document: Document) -> None:
    """Raise Difference unless one way of adding gives all places and awards."""
    add: Adding = add_points
    try:
        _require_places(document, add)
    except Difference:
        if document["version"] >= WITH_EXACT_TOTALS:
            raise
        # An older document has the totals of its server's Python, which it does not name.
        add = add_in_order
        _require_places(document, add)
    if document["version"] > 1:
        _require_awards(document, add)


def _require_places(document: Document, add: Adding) -> None:
    computed = table_of(document, add=add)
    for published, true in zip(document["standings"], computed, strict=False):
        if _rounded(published) != _rounded(true):
            words = f"{_spoken(published)}; by the rules it is {_spoken(true)}"
            raise Difference(f"place {published['place']}: published is {words}")
    if len(document["standings"]) != len(computed):
        raise Difference(f"{len(document['standings'])} teams are published; {len(computed)} took part")


def _rounded(row: dict[str, Any]) -> dict[str, Any]:
    """Return a row without the last digits of its cells' points: Python 3.11 and 3.12 add fractions differently."""
    cells = {problem: cell | {"score": round(float(cell["score"]), 6)} for problem, cell in row["problems"].items()}
    return row | {"problems": cells}


def _spoken(row: dict[str, Any]) -> str:
    return f"{row['name']} with {row['solved']} solved, {format_points(float(row['score']))} points and time {row['time']}"


def _require_awards(document: Document, add: Adding) -> None:
    for published, true in zip_longest(document["awards"], awards_of(document, add=add)):
        if published != true:
            raise Difference(f"an award is published as {published}; by the rules it is {true}")


def _require_circumstances(document: Document, proved: Proved, published: Published) -> None:
    """Raise Difference if the results pass for final, or for audited, and were not."""
    at, despite = moment(document["at"]), document["despite"]
    if despite != anchored.recorded_despite(published):
        raise Difference(f"the results are published despite {despite}; the ledger has {anchored.recorded_despite(published)}")
    if document["auditedAt"] is not None and moment(document["auditedAt"]) > at:
        raise Difference(f"the results of {instant(at)} name an audit of {document['auditedAt']}")
    times = recorded_timetable(proved.rows)
    if "open" not in despite and not times.is_over(at=at):
        raise Difference("the results do not say that the contest still took submissions")
    if "unjudged" not in despite and any(_awaits_verdict(document, result, proved) for result in document["results"]):
        raise Difference("the results do not say that some submissions still waited for a verdict")


def _awaits_verdict(document: Document, result: Document, proved: Proved) -> bool:
    if result.get("byHand"):
        return False
    if any(job.state in OPEN for job in proved.attempts[result["submission"]]):
        return True
    if "verdict" in result or not result["counts"]:
        return False
    return not any(team["id"] == result["participant"] and team.get("disqualified") for team in document["teams"])
