"""One simulated contest: the people at their browsers, the runner, the model, and the diary of what was done."""

import re
from collections import Counter
from datetime import datetime
from enum import StrEnum
from pathlib import Path
from random import Random

from bs4 import Tag
from django.test import Client
from django.urls import resolve

from tests.factories import UserFactory, logged_in
from tests.support.services.webhooks import Receiver
from tests.system.jury import dialogs
from tests.system.jury.dialogs import Outcome, form_with, page, shown_moment, values_in
from tests.system.jury.model import Contest, Problem
from tests.system.jury.readings import length_of
from tests.system.jury.runner import Runner
from tests.system.jury.tabs import SHOW_STORED_VALUES, Tab, stored_values, typing_in
from tests.system.jury.timetable import MINUTE, LateTerms, Part
from tests.system.jury.unsaid import Change, observe

UUID = r"[0-9a-f]{8}-[0-9a-f-]{27}"
PASSWORD = "abcde-fghjk-mnpqr"
OF_THE_SITE = ("judging/job/", "judging/problem/")
"""Dialogs that are closed to a colleague."""


def field_in(address: str) -> str:
    """Return a field by which the form at an address is told from others on its page."""
    if address.endswith("/settings/"):
        return "scoring"
    return "form_token" if address.endswith(("/change/", "?edit", "round/add/")) else "csrfmiddlewaretoken"


class Rule(StrEnum):
    AT_MOST_THE_WORTH = "no cell exceeds its problem's points"
    AS_THE_MODEL = "each board is the model's"
    FIRST_TO_SOLVE = "the first to solve is who first had all points"
    ONE_FORMAT = "points have all their digits and at most two decimals"
    NO_PROBLEM_EARLY = "nobody sees a problem early"
    NO_RESULT_EARLY = "nobody sees a result of a freeze or an exam early"
    NO_SOLUTION_EARLY = "teams read a model solution once nobody can work on it, and not before"
    PARTS_INSIDE = "no part lies outside the contest"
    WORDS_COME_TRUE = "the dialog's words come true"
    NOTHING_UNSAID = "the dialog says what follows"
    ONLY_WHAT_WAS_TOUCHED = "no field changes that its user did not touch"
    THE_PAGES_PROBLEM = "a program goes to the problem that its page showed"
    TOLD = "a webhook's receiver knows what the gradebook has"
    PRESENT_TESTS = "after a rejudging, every verdict comes from the present tests and limits"
    NOBODY_UNJUDGED = "no rejudging leaves a submission without a verdict"
    NOBODY_WAITS = "no job waits while the runner is idle"
    CHECKER_AGREES = "the checker agrees"


class Session:
    """`contest` is the model. The steps tell it what they did, and the invariants compare the site with it."""

    contest: Contest
    id: str
    slug: str

    def __init__(self, seed: str, clock, folder, receiver: Receiver) -> None:
        self.receiver = receiver
        self.random, self.clock, self.folder = Random(seed), clock, folder
        self.now: datetime = clock.now()
        self.operators = [logged_in(UserFactory(superuser=True, password=PASSWORD)) for _ in range(2)]
        for operator in self.operators:
            operator.cookies["time_zone"] = "UTC"
        self.jury = self.operators[0]
        self.colleague: Client | None = None
        self.step = 0
        self.tabs: dict[str, list[Tab]] = {}
        self.problem_pages: dict[str, tuple[Problem, dict[str, object]]] = {}
        self.change: Change | None = None
        self.sent: set[str] = set()
        self.posted: set[str] = set()
        self.public, self.tool = Client(), Client()
        self.browsers: dict[str, Client] = {}
        self.runner = Runner()
        self.diary: list[str] = []
        self.tally: Counter[str] = Counter()
        self.publications: list[Path] = []
        self.api_teams: dict[str, str] = {}
        self.api_letters: dict[str, str] = {}

    def note(self, text: str) -> None:
        self.diary.append(f"{self.now:%d %H:%M}  {text}")

    def expect(self, rule: Rule, holds: object, otherwise: str) -> None:
        assert holds, f"Broken: {rule}. {otherwise}"

    def wait_until(self, moment: datetime) -> None:
        self.clock.forward(seconds=(moment - self.now).total_seconds())
        self.now = moment

    def tick(self) -> None:
        self.wait_until(self.now + MINUTE)

    def ask(self, address: str, **typed: object) -> Outcome:
        """Work a dialog that may refuse."""
        operator, path = self.random.choice(self.operators), f"/admin/{address}"
        # Only the site's operators make a contest a trial run.
        is_closed = address.startswith(OF_THE_SITE) or "demo" in typed
        if self.colleague and operator is not self.jury and not is_closed:
            operator = self.colleague
            self.tally["dialogs of the colleague"] += 1
        form = form_with(page(operator, path), field_in(address))
        outcome = self._send_old_tab(address, form, typed) or dialogs.send(operator, path, typed, form=form, having=field_in(address))
        self.note_post(path, outcome)
        if not outcome.is_saved:
            self.note(f"    refused: {outcome.errors}")
            self.tally["refusals"] += 1
        return outcome

    def _send_old_tab(self, address: str, fresh: Tag, wanted: dict[str, object]) -> Outcome | None:
        """Send the form that was opened at this address earlier, if there is one in which this can be typed."""
        tab = self.tabs[address].pop(0) if self.tabs.get(address) else None
        typed = typing_in(tab, fresh, wanted) if tab else None
        if typed is None:
            return None
        self.note(f"    in the tab of step {tab.opened_in_step}, typing {typed}")
        self.tally["old tabs"] += 1
        path = f"/admin/{address}"
        outcome = dialogs.send(tab.operator, path, typed, form=tab.form, having=field_in(address))
        if address.endswith(SHOW_STORED_VALUES):
            before, after = stored_values(fresh), stored_values(form_with(page(self.jury, path), field_in(address)))
            changed = {
                name: after.get(name) for name in (before.keys() | after.keys()) - wanted.keys() if before.get(name) != after.get(name)
            }
            self.expect(Rule.ONLY_WHAT_WAS_TOUCHED, not changed, f"Only {sorted(typed)} were typed, and these changed: {changed}.")
        return outcome

    def note_post(self, path: str, outcome: Outcome) -> None:
        """Keep a request's route, and what its dialog said."""
        self.posted.add(resolve(path.partition("?")[0]).url_name)
        if self.change and outcome.is_saved:
            self.change.outcomes.append(outcome)

    def watch(self) -> None:
        """Check that the dialogs since the last call named all that has changed. The model must know of it by now."""
        if self.change:
            unsaid = self.change.unsaid(self.contest, self.now)
            self.expect(Rule.NOTHING_UNSAID, not unsaid, f"{' '.join(unsaid)} It said: {self.change.asked}")
            self.tally["questions"] += bool(self.change.effects)
        self.change = Change(observe(self.contest, self.now))

    def has_row(self, address: str) -> bool:
        """Return False if the address is that of a team which was erased."""
        return "participant" not in address or any(team in address for team in self.contest.teams.values())

    def do(self, address: str, **typed: object) -> Outcome:
        """Work a dialog that has no reason to refuse."""
        outcome = self.ask(address, **typed)
        assert outcome.is_saved, f"Refused: {outcome.errors}"
        return outcome

    def choices(self, address: str, name: str) -> list[str]:
        """Return what a dialog offers in a list."""
        options = form_with(page(self.jury, f"/admin/{address}")).select(f"select[name={name}] option")
        return [option["value"] for option in options if option["value"]]

    def jury_page(self, path: str = "") -> str:
        return page(self.jury, f"/admin/contest/{self.slug}/{path}")

    def ids_on(self, path: str, before: str) -> list[str]:
        """Return the ids that follow this text in the addresses on one of the jury's pages, each once."""
        return list(dict.fromkeys(re.findall(f"{before}/({UUID})/", self.jury_page(path))))

    def api(self, path: str, *, reader: Client | None = None):
        """Return a document of the Contest API, as the jury's tool gets it unless another reader asks."""
        answer = (reader or self.tool).get(f"/api/ccs/contests/{self.slug}/{path}".rstrip("/"))
        assert answer.status_code == 200, answer.content
        return answer.json()

    def read_extra_time(self, team: str) -> None:
        """Take a team's extra minutes from the dialog that shows them."""
        times = self.contest.times
        parts = {part.title: key for key, part in times.parts.items()}
        shown = page(self.jury, f"/admin/contests/participant/{self.contest.teams[team]}/extra-time/")
        times.extra = {key: extra for key, extra in times.extra.items() if key[0] != team}
        for minutes, title in re.findall(r" has (\d+) extra minutes?(?: in ([\w ]+))? now", shown):
            times.extra[team, parts.get(title)] = int(minutes) * MINUTE

    def read_times(self) -> None:
        """Take the times of the contest and its parts from the dialogs that show them. The caller checks what has changed."""
        times = self.contest.times
        shown = values_in(form_with(page(self.jury, f"/admin/contests/activity/{self.id}/change-times/")))
        times.start = shown_moment(shown["opens_at"])
        times.end = times.start + length_of(shown["length"])
        frozen, reveal = self.api("state")["frozen"], self.api("").get("scoreboard_thaw_time")
        planned = times.end - int(shown["freeze"]) * MINUTE if shown.get("freeze") else None
        times.freeze = datetime.fromisoformat(frozen) if frozen else planned
        times.reveal = datetime.fromisoformat(reveal) if reveal else None
        for part in times.parts:
            shown = values_in(form_with(page(self.jury, f"/admin/contests/round/{part}/adjust/")))
            start, deadline = shown_moment(shown["opens_at"]), shown_moment(shown["closes_at"])
            late = LateTerms(int(shown["late_percent"]), int(shown["late_days"])) if shown.get("late_days") else None
            times.parts[part] = Part(shown["title"], start, deadline, length_of(shown["length"]), late)
