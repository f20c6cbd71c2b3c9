"""Run the demo from its start to its end."""

import sys
import textwrap
import time
from collections import Counter
from functools import partial

from django.core.management import call_command
from django.db import connections
from rich.console import Console

from config.operations.standalone.processes import Died
from config.operations.standalone.signals import interrupt_at_signals
from contests.demo import lakes, seed
from contests.demo.api_client import Caller
from contests.demo.lost_lease import report_late
from contests.demo.programs import NEWCOMER, Programs
from contests.demo.scenario import Entry, Recovery, send_all, watch
from contests.demo.solutions import LANGUAGES, PATIENT, Solution, in_languages
from contests.models import Activity
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.language_table import languages
from runners.models import RunnerState

BANNER = "ASSIZE DEMO: its passwords are published, so never use it for a real contest."
AS_EXPECTED, NOT_AS_EXPECTED, LEFT_EARLY = 0, 1, 130


class Output:
    def __init__(self, console: Console) -> None:
        self._console = console

    def say(self, text: str, *, style: str = "") -> None:
        """A line or more. Never wrapped, so that a pipe gets whole lines."""
        self._console.print(text, style=style or None, soft_wrap=True, markup=False, highlight=False)


class Demo:
    """One performance. Whatever happens in it, `end` leaves no process behind."""

    def __init__(self, programs: Programs, output: Output) -> None:
        self._programs = programs
        self._output = output
        self._contest: Activity
        self._teams: lakes.Teams | None = None

    def run(self, *, with_runners: bool, stay: bool) -> int:
        """All of it; answers the exit code. Raises NotHere, Died, Unexpected."""
        interrupt_at_signals()
        code = LEFT_EARLY
        try:
            self._prepare(with_runners=with_runners)
            code = self._perform(stay=stay) if with_runners else AS_EXPECTED
            self._say_the_rest(with_runners=with_runners)
            if stay:
                self._stay()
            else:
                self._output.say("Stopping. Without --exit the site keeps running, and its links work.")
        except KeyboardInterrupt:
            self._output.say("\nStopping.")
        finally:
            if self._teams is not None:
                self._teams.end()
            self._programs.end()
        return code

    def _prepare(self, *, with_runners: bool) -> None:
        """Say that the contest is made and can be visited."""
        self._output.say(BANNER, style="bold red")
        self._output.say("Preparing the database, the contest and the server.")
        with self._programs.compiling_server():
            call_command("migrate", verbosity=0, interactive=False)
        seed.seed()
        # The story needs a new contest: the user may have retagged or paused the last one.
        self._contest = lakes.begin() if with_runners else lakes.seed()
        left = lakes.clear_left_over() if with_runners else 0
        if left:
            self._output.say(f"Cancelled {left} programs that an earlier demo left waiting.")
        connections.close_all()
        self._programs.serve(short_leases=with_runners)
        self._say_logins()

    def _stay(self) -> None:
        self._output.say("Serving until Ctrl-C.", style="bold")
        while True:
            self._programs.must_live()
            time.sleep(1)

    def _perform(self, *, stay: bool) -> int:
        """Send programs in, kill a runner, and return the exit code."""
        slug = self._contest.slug
        login = lakes.account_of(lakes.STORY_TEAM), lakes.PASSWORD
        seed.restore_account(*login)
        with self._caller(*seed.OPERATOR) as operator, self._caller(*login) as team:
            self._output.say("\nStarting two runners, and approving their keys as the operator.")
            self._programs.judge(operator)
            if stay:
                self._teams = lakes.Teams(self._contest, caller=self._caller)
                self._teams.begin()
            entries = send_all(team, slug, self._known_solutions())
            self._output.say(f"In {self._contest.title}, a team submits {len(entries)} programs.\n")
            recovery = self._watch(operator, entries, entries[0])
            if recovery.missed:
                self._output.say(f"{PATIENT.file} was judged before its runner could be killed. Sending it again.")
                entries += send_all(team, slug, [PATIENT])
                recovery = self._watch(operator, entries, entries[-1])
            good = self._show_recovery(recovery)
            # Last, because a runner that starts takes processor time from those that judge.
            self._show_newcomer(operator)
        good &= self._show_verdicts(entries)
        if not good:
            self._output.say("NOT as expected.", style="bold red")
            return NOT_AS_EXPECTED
        self._output.say("Everything came out as expected.", style="bold green")
        return AS_EXPECTED

    def _caller(self, name: str, password: str) -> Caller:
        return Caller(self._programs.base, name=name, password=password)

    def _watch(self, operator: Caller, entries: list[Entry], patient: Entry) -> Recovery:
        """Watch all to their verdicts, and kill the runner that judges the patient one."""
        recovery = Recovery(patient, self._programs, self._output.say)
        look = partial(operator.submissions, self._contest.slug)
        watch(entries, look=look, each=partial(self._each, recovery))
        return recovery

    def _known_solutions(self) -> list[Solution]:
        """Return what this machine has the languages for; what it lacks is said."""
        known = find_installations(languages()).languages
        if PATIENT.language not in known:
            raise Died("The demo needs a Python that runners can use, such as /usr/bin/python3, and finds none.")
        missing = [spoken for language, spoken in LANGUAGES.items() if language not in known]
        if missing:
            self._output.say(f"Not on this machine, so left out: {', '.join(missing)}.", style="yellow")
        return in_languages(known)

    def _each(self, recovery: Recovery) -> None:
        self._programs.must_live()
        recovery.look()

    def _show_verdicts(self, entries: list[Entry]) -> bool:
        """Return True if they are as expected."""
        counts = Counter(entry.verdict or entry.state for entry in entries)
        verdicts = ", ".join(f"{count} {verdict.removesuffix(' exceeded')}" for verdict, count in counts.items())
        self._output.say(f"\nVerdicts: {verdicts}.")
        wrong = [entry for entry in entries if not entry.right]
        for entry in wrong:
            found = entry.verdict or entry.attempt.get("reason", entry.state)
            self._output.say(f"{entry.solution.file} must get {entry.solution.verdict}, and got: {found}", style="red")
        return not wrong

    def _show_recovery(self, recovery: Recovery) -> bool:
        """Return False if the job was lost, or a report with the killed runner's lease counts."""
        if not recovery.happened:
            self._output.say(recovery.told, style="" if recovery.missed else "bold red")
            return recovery.missed
        job = recovery.entry.attempt["jobId"]
        lost = report_late(self._programs, runner=recovery.killed, job=job)
        self._output.say(f"3. Reaper: {lost.reaping}\n{recovery.told}")
        self._output.say(f"4. Stale report: {lost.late_report}", style="" if lost.is_refused else "bold red")
        self._output.say(f"   The job's history:  {lost.job_page}")
        return lost.is_refused

    def _show_newcomer(self, operator: Caller) -> None:
        row = self._programs.add_newcomer(operator)
        if row["state"] != RunnerState.PENDING:
            self._output.say(f"5. Approval: You approved {NEWCOMER} in an earlier demo, so it judges too.")
            return
        # In groups of four, as the page shows it.
        fingerprint = " ".join(textwrap.wrap(row["fingerprint"], 4))
        self._output.say(
            f"5. Approval: A third runner, {NEWCOMER}, gets no job until you approve its key.\n"
            f"   Its fingerprint:  {fingerprint}\n"
            f"   Compare it, and choose Approve:  {self._programs.base}/admin/runners/runner/"
        )

    def _say_logins(self) -> None:
        base, slug = self._programs.base, self._contest.slug
        self._output.say(
            f"\nAdmin       {base}/admin/contest/{slug}/   {' / '.join(seed.OPERATOR)}\n"
            f"A team      {base}/contests/{slug}         {lakes.account_of(2)} / {lakes.PASSWORD}\n"
            f"Scoreboard  {base}/contests/{slug}/scoreboard",
            style="bold",
        )

    def _say_the_rest(self, *, with_runners: bool) -> None:
        base = self._programs.base
        if with_runners:
            # The story may have pushed them off the screen.
            self._say_logins()
        else:
            command = f"{sys.executable} -m runners.agent run --server {base} --state DIR"
            self._output.say(f"A runner    {command}, then approve it under Runners")
        student = " / ".join(seed.STUDENTS[0])
        self._output.say(f"API         {base}/api/v1/docs/             {student}, in the contest {seed.ACTIVITY}")
        self._output.say(f"Logs        {self._programs.folder}")
