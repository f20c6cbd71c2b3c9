"""A contest as one ZIP: its results, submissions, teams and clarifications as tables, and every program."""

from collections.abc import Iterable, Mapping
from itertools import chain
from uuid import UUID

from django.core.exceptions import PermissionDenied
from django.http import HttpRequest

from config.shared.database import database_now
from contests.admin.results.tables import results_csv
from contests.admin.shared.csv_table import csv_table
from contests.admin.shared.page import Answer, contest_page
from contests.admin.submissions.background_export import STEP, Export, answer, exported_contest
from contests.admin.submissions.download_zip import MOST_SUBMISSIONS, Member, safe_name, sources
from contests.admin.submissions.downloads import READ_SOURCE
from contests.admin.submissions.rows import Row, rows_of
from contests.admin.teams.team_sheet import teams_of
from contests.models import AFTER_THE_END, Activity, SubmissionKind, TeamProfile
from contests.models.teams import listed_login_of, profile_of
from contests.registry import EXPORTED
from contests.scoreboard.board import Board, board_of
from contests.site.viewer import Viewer
from contests.standings.compute import MINUTE
from contests.visibility.access import EVERYTHING, Role
from contests.visibility.lookups import submissions_in
from judging.capacity import VerdictTimes
from judging.files import open_file
from judging.models import Lane


@contest_page("judging.view_submission")
def download(request: HttpRequest, viewer: Viewer) -> Answer:
    if not request.user.has_perm(READ_SOURCE):
        raise PermissionDenied
    contest = viewer.contest
    export = Export(
        title=f"Everything of {contest}",
        name=contest.slug,
        members=members,
        arguments={"contest_id": str(contest.id)},
        submissions=submissions_in(contest).count(),
    )
    return answer(request, export, step=request.GET.get(STEP))


def members(contest_id: str) -> Iterable[Member]:
    """Read the tables now, and the programs while the ZIP is made."""
    contest = exported_contest(contest_id)
    now = database_now()
    viewer = Viewer(contest, Role.JURY, None, EVERYTHING, now, contest.interruption_at(now))
    board = board_of(contest, EVERYTHING, now=viewer.now)
    sent = submissions_in(contest)[:MOST_SUBMISSIONS]
    rows = rows_of(sent, board, now=viewer.now)
    folders = {row.submission.id: safe_name(f"{row.name}-{row.balloon.letter}-{row.team.removeprefix('#')}") for row in rows}
    texts: dict[str, str | bytes] = {
        "scoreboard.csv": _scoreboard(board),
        "submissions.csv": _submissions(contest, rows, folders),
        "results.csv": results_csv(viewer),
        "teams.csv": _teams(viewer),
        **dict(_logos(viewer)),
    }
    for files_of in EXPORTED:
        texts.update(files_of(contest))
    written = [(path, [text.encode() if isinstance(text, str) else text]) for path, text in texts.items()]
    return chain(written, sources(folders))


def _scoreboard(board: Board) -> str:
    letters = [balloon.letter for balloon in board.balloons]
    score = "score" if board.has_points else "solved"
    rows = []
    for row in board.table.rows:
        solved = ["solved" if row.cells[balloon.id].solved else "" for balloon in board.balloons]
        rows.append((row.rank, row.team.name, getattr(row, score), row.time // MINUTE, *solved))
    return csv_table(("place", "team", score, "minutes", *letters), rows)


def _submissions(contest: Activity, rows: Iterable[Row], folders: Mapping[UUID, str]) -> str:
    lanes = Lane.objects.filter(assignment__round__activity=contest)
    waits = dict(VerdictTimes.first_jobs(lanes).values_list("submission", "wait"))
    table = []
    for row in rows:
        why, manual = _why_not_counted(row), row.submission.manual_verdict
        sent = (folders[row.submission.id], row.at, row.team, row.balloon.letter, row.language, row.state.word)
        counts = "no" if why else "yes"
        by_hand = manual.reason if manual else ""
        outdated = "yes" if row.is_outdated else ""
        wait = waits.get(row.submission.id)
        seconds = "" if wait is None else round(wait.total_seconds())
        table.append((*sent, counts, why, by_hand, outdated, seconds))
    heading = ("folder", "contest time", "team", "problem", "language", "verdict", "counts", "why not", "set by hand because")
    return csv_table((*heading, "from replaced tests", "wait in seconds"), table)


def _why_not_counted(row: Row) -> str:
    sent = row.submission
    if sent.kind == SubmissionKind.JURY:
        return "sent by the jury"
    if row.is_disqualified:
        return "the team is disqualified"
    if sent.kind in AFTER_THE_END:
        return "sent after the end"
    if sent.kind == SubmissionKind.NOT_COUNTED:
        return f"the jury: {sent.submission.excluded_reason}"
    return "sent outside the contest's time" if row.outside else ""


def _teams(viewer: Viewer) -> str:
    """Return a table that *Add teams* reads again."""
    teams = teams_of(viewer.contest)
    width = max([1, *map(len, teams.values_list("groups", flat=True))])
    rows = []
    for team in teams:
        profile = profile_of(team)
        who = [team.number, team.name, team.affiliation, listed_login_of(team), team.seat]
        groups = [*team.groups, *[""] * (width - len(team.groups))]
        rows.append([*who, profile.label, profile.icpc_id, profile.country, "" if team.ranked else "yes", *groups])
    return csv_table(("number", "team", "affiliation", "login", "seat", "label", "icpc id", "country", "guest", *["group"] * width), rows)


def _logos(viewer: Viewer) -> Iterable[tuple[str, bytes]]:
    for profile in TeamProfile.objects.filter(team__activity=viewer.contest).select_related("logo", "team"):
        if profile.logo:
            with open_file(profile.logo) as content:
                yield f"logos/{profile.team.number or profile.team_id}.png", content.read()
