"""Steps that change parts, and the time of one team."""

from dataclasses import replace

from tests.system.jury.dialogs import typed_moment
from tests.system.jury.promises import Change
from tests.system.jury.session import Session
from tests.system.jury.steps.times import typed_length
from tests.system.jury.timetable import MINUTE, Part

WINDOWS = [None, None, 50 * MINUTE, 120 * MINUTE]


def _described(part: Part) -> str:
    start, deadline = (f"{moment:%d %H:%M}" if moment else "as the contest" for moment in (part.start, part.deadline))
    return f"{part.title}: start {start}, deadline {deadline}, window {typed_length(part.window) or 'none'}"


def _typed(part: Part) -> dict[str, str]:
    times = {"opens_at": typed_moment(part.start), "closes_at": typed_moment(part.deadline)}
    return {"title": part.title, "length": typed_length(part.window), **times}


def add_part(session: Session) -> None:
    random, times, change = session.random, session.contest.times, Change(session)
    start = times.start + random.choice([0, 90, 240]) * MINUTE
    deadline = random.choice([None, start + 180 * MINUTE])
    part = Part(f"Day {len(times.parts) + 1}", start, deadline, random.choice(WINDOWS))
    session.note(f"Add a part, {_described(part)}")
    address, typed = f"contests/activity/{session.id}/add-part/", _typed(part)
    if part.window is None and len(times.parts) > 1 and random.random() < 0.5:
        address, typed = "contests/round/add/", typed | {"activity": session.id, "position": len(times.parts) + 1}
    elif len(times.parts) > 1:
        address = f"contests/activity/{session.id}/add-week/"
    if change.ask(address, **typed):
        [key] = set(session.ids_on("problems/", "round")) - times.parts.keys()
        times.parts[key] = part
        session.read_times()
        for team in session.contest.teams:
            session.read_extra_time(team)
        _expect_saved(change, key, part)
        change.finish()


def change_part(session: Session) -> None:
    """Change a part's start, its deadline or its window. Some of these lie outside the contest, and must be refused."""
    random, times, change = session.random, session.contest.times, Change(session)
    key = random.choice(list(times.parts))
    soon = max(session.now, times.opening(key)) + random.choice([-10, 5, 20, 150]) * MINUTE
    start = random.choice([None, times.opening(key) + random.choice([-30, 30]) * MINUTE])
    edits = [{"start": start}, {"deadline": soon}, {"deadline": soon}, {"deadline": None}, {"window": random.choice(WINDOWS[1:])}]
    part = replace(times.parts[key], **random.choice(edits))
    counts_late = random.random() < 0.5
    session.note(f"Change the part {_described(part)}{', and count late submissions' * counts_late}")
    if change.ask(f"contests/round/{key}/adjust/", count_late=counts_late, **_typed(part)):
        _expect_saved(change, key, part)
        change.follow_late_submissions([key], session.contest.teams, are_counted=counts_late)
        change.finish(opens=[key])


def _expect_saved(change: Change, key: str, part: Part) -> None:
    times = change.session.contest.times
    found = (times.opening(key), times.deadline(key), times.parts[key].window)
    change.expect(part.title, found, (part.start or times.start, part.deadline or times.end, part.window))


def move_problem(session: Session) -> None:
    times, change = session.contest.times, Change(session)
    problem = session.random.choice(session.contest.problems)
    part = session.random.choice([key for key in times.parts if key != problem.part])
    session.note(f"Move {problem.letter} to {times.parts[part].title}")
    if change.ask(f"contests/assignment/{problem.id}/move/", part=part):
        problem.part = part
        change.finish(opens=[part])


def waiting_windows(session: Session) -> list[tuple[str, str]]:
    """Return each team and part whose window can be started now."""
    times = session.contest.times
    pairs = [
        (team, key) for team in session.contest.teams for key, part in times.parts.items() if part.window and not times.is_called_off(key)
    ]
    return [pair for pair in pairs if pair not in times.started and times.opening(pair[1]) <= session.now < times.end_of(*pair)]


def start_window(session: Session) -> None:
    times = session.contest.times
    team, part = session.random.choice(waiting_windows(session))
    session.note(f"{team} start their time in {times.parts[part].title}")
    session.browsers[team].post(f"/contests/{session.slug}/parts/{list(times.parts).index(part) + 1}/start")
    times.started[team, part] = session.now


def give_extra_time(session: Session) -> None:
    random, contest, change = session.random, session.contest, Change(session)
    times = contest.times
    team, minutes = random.choice(list(contest.teams)), random.choice([0, 5, 20, 90])
    part = random.choice([None, *times.parts]) if len(times.parts) > 1 else None
    typed = {"minutes": minutes, "from_now": random.random() < 0.25, "count_late": random.random() < 0.5}
    [dated, *_] = [part] if part else times.parts
    if minutes and not times.parts[dated].window and random.random() < 0.4:
        # The same minutes as a date. It is refused for each of several parts.
        until = (times.deadline(dated) + minutes * MINUTE).strftime("%Y-%m-%dT%H:%M:%S")
        typed |= {"minutes": "", "from_now": False, "until": until}
    session.note(f"Extra time for {team} in {times.parts[part].title if part else 'each part'}: {typed}")
    if not change.ask(f"contests/participant/{contest.teams[team]}/extra-time/", part=part or "", **typed):
        return

    session.read_extra_time(team)
    parts = [part] if part else list(times.parts)
    end = max(times.end_of(team, key) for key in parts)
    if typed["from_now"]:
        change.expect("Whether the minutes count from now", end >= session.now + minutes * MINUTE, promised=True)
    else:
        change.expect("The extra time", {times.extra_of(team, key) for key in parts}, {minutes * MINUTE})
    if minutes and change.before.extra_of(team, parts[0]) != times.extra_of(team, parts[0]) and end <= session.now:
        change.expect_said("has passed|from now|does not change", f"The extra time of {team} is over already.")
    change.follow_late_submissions(parts, [team], are_counted=typed["count_late"])
    change.finish()
