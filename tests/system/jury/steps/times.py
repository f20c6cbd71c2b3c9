"""Steps that change the times of the whole contest, and the passing of time."""

from datetime import timedelta

from django.core.files.uploadedfile import SimpleUploadedFile

from tests.support.problems.zip_files import zip_file
from tests.system.jury.dialogs import Outcome, typed_moment
from tests.system.jury.promises import Change
from tests.system.jury.session import Rule, Session
from tests.system.jury.timetable import MINUTE, NO_TIME


def typed_length(length: timedelta | None) -> str:
    return f"{length // MINUTE // 60}:{length // MINUTE % 60:02}" if length else ""


def wait(session: Session) -> None:
    """Go on for a while, or to the edge of the next moment at which something begins or ends."""
    coming = [moment for moment in session.contest.times.moments() if moment > session.now]
    if coming and session.random.random() < 0.8:
        until = min(coming) + session.random.choice([-2, -1, 0, 0, 25]) * MINUTE
    else:
        until = session.now + session.random.randint(5, 60) * MINUTE
    session.wait_until(max(until, session.now))
    session.note("Time has passed")


def change_times(session: Session) -> None:
    random, times, change = session.random, session.contest.times, Change(session)
    has_started = times.start <= session.now
    shift = random.choice([0, 0, 0, 0, -20, 5] if has_started else [0, -30, 90, 7 * 24 * 60]) * MINUTE
    length = max(times.end - times.start + random.choice([0, 0, -240, -45, 60, 300]) * MINUTE, 60 * MINUTE)
    if times.end <= session.now and random.random() < 0.6:
        length = session.now + 180 * MINUTE - times.start
    start, end = times.start + shift, times.start + shift + length
    freeze = random.choice(["", 30, length // MINUTE // 2, length // MINUTE - 10])
    reveal = random.choice(["", 0, 0, 30])
    typed = {"opens_at": typed_moment(start), "length": typed_length(length), "freeze": freeze, "reveal": reveal}
    typed |= {"parts_stay": random.random() < 0.15, "count_late": random.random() < 0.5}
    session.note(f"Change times: {typed}")
    if not change.ask(f"contests/activity/{session.id}/change-times/", **typed):
        return

    change.expect("The contest's time", (times.start, times.end), (start, end))
    if not typed["parts_stay"]:
        _expect_parts_moved(change, shift)
    planned = end - freeze * MINUTE if freeze else None
    if "freeze" in change.outcome.fields and (planned is None or planned > session.now):
        change.expect("The freeze", times.freeze, planned)
    due = end + reveal * MINUTE if reveal != "" else None
    if times.freeze and "reveal" in change.outcome.fields:
        change.expect("The reveal", times.reveal, due)
    change.follow_late_submissions(times.parts, session.contest.teams, are_counted=typed["count_late"])
    first_parts = [part for part in times.parts if change.before.opening(part) == change.before.start]
    change.finish(opens=first_parts, reveals=due is not None and due <= session.now)


def _expect_parts_moved(change: Change, shift: timedelta) -> None:
    """Each part keeps its place in the contest, unless the dialog names it."""
    times = change.session.contest.times
    for key, part in change.before.parts.items():
        opening = times.end if change.before.is_called_off(key) else change.before.opening(key) + shift
        deadline = times.end if change.before.deadline(key) == change.before.end else change.before.deadline(key) + shift
        if (times.opening(key), times.deadline(key)) != (opening, deadline):
            change.expect_said(part.title, f"{part.title} did not move with the start.")


def postpone_by_api(session: Session) -> None:
    times, change = session.contest.times, Change(session)
    shift = session.random.choice([45, 24 * 60]) * MINUTE
    session.note(f"Contest API: start at {times.start + shift:%d %H:%M}")
    patch = {"id": session.slug, "start_time": (times.start + shift).isoformat()}
    answer = session.tool.patch(f"/api/ccs/contests/{session.slug}", patch, content_type="application/json")
    assert answer.status_code == 200, answer.content
    session.read_times()
    _expect_all_moved(change, shift)
    change.finish()


def start_now(session: Session) -> None:
    times, change = session.contest.times, Change(session)
    session.note("Start now")
    if change.ask(f"contests/activity/{session.id}/start-now/"):
        if "All deadlines stay as they are." in change.outcome.asked:
            change.expect("The contest's time", (times.start, times.end), (session.now, change.before.end))
            for key, part in times.parts.items():
                change.expect(f"The deadline of {part.title}", times.deadline(key), change.before.deadline(key))
        else:
            _expect_all_moved(change, session.now - change.before.start)
        change.finish(opens=[part for part in times.parts if change.before.opening(part) == change.before.start])


def _expect_all_moved(change: Change, shift: timedelta) -> None:
    for name in ("start", "end", "freeze", "reveal"):
        before = getattr(change.before, name)
        change.expect(f"The {name}", getattr(change.session.contest.times, name), before and before + shift)
    _expect_parts_moved(change, shift)


def end_now(session: Session) -> None:
    times, change = session.contest.times, Change(session)
    session.note("End now")
    if not change.ask(f"contests/activity/{session.id}/end-now/"):
        return
    change.expect("The end", times.end, session.now)
    change.finish()


def add_minutes(session: Session) -> None:
    times, change = session.contest.times, Change(session)
    minutes, windows_too = session.random.choice([1, 15, 45]), session.random.random() < 0.6
    session.note(f"Add minutes: {minutes}{', also to windows' * windows_too}")
    if not change.ask(f"contests/activity/{session.id}/extend/", minutes=minutes, windows_too=windows_too):
        return
    _expect_later(change, minutes * MINUTE)
    for team in dict.fromkeys(team for team, _ in times.started):
        session.read_extra_time(team)
    for team, part in times.started:
        before, end = change.before.end_of(team, part), times.end_of(team, part)
        is_running = times.start_of(team, part) and session.now < before
        if is_running and end < before + minutes * MINUTE:
            change.expect_said(f"(window|time) of [^.]*{team}", f"The window of {team} ends at {end}, and ended at {before}.")
            change.expect("Whether windows were to get the minutes", windows_too, promised=False)
    change.finish()


def _expect_later(change: Change, added: timedelta, stop: tuple | None = None) -> None:
    """The end, each deadline that has not passed, and a freeze that has not begun come later.

    So does a deadline that passed during the interruption `stop`, or after it if teams then get some of the time.
    """
    before, times, now = change.before, change.session.contest.times, change.session.now
    change.expect("The end", times.end, before.end + added)
    for key, part in times.parts.items():
        deadline = before.deadline(key)
        was_cut = stop and stop[0] < deadline and (deadline <= stop[1] or deadline + added > now)
        change.expect(f"The deadline of {part.title}", times.deadline(key), deadline + added if deadline > now or was_cut else deadline)
    began_in_stop = stop and before.is_frozen(now) and stop[0] < before.freeze <= stop[1]
    moves = began_in_stop or (before.freeze and before.freeze > now)
    change.expect("The freeze", times.freeze, before.freeze + added if moves else before.freeze)


def interrupt(session: Session) -> None:
    random, times, change = session.random, session.contest.times, Change(session)
    begin = max(times.start, session.now - random.randint(0, 20) * MINUTE)
    end = begin + random.randint(1, 40) * MINUTE
    ends_later = random.random() < 0.7
    session.note(f"Add an interruption: {begin:%d %H:%M} to {end:%d %H:%M}{', and the contest ends later' * ends_later}")
    typed = {"starts_at": typed_moment(begin), "ends_at": typed_moment(end), "ends_later": ends_later}
    if change.ask(f"contests/activity/{session.id}/interrupt/", **typed):
        times.stops.append((begin, end))
        _expect_later(change, end - begin if ends_later else NO_TIME, (begin, end))
        change.finish()


def stop_at(session: Session) -> tuple | None:
    """Return the interruption that lasts now."""
    return next((stop for stop in session.contest.times.stops if stop[0] <= session.now < stop[1]), None)


def go_on(session: Session) -> None:
    times, change = session.contest.times, Change(session)
    begin, planned = stop = stop_at(session)
    end = session.now + session.random.choice([0, 3, 30]) * MINUTE
    session.note(f"The clock goes on at {end:%d %H:%M}, and the contest's end moves with it")
    if change.ask(f"contests/activity/{session.id}/go-on/", ends_at=typed_moment(end), moves_end=True):
        times.stops[times.stops.index(stop)] = (begin, end)
        change.expect("The end", times.end, change.before.end + (end - planned))
        change.finish()


def take_interruption_back(session: Session) -> None:
    times, change = session.contest.times, Change(session)
    address = f"contests/activity/{session.id}/take-back/"
    position = session.random.randrange(len(times.stops))
    stop, ends_sooner = sorted(times.stops)[position], session.now < times.end and session.random.random() < 0.5
    session.note(f"Take back the interruption from {stop[0]:%d %H:%M}{', and the contest ends sooner' * ends_sooner}")
    if change.ask(address, interruption=session.choices(address, "interruption")[position], ends_sooner=ends_sooner):
        times.stops.remove(stop)
        change.expect("The end", times.end, change.before.end - (stop[1] - stop[0] if ends_sooner else NO_TIME))
        change.finish()


def reveal(session: Session) -> None:
    change = Change(session)
    session.note("Reveal the scoreboard")
    if session.now >= max(map(session.contest.times.last_end, session.contest.times.parts)) and session.random.random() < 0.5:
        _reveal_in_ceremony(session)
        return
    if change.ask(f"contests/activity/{session.id}/reveal/"):
        change.expect("Whether the scoreboard is frozen", session.contest.times.is_frozen(session.now), promised=False)
        change.finish(reveals=True)


def _reveal_in_ceremony(session: Session) -> None:
    """The ceremony has shown every result before its last button."""
    address = f"/admin/contest/{session.slug}/ceremony/"
    answer = session.jury.post(f"{address}reveal", {"digest": session.jury.get(address)["Results-Digest"]})
    session.note_post(f"{address}reveal", Outcome(answer.status_code == 200, asked="The freeze ends now"))
    session.read_times()


def end_later_under_advanced(session: Session) -> None:
    times, change = session.contest.times, Change(session)
    end = times.end + 30 * MINUTE
    session.note(f"Under Advanced, the end is {end:%d %H:%M}")
    if change.ask(f"contests/activity/{session.id}/change/", closes_at=typed_moment(end)):
        change.expect("The end", times.end, end)
        change.finish()


def import_times(session: Session) -> None:
    """Import a contest package that has nothing but a later start."""
    times = session.contest.times
    start = times.start + 45 * MINUTE
    session.note(f"Import a package that starts at {start:%d %H:%M}")
    settings = f"name: Cup\nstart_time: '{start.isoformat()}'\nduration: '{typed_length(times.end - times.start)}:00'\n"
    file = SimpleUploadedFile("cup.zip", zip_file({"contest.yaml": settings}))
    session.do(f"contests/activity/{session.id}/import-package/", file=file, background="")
    session.read_times()
    session.expect(Rule.WORDS_COME_TRUE, times.start == start, f"The contest starts at {times.start}.")
