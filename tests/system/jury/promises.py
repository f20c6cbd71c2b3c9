"""The invariants of a change of times: what its dialog said came true, and nothing grave happened that it did not say."""

import re
from collections.abc import Collection, Iterator
from copy import deepcopy
from datetime import datetime

from tests.system.jury.dialogs import Outcome
from tests.system.jury.model import INSTANT, Contest
from tests.system.jury.session import Rule, Session

MOMENT = r"<([^>]+)>"
PART = r"(Contest|Day \d)"
LETTERS = r"Problems? ([A-Z, ]+)"


def _claims(contest: Contest, said: str, now: datetime) -> Iterator[tuple[str, bool]]:
    """Yield each sentence that promises something, and whether it is true."""
    times, read = contest.times, datetime.fromisoformat
    parts = {part.title: key for key, part in times.parts.items()}
    only_part = next(iter(times.parts))
    is_frozen, public = times.is_frozen(now), contest.letters_for(None, now)
    readable = public.union(*(contest.letters_for(team, now) for team in contest.teams))
    meanings = {
        rf"The contest starts at {MOMENT}": lambda at: times.start == read(at),
        rf"(?:The contest ends at|has started, until|goes on, until) {MOMENT}": lambda at: times.end == read(at),
        rf"Cup runs from {MOMENT} to {MOMENT}": lambda start, end: (times.start, times.end) == (read(start), read(end)),
        rf"{PART} runs from {MOMENT}": lambda title, at: times.opening(parts[title]) == read(at),
        rf"{PART} runs from <[^>]+> to {MOMENT}": lambda title, at: times.deadline(parts[title]) == read(at),
        rf"{PART} is called off": lambda title: times.is_called_off(parts[title]),
        rf"The time of (\w+)(?: in {PART})? ends at {MOMENT}": (
            lambda team, title, at: times.end_of(team, parts.get(title, only_part)) == read(at)
        ),
        rf"Late work(?: in {PART})? counts until {MOMENT}": lambda title, at: times.closing(None, parts.get(title, only_part)) == read(at),
        rf"{LETTERS} opens? now\.": lambda letters: set(letters.split(", ")) <= public,
        rf"{LETTERS} (?:is|are) hidden again\.": lambda letters: readable.isdisjoint(letters.split(", ")),
        rf"The scoreboard freezes at {MOMENT}": lambda at: times.freeze == read(at),
        r"The scoreboard (?:stays frozen|freezes now)": lambda: is_frozen,
        r"frozen until you reveal it": lambda: times.reveal is None,
        rf"frozen until {MOMENT}": lambda at: times.is_frozen(read(at) - INSTANT) and not times.is_frozen(read(at)),
        r"The freeze ends now": lambda: not is_frozen or times.freeze >= now,
        r"will not freeze|has not frozen yet, and will not": lambda: times.freeze is None or not times.is_frozen(max(now, times.freeze)),
    }
    for pattern, is_true in meanings.items():
        for sentence in re.finditer(pattern, said):
            yield sentence[0], is_true(*sentence.groups())


class Change:
    """Begin one before a dialog, and `finish` it once the model knows all that was done."""

    def __init__(self, session: Session) -> None:
        contest = session.contest
        self.session = session
        self.before = deepcopy(contest.times)
        self.counted = set(filter(contest.counts, contest.submissions))
        self.shares = {one: contest.share_kept(one) for one in self.counted}
        self.withheld = {one for one in self.counted if one.problem.letter in contest.withheld(session.now)}
        self.readable = {team: contest.letters_for(team, session.now) for team in (None, *contest.teams)}
        self.outcome = Outcome(is_saved=True)

    def ask(self, address: str, **typed: object) -> bool:
        """Work the dialog and read the new times. Return False if it refused, which must change nothing."""
        session = self.session
        self.outcome = session.ask(address, **typed)
        session.read_times()
        if not self.outcome.is_saved:
            session.expect(Rule.WORDS_COME_TRUE, session.contest.times == self.before, "It refused, and times changed.")
        # No step touches this switch, which is on in a class.
        if "extensions_stay" in self.outcome.fields and session.contest.is_class:
            session.contest.times.keep_extensions(self.before)
        self._follow_starts_taken_back()
        return self.outcome.is_saved

    def _follow_starts_taken_back(self) -> None:
        """A team that a postponed part would leave without time may start again, if the dialog says so."""
        times = self.session.contest.times
        for (team, part), started in list(times.started.items()):
            opening = times.opening(part)
            is_postponed = started < opening != self.before.opening(part) and not times.is_called_off(part)
            is_void = opening > self.session.now or times.end_of(team, part) <= opening
            if is_postponed and is_void and self.outcome.says(f"The personal window is reset for [^.]*{team}"):
                del times.started[team, part]

    def _expect(self, rule: Rule, holds: object, otherwise: str) -> None:
        self.session.expect(rule, holds, f"{otherwise} It said: {self.outcome.words}")

    def expect(self, what: str, found: object, promised: object) -> None:
        self._expect(Rule.WORDS_COME_TRUE, found == promised, f"{what} is {found}, not {promised}.")

    def expect_said(self, pattern: str, consequence: str) -> None:
        self._expect(Rule.NOTHING_UNSAID, self.outcome.says(pattern), consequence)

    def finish(self, *, opens: Collection[str] = (), reveals: bool = False) -> None:
        """`opens` are the parts whose problems the jury asked to open. `reveals`: it asked for the frozen results."""
        contest = self.session.contest
        for sentence, is_true in _claims(contest, self.outcome.promises, self.session.now):
            self._expect(Rule.WORDS_COME_TRUE, is_true, f"'{sentence}' is not true of {contest.times}.")
        lost = [one for one in self.counted if not contest.counts(one)]
        self.expect("The number that stop counting", len(lost), self.outcome.number(r"(\d+) submissions? will stop counting"))
        self._expect_points_to_stay()
        self._expect_no_opening(opens)
        self._expect_no_part_called_off()
        if not reveals:
            self._expect_freeze_to_stay()

    def _expect_points_to_stay(self) -> None:
        """No submission loses points, and no result of an exam appears, unless the dialog says so."""
        contest = self.session.contest
        staying = [one for one in self.counted if contest.counts(one)]
        if any(contest.share_kept(one) < self.shares[one] for one in staying):
            self.expect_said("The deduction for late work rises", "A submission loses more for being late.")
        withheld = contest.withheld(self.session.now)
        if any(one in self.withheld and one.problem.letter not in withheld for one in staying):
            self.expect_said("The exam's results of .* are shown now", "Results of the exam have appeared.")

    def _expect_no_opening(self, asked: Collection[str]) -> None:
        contest = self.session.contest
        named = set(", ".join(re.findall(f"{LETTERS} opens? now", self.outcome.promises)).split(", "))
        allowed = named | {problem.letter for problem in contest.problems if problem.part in asked}
        for team, before in self.readable.items():
            opened = contest.letters_for(team, self.session.now) - before - allowed
            self._expect(Rule.NO_PROBLEM_EARLY, not opened, f"{sorted(opened)} opened unasked for {team or 'the public'}.")

    def _expect_no_part_called_off(self) -> None:
        times = self.session.contest.times
        for key, part in self.before.parts.items():
            if times.is_called_off(key) and not self.before.is_called_off(key):
                self.expect_said(f"{part.title} is called off", f"{part.title} will never open.")

    def _expect_freeze_to_stay(self) -> None:
        times, now = self.session.contest.times, self.session.now
        if self.before.is_frozen(now) and not self.outcome.says("The freeze (ends now|begins later)"):
            stays = times.is_frozen(now) and times.freeze <= self.before.freeze
            self._expect(Rule.NO_RESULT_EARLY, stays, "The freeze was lifted.")

    def follow_late_submissions(self, parts: Collection[str], teams: Collection[str], *, are_counted: bool) -> None:
        """The dialog says how many late submissions lie before the new deadline. If the jury asked for it, they count."""
        contest = self.session.contest
        late = [one for one in contest.submissions if one.is_left_out_as_late and one.problem.part in parts and one.team in teams]
        in_time = [one for one in late if contest.is_in_time(one)]
        if any(one.at >= self.before.closing(one.team, one.problem.part) for one in in_time):
            self.expect_said(r"\d+ submissions? came too late", f"{len(in_time)} late submissions lie before the deadline now.")
        if said := self.outcome.number(r"(\d+) submissions? came too late, but"):
            self.expect("The number of late submissions before the deadline", len(in_time), said)
            for submission in in_time if are_counted else ():
                submission.is_left_out = submission.is_left_out_as_late = False
