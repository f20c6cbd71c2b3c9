"""After any sequence of changes, in any zone, the times are what the dialogs said, and a submission keeps the time of its sending."""

import random
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from contests.models import Activity
from contests.publishing.results import results
from contests.publishing.standings import basis_of
from contests.scoreboard.board import board_of
from contests.standings.published import table_of
from contests.visibility.access import EVERYTHING
from tests.factories import ParticipantFactory
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import words

MINUTE, TICK = timedelta(minutes=1), timedelta(microseconds=1)
CLOCK_CHANGES = [
    ("Europe/Rome", "2037-10-25T01:00Z"),
    ("America/New_York", "2037-03-08T07:00Z"),
    ("Australia/Lord_Howe", "2037-04-04T15:00Z"),
    ("Pacific/Chatham", "2037-09-26T14:00Z"),
]


class Director:
    """Works the dialogs at random, and keeps in UTC what they promised."""

    def __init__(self, cup, client, clock, seed):
        zone, change = CLOCK_CHANGES[seed % len(CLOCK_CHANGES)]
        self.cup, self.client, self.clock, self.random, self.zone = cup, client, clock, random.Random(seed), ZoneInfo(zone)
        client.cookies["time_zone"] = zone
        self.start = datetime.fromisoformat(change) - 100 * MINUTE
        self.end, self.freeze, self.thaw = (self.start + minutes * MINUTE for minutes in (180, 150, 240))
        Activity.objects.update(opens_at=self.start, closes_at=self.end, freeze_at=self.freeze, thaw_at=self.thaw)
        self.now, self.stops, self.counted, self.late = self.start - 15.5 * MINUTE, [], [], []

    def step(self):
        """Let time pass, to a moment that no deadline follows closely, and do something."""
        self.now += self.random.randint(1, 15) * MINUTE
        while any(at and timedelta() <= at - self.now < 2 * MINUTE for at in (self.start, self.end, self.freeze, self.thaw)):
            self.now += 2 * MINUTE
        self.clock.forward(seconds=(self.now - self.clock.now()).total_seconds())
        acts = [self.rename, self.change, self.change] + ([self.start_now] if self.now < self.start else [self.send] * 3)
        acts += [self.extend, self.stop, self.stop, self.end_now] * (self.start <= self.now < self.end)
        acts += [self.reveal] * self.is_frozen() + [self.count_again] * 2 * bool(self.late) + [self.take_back] * bool(self.stops)
        self.random.choice(acts)()

    def is_frozen(self):
        return bool(self.freeze and self.freeze <= self.now and not self.is_revealed())

    def is_revealed(self):
        return bool(self.thaw and self.thaw <= self.now)

    def post(self, act, *, says="", **typed):
        address = f"/admin/contests/activity/{self.cup.activity.id}/{act}/"
        answer = self.client.post(address, filled(self.client.get(address)) | typed | {"reason": "A test"})
        assert says in words(answer)
        if "Nothing is saved yet." in words(answer):
            answer = self.client.post(address, filled(answer) | typed | {"reason": "A test"})
        assert answer.status_code == 302, words(answer)

    def just_now(self, column):
        """Return a stored time that must be the moment of the last request."""
        at = getattr(Activity.objects.get(), column)
        assert self.now <= at <= self.clock.now()
        return at

    def typeable(self, at):
        """Return a whole minute at or before this moment that the zone's clocks show once, and its text."""
        local = at.replace(second=0, microsecond=0).astimezone(self.zone)
        if local.replace(fold=0).utcoffset() != local.replace(fold=1).utcoffset():
            return self.typeable(at - 10 * MINUTE)
        return local.astimezone(UTC), f"{local:%Y-%m-%dT%H:%M}"

    def rename(self):
        self.post("change-times", title=f"Cup {self.random.random()}")

    def change(self):
        start, text = self.typeable(min([self.start + self.random.randint(-30, 50) * MINUTE, *(begin for begin, _ in self.stops)]))
        length, freeze, reveal = self.random.randint(60, 420), self.random.randint(1, 59), self.random.randint(0, 90)
        end = start + length * MINUTE
        is_close = any(abs(one - other) < 2 * MINUTE for one, other in ((end, self.now), (end - freeze * MINUTE, self.now)))
        if is_close or length == (self.end - self.start) // MINUTE or timedelta() < self.start - start < MINUTE:
            return
        lost = sum(bool(scored_at(one, self.start, self.end)) and not scored_at(one, start, end) for one in self.counted)
        typed = {"opens_at": text, "length": f"{length // 60}:{length % 60:02}", "freeze": freeze, "reveal": reveal}
        self.post("change-times", says=f"{lost} submission{'s' * (lost > 1)} will stop counting" if lost else "", **typed)
        self.freeze = self.new_freeze(end - freeze * MINUTE, end)
        freezes_again = self.freeze and self.freeze >= self.now
        self.thaw = (None if freezes_again else self.thaw) if self.is_revealed() else end + reveal * MINUTE
        self.start, self.end = start, end

    def new_freeze(self, wanted, end):
        """A freeze that has begun stays, and results that everybody saw are not hidden."""
        if self.is_frozen():
            return self.freeze
        if wanted > self.now or self.now < self.start or (self.freeze and self.freeze <= self.now):
            return wanted
        return self.just_now("freeze_at") if end > self.now else None

    def start_now(self):
        self.post("start-now")
        by = self.just_now("opens_at") - self.start
        self.start, self.end, self.freeze, self.thaw = (at and at + by for at in (self.start, self.end, self.freeze, self.thaw))

    def end_now(self):
        self.post("end-now")
        planned, self.end = self.end, self.just_now("closes_at")
        if self.freeze and self.freeze > self.now:
            self.freeze = self.thaw = None
        elif self.thaw and not self.is_revealed():
            self.thaw += self.end - planned

    def later(self, by):
        self.end, self.freeze, self.thaw = (at + by if at and at > self.now else at for at in (self.end, self.freeze, self.thaw))

    def extend(self):
        minutes = self.random.randint(1, 45)
        self.post("extend", minutes=minutes)
        self.later(minutes * MINUTE)

    def stop(self):
        (begin, first), (end, last) = (self.typeable(self.now + self.random.randint(*span) * MINUTE) for span in ((-20, -2), (3, 90)))
        if max([self.start, *(until for _, until in self.stops)]) <= begin < end:
            self.post("interrupt", starts_at=first, ends_at=last)
            self.stops.append((begin, end))
            self.later(end - begin)

    def take_back(self):
        self.post("take-back", interruption=self.cup.activity.interruptions.get(starts_at=self.stops.pop()[0]).id)

    def reveal(self):
        self.post("reveal")
        self.thaw = self.just_now("thaw_at")

    def send(self):
        self.cup.activity.refresh_from_db()
        sent = self.cup.judged(ParticipantFactory(activity=self.cup.activity), "Accepted")
        assert sent.late is (self.now >= self.end)
        (self.late if sent.late else self.counted).append(sent)

    def count_again(self):
        self.counted.append(self.late.pop())
        self.client.post(f"/admin/judging/submission/{self.counted[-1].id}/count-again/", {"reason": "A test", "anyway": "on"})

    def solves(self):
        """Return the contest time of each team's solve."""
        moments = {str(one.author): at for one in self.counted if (at := scored_at(one, self.start, self.end))}
        return {team: at - self.start - self.stopped_until(at) for team, at in moments.items()}

    def stopped_until(self, at):
        return sum((min(at, end) - begin for begin, end in self.stops if begin < at), timedelta())


def scored_at(sent, start, end):
    at = min(sent.created_at, end - TICK) if sent.late else sent.created_at
    return at if start <= at < end else None


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", [6, *(pytest.param(seed, marks=pytest.mark.exhaustive) for seed in (1, 7, 8))])
def test_after_any_changes_the_times_are_as_said_and_submissions_keep_theirs(cup, client, clock, seed):
    director = Director(cup, client, clock, seed)

    for _ in range(30):
        director.step()

        row = Activity.objects.get()
        lines = board_of(row, EVERYTHING, now=clock.now()).table.rows
        assert (row.opens_at, row.closes_at, row.freeze_at, row.thaw_at) == (director.start, director.end, director.freeze, director.thaw)
        assert {line.team.id: cell.at for line in lines for cell in line.cells.values() if cell.solved} == director.solves()

    document = basis_of(row, results(row))
    published = {line["team"]: cell["at"] for line in table_of(document) for cell in line["problems"].values()}
    assert published == {team: str(at) for team, at in director.solves().items()}
