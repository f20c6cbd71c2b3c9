"""Play a contest: choose a step that fits, do it, and check every invariant."""

from collections.abc import Callable

from tests.system.jury.invariants import check_all
from tests.system.jury.opening import prepare
from tests.system.jury.packages import Shape
from tests.system.jury.session import Session
from tests.system.jury.steps import backlog, editing, grades, judging, late_work, newcomers, open_pages, parts, removing, rulings, times
from tests.system.jury.steps.publishing import publish
from tests.system.jury.told import subscribe, the_receiver_knows_what_counts

PUBLISH_EVERY = 6
MOST_LATE_TRIES = 6
LAST_STEPS = (newcomers.practise, removing.erase_team, removing.delete_all_submissions)


def weights(session: Session) -> dict[Callable, float]:
    """Return how likely each step is now. One that does not fit has 0."""
    contest, timetable = session.contest, session.contest.times
    is_coming = session.now < timetable.start
    is_running = timetable.start <= session.now < timetable.end
    is_over = session.now >= timetable.end
    is_frozen = timetable.is_frozen(session.now)
    has_work = bool(contest.submissions)
    has_points = contest.scoring != "icpc"
    takes_late_work = any(timetable.deadline(part) <= session.now < timetable.closing(None, part) for part in timetable.parts)
    has_late_terms = any(part.late for part in timetable.parts.values())
    return {
        judging.submit: 14 * (is_running or takes_late_work) + 3 * is_over + 0.5 * is_coming,
        judging.replace_package: 1 + (4 * has_points + 1) * has_work,
        editing.edit_problem: 2.5,
        backlog.correct_during_backlog: 2 * bool(backlog.correctable(session)),
        judging.rejudge: 2.5 * has_work,
        judging.settle_rejudging: 3 * any(one.state in {"on hold", "applied"} for one in contest.rejudgings),
        rulings.set_verdict: 3 * has_work,
        rulings.give_too_many_points: 0.5 * (has_work and has_points),
        rulings.take_verdict_back: 0.7 * any(one.ruling for one in contest.submissions),
        rulings.count_or_not: 1.5 * has_work,
        rulings.change_points: 3 * (has_points and any(one.package.shape is Shape.PASS_FAIL for one in contest.problems)),
        rulings.change_scoring: 0.4 * has_points,
        rulings.disqualify_or_reinstate: 2 if contest.disqualified else 0.7,
        grades.give_grade: 3 * has_points,
        grades.take_grade_back: 1 * bool(contest.grades),
        times.wait: 4 + 4 * has_late_terms,
        times.change_times: 2.5 * is_running + 5 * is_coming + 8 * is_over,
        times.postpone_by_api: 1.5 * is_coming,
        times.start_now: 6 * is_coming,
        times.end_now: (2.5 if is_frozen else 0.4) * is_running,
        times.add_minutes: 1.5 * is_running,
        times.interrupt: 1.2 * is_running,
        times.go_on: 1.5 * bool(times.stop_at(session)),
        times.take_interruption_back: 0.7 * bool(timetable.stops),
        times.reveal: (0.7 + 1.5 * is_over) * is_frozen,
        parts.add_part: 0.7 * (len(timetable.parts) < 3),
        parts.change_part: 3.5,
        parts.move_problem: 0.8 * (len(timetable.parts) > 1),
        parts.start_window: 9 * bool(parts.waiting_windows(session)),
        parts.give_extra_time: 1.5 + 1.5 * is_over,
        late_work.set_late_terms: (2 if has_late_terms else 6) * has_points,
        late_work.switch_exam: 1.5,
        late_work.switch_scoreboard: 0.7,
        late_work.switch_solutions: 0.3 if contest.shows_solutions else 2,
        late_work.switch_output: 0.7,
        late_work.count_late: 1 * any(one.is_left_out_as_late for one in contest.submissions),
        times.end_later_under_advanced: 0.5,
        times.import_times: 1.5 * is_coming,
        judging.pin_old_version: 0.7 * any(len(one.versions) > 1 for one in contest.problems),
        judging.rejudge_at_once: 0.7 * has_work,
        removing.remove_verdict: 0.7 * bool(removing.plainly_judged(session)),
        removing.delete_submission: 0.5 * has_work,
        open_pages.edit_in_old_tab: 3 * any(session.tabs.values()),
        open_pages.swap_letters: 0.5 + 2 * bool(session.problem_pages),
    }


def play(session: Session, kind: str, steps: int) -> None:
    """A shorter play of the same seed is the beginning of a longer one, but for the last steps."""
    prepare(session, kind)
    subscribe(session)
    for number in range(1, steps + 1):
        session.tick()
        choices = weights(session)
        [step] = [publish] if number % PUBLISH_EVERY == 0 else session.random.choices(list(choices), list(choices.values()))
        take_step(session, step)
    if kind == "class":
        _meet_deductions(session)
    for step in LAST_STEPS:
        take_step(session, step)


def play_corrections(session: Session, kind: str, steps: int) -> None:
    """Play only corrections during a backlog, of which chance brings few to a short play."""
    prepare(session, kind)
    subscribe(session)
    for step in (times.start_now, *[backlog.correct_during_backlog] * steps, publish):
        session.tick()
        take_step(session, step)


def _meet_deductions(session: Session) -> None:
    """Send late work if chance has brought none that loses points. Each new kind of step changes what a seed plays."""
    for step in (late_work.reach_late_work, *[judging.submit] * MOST_LATE_TRIES):
        if session.tally["deductions"]:
            return
        session.tick()
        take_step(session, step)


def take_step(session: Session, step: Callable[[Session], None]) -> None:
    session.step += 1
    session.diary.append(f"Step {session.step}")
    # Pages stay open beside all steps, so that a short play has old ones too.
    if session.random.random() < 0.2:
        open_pages.open_tabs(session)
    if session.random.random() < 0.4:
        open_pages.open_problem_page(session)
    session.change = None
    session.watch()
    step(session)
    session.watch()
    session.tally[step.__name__] += 1
    check_all(session)
    the_receiver_knows_what_counts(session)
