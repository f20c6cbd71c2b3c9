"""What must hold after every step. The steps themselves check that their dialogs' words came true."""

import re
from datetime import datetime

from tests.system.jury.dialogs import page, parsed, text_of
from tests.system.jury.readings import UNTOLD, Board, board_in_api, board_in_csv, board_on_page, unsettled_in_csv
from tests.system.jury.scores import first_to_solve, points_of, scoreboard
from tests.system.jury.session import Rule, Session

ROUNDING = 0.0051
POINTS = re.compile(r"\d+(\.\d?[1-9])?")


def check_all(session: Session) -> None:
    parts_lie_inside(session)
    the_jurys_boards_agree(session)
    first_to_solve_had_all_points(session)
    for team in (None, session.random.choice(list(session.contest.teams))):
        sees_no_problem_early(session, team)
        sees_no_result_early(session, team)
        sees_no_solution_early(session, team)
    the_public_api_tells_nothing_early(session)


def _differs(found: object, expected: object) -> bool:
    if found is UNTOLD:
        return False
    return found != expected if None in (found, expected) else abs(found - expected) > ROUNDING


def expect_board(session: Session, source: str, found: Board, expected: Board, rule: Rule = Rule.AS_THE_MODEL) -> None:
    """Compare all that a source tells with the model. Sources that agree with the model agree with each other."""
    session.expect(rule, found.keys() == expected.keys(), f"On {source} are {sorted(found)}, not {sorted(expected)}.")
    for team in sorted(found.keys() & expected.keys()):
        cells = found[team].cells
        session.expect(rule, cells.keys() == expected[team].cells.keys(), f"On {source} are the problems {sorted(cells)}.")
        for problem in (one for one in session.contest.problems if one.letter in cells.keys() & expected[team].cells.keys()):
            cell, right = cells[problem.letter], expected[team].cells[problem.letter]
            where = f"On {source}, {team} have in {problem.letter}, which is worth {problem.worth},"
            is_possible = problem.worth is None or cell.points <= problem.worth + ROUNDING
            session.expect(Rule.AT_MOST_THE_WORTH, is_possible, f"{where} {cell.points} points.")
            session.expect(rule, not any(map(_differs, cell, right, strict=False)), f"{where} {cell}, not {right}.")
    for team in sorted(found.keys() & expected.keys()):
        sums, right = found[team][:3], expected[team][:3]
        session.expect(
            rule, not any(map(_differs, sums, right, strict=False)), f"On {source}, {team} have place, total and time {sums}, not {right}."
        )


def parts_lie_inside(session: Session) -> None:
    times = session.contest.times
    for part in times.parts.values():
        start, deadline = part.start or times.start, part.deadline or times.end
        is_called_off = start == deadline == times.end
        is_inside = times.start <= start < deadline <= times.end or is_called_off
        session.expect(Rule.PARTS_INSIDE, is_inside, f"The contest lasts from {times.start} to {times.end}, and has {part}.")


def the_jurys_boards_agree(session: Session) -> None:
    contest = session.contest
    expected = scoreboard(contest, [problem.letter for problem in contest.problems])
    live = board_on_page(session.jury_page("scoreboard/"), is_icpc=contest.scoring == "icpc")
    for number in live.numbers:
        session.expect(Rule.ONE_FORMAT, POINTS.fullmatch(number), f"The scoreboard writes {number}.")
    table = session.jury.get(f"/admin/contest/{session.slug}/results.csv").content
    boards = {
        "the Contest API": board_in_api(session.api("scoreboard"), teams=session.api_teams, letters=session.api_letters),
        "the jury's scoreboard": live.rows,
    }
    for source, board in boards.items():
        expect_board(session, source, board, expected)
    unsettled = unsettled_in_csv(table)
    settled = {team: row for team, row in expected.items() if team not in unsettled}
    expect_board(session, "results.csv", board_in_csv(table), settled)
    judged = [one for one in contest.submissions if one.verdict and contest.counts(one)]
    if contest.scoring != "icpc" and any(contest.share_kept(one) < 1 and points_of(contest, one) for one in judged):
        session.tally["deductions"] += 1


def first_to_solve_had_all_points(session: Session) -> None:
    awards = {award["citation"]: award["team_ids"] for award in session.api("awards")}
    for problem in session.contest.problems:
        found = [session.api_teams[team] for team in awards.get(f"First to solve problem {problem.letter}", [])]
        right = first_to_solve(session.contest, problem)
        session.expect(Rule.FIRST_TO_SOLVE, found == [right] * bool(right), f"For {problem.letter} it is {found}, not {right}.")


def judgements_have_their_points(session: Session) -> None:
    """Each submission has, in the Contest API, the points that it gives by itself. This is checked at each publication."""
    contest = session.contest
    if contest.scoring == "icpc":
        return
    sent = {one["id"]: datetime.fromisoformat(one["time"]) for one in session.api("submissions")}
    scores = {sent[one["submission_id"]]: one.get("score") for one in session.api("judgements") if one["current"]}
    for submission in contest.submissions:
        is_listed = contest.counts(submission) and submission.team not in contest.disqualified
        if is_listed and submission.verdict and not submission.is_late:
            found, right = scores.get(submission.at), points_of(contest, submission)
            session.expect(Rule.AS_THE_MODEL, not _differs(found, right), f"The judgement of {submission} has {found}, not {right}.")


def sees_no_problem_early(session: Session, team: str | None) -> None:
    browser = session.browsers[team] if team else session.public
    letters = session.contest.letters_for(team, session.now)
    hidden = [problem for problem in session.contest.problems if problem.letter not in letters]
    for problem in hidden:
        status = browser.get(f"/contests/{session.slug}/problems/{problem.letter}").status_code
        session.expect(Rule.NO_PROBLEM_EARLY, status == 404, f"{team or 'The public'}: problem {problem.letter} answers {status}.")
    if team:
        _expect_teams_page(session, team)


def sees_no_solution_early(session: Session, team: str | None) -> None:
    browser = session.browsers[team] if team else session.public
    due = session.contest.solutions_for(team, session.now)
    for problem in session.contest.problems:
        answer = browser.get(f"/contests/{session.slug}/problems/{problem.letter}/solution")
        is_shown = f"The answer to Riddle {problem.name}" in answer.content.decode()
        session.expect(Rule.NO_SOLUTION_EARLY, is_shown == (problem.letter in due), f"{team} and {problem.letter}: {answer.status_code}.")
        if is_shown:
            session.contest.read_solutions.add(problem.id)
            session.tally["solutions"] += 1


def _expect_teams_page(session: Session, team: str) -> None:
    contest, times = session.contest, session.contest.times
    shown = parsed(re.search(r"<main.*</main>", page(session.browsers[team], f"/contests/{session.slug}"), re.DOTALL)[0])
    named = {problem.letter for problem in contest.problems if f"Riddle {problem.name}" in str(shown)}
    letters = contest.letters_for(team, session.now)
    session.expect(Rule.NO_PROBLEM_EARLY, named == letters, f"The page of {team} names {sorted(named)}, not {sorted(letters)}.")
    for number in re.findall(r"([\d.e+]*\d)(?= points| of \S+ points)", text_of(shown)):
        session.expect(Rule.ONE_FORMAT, POINTS.fullmatch(number), f"The page of {team} writes {number} points.")
    deadlines = {datetime.fromisoformat(one["data-time"]) for one in shown.select(".part time")}
    for part in (part for part in times.parts if deadlines and times.shows(part, team, session.now)):
        for end in (times.end_of(team, part), times.closing(team, part)):
            session.expect(Rule.AS_THE_MODEL, end in deadlines, f"The page of {team} does not give {end} for {times.parts[part].title}.")


def _board_for(session: Session, team: str | None) -> Board:
    """Return the scoreboard that a team, or the public, may see. A team knows its own results in the freeze too."""
    contest = session.contest
    letters = contest.letters_for(team, session.now)
    if contest.hides_scoreboard:
        return {}
    withheld = contest.withheld(session.now)
    board = scoreboard(contest, letters, contest.times.freeze if contest.times.is_frozen(session.now) else None, withheld=withheld)
    if team in board:
        board[team] = scoreboard(contest, letters, withheld=withheld)[team]._replace(place=board[team].place)
    return board


def _expect_readers_board(session: Session, source: str, found: Board, team: str | None) -> None:
    contest = session.contest
    if not found and not contest.letters_for(team, session.now):
        return  # Who can read no problem yet needs no scoreboard.
    rule = Rule.NO_RESULT_EARLY if contest.times.is_frozen(session.now) or contest.hides_scoreboard else Rule.AS_THE_MODEL
    expect_board(session, source, found, _board_for(session, team), rule)


def sees_no_result_early(session: Session, team: str | None) -> None:
    markup = page(session.browsers[team] if team else session.public, f"/contests/{session.slug}/scoreboard")
    found = board_on_page(markup, is_icpc=session.contest.scoring == "icpc").rows
    _expect_readers_board(session, f"the scoreboard of {team or 'the public'}", found, team)


def the_public_api_tells_nothing_early(session: Session) -> None:
    contest, times = session.contest, session.contest.times
    document = session.api("scoreboard", reader=session.public)
    found = board_in_api(document, teams=session.api_teams, letters=session.api_letters)
    _expect_readers_board(session, "the public's Contest API", found, None)
    if withheld := contest.withheld(session.now):
        letters = {one["id"]: session.api_letters[one["problem_id"]] for one in session.api("submissions", reader=session.public)}
        judged = {letters[one["submission_id"]] for one in session.api("judgements", reader=session.public)}
        session.expect(Rule.NO_RESULT_EARLY, judged.isdisjoint(withheld), f"The public gets judgements of {sorted(judged)} in an exam.")
    if times.is_frozen(session.now) and contest.submissions:
        sent = {one["id"]: one["time"] for one in session.api("submissions", reader=session.public)}
        for judgement in session.api("judgements", reader=session.public):
            at = datetime.fromisoformat(sent[judgement["submission_id"]])
            session.expect(Rule.NO_RESULT_EARLY, at < times.freeze, f"The public gets the judgement {judgement}.")
