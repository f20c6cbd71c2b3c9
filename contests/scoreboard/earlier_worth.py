"""Record what each problem without facts is worth at the upgrade, so that its stored results keep their points."""

from config.shared.database import Clock
from contests.models import Assignment, Disqualification
from contests.models.problems import EarlierWorth
from contests.scoreboard.facts import present_points
from contests.standings.earlier_rule import ReportedScore, highest_score
from contests.standings.points import asks_to_scale


def record_worth() -> None:
    """Call it once, in the upgrade's transaction."""
    assignments = list(Assignment.objects.select_related("round"))
    if not assignments:
        return
    versions = present_points(assignments)
    for assignment in assignments:
        version = versions[str(assignment.lane_id)]
        if version.facts is None:
            EarlierWorth.objects.create(
                activity_id=assignment.round.activity_id,
                lane_id=assignment.lane_id,
                since=Clock(),
                max_score=highest_score(_reports(assignment), version.id, assignment.points),
                points=assignment.points,
                ignores_scaling=asks_to_scale(version.config) and version.own_judge_since is None,
            )


def _reports(assignment: Assignment) -> list[ReportedScore]:
    """Return the runners' reports that the jury's ranking has."""
    disqualified = Disqualification.objects.values("team")
    counting = assignment.submissions.counting().filter(by_hand=False)
    ranked = counting.exclude(team__in=disqualified)
    rows = ranked.values_list("score", "max_score", "version", "verdict", "by_own_judge")

    reports = []
    for score, max_score, version, verdict, by_own_judge in rows:
        own_verdict = verdict if by_own_judge else None
        report = ReportedScore.of(score, max_score, str(version), own_verdict)
        if report:
            reports.append(report)
    return reports
