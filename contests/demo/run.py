"""Run the demo from its start to its end."""

import sys
import textwrap
import time

from django.core.management import call_command
from django.db import connections

from config.standalone.processes import Died
from config.standalone.signals import interrupt_at_signals
from contests.demo import lakes, seed
from contests.demo.api_client import Caller
from contests.demo.lost_lease import report_late
from contests.demo.programs import NAMES, NEWCOMER, Programs
from contests.demo.progress_table import Output
from contests.demo.scenario import Entry, Recovery, name_of, send_all, watch
from contests.demo.solutions import LANGUAGES, PATIENT, Solution, in_languages
from contests.models import Activity
from runners.agent.judging.language_table import languages
from runners.agent.judging.languages import find_toolchains
from runners.models import RunnerState

BANNER = """\
======================================================================
  ASSIZE DEMO: its passwords are published.
  For trying out on this machine, never for a contest.
======================================================================"""
AS_EXPECTED, NOT_AS_EXPECTED, LEFT_EARLY = 0, 1, 130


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
            if stay:
                self._say_addresses(with_runners=with_runners)
                self._stay()
            else:
                self._output.say(
                    f"\nStopping. The logs are in {self._programs.folder}. Without --exit the site keeps running, and its links work."
                )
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
        self._output.say("Preparing the database and the contest.")
        with self._programs.compiling_server():
            call_command("migrate", verbosity=0, interactive=False)
        seed.seed()
        self._contest = lakes.seed()
        left = seed.clear_left_over() if with_runners else 0
        if left:
            self._output.say(f"Cancelled {left} programs that an earlier demo left waiting.")
        connections.close_all()
        self._output.say("Starting the server.")
        self._programs.serve(short_leases=with_runners)
        self._output.say(f"\nA scoreboard that moves:  {self._programs.base}/contests/{self._contest.slug}/scoreboard\n", style="bold")

    def _stay(self) -> None:
        self._output.say("Serving until Ctrl-C.", style="bold")
        while True:
            self._programs.must_live()
            time.sleep(1)

    def _perform(self, *, stay: bool) -> int:
        """Send programs in, kill a runner, and return the exit code."""
        with self._caller(*seed.OPERATOR) as operator, self._caller(*seed.STUDENTS[0]) as student:
            self._output.say("Starting two runners, and approving their keys as the operator.")
            self._output.say("A runner holds each job under a lease: a deadline that it must renew, here every 10 seconds.")
            self._programs.judge(operator)
            if stay:
                self._teams = lakes.Teams(self._contest, caller=self._caller)
                self._teams.begin()
            student.enrol(seed.ACTIVITY)
            entries = send_all(student, seed.ACTIVITY, self._known_solutions())
            self._output.say(f"Sent in {len(entries)} programs as {seed.STUDENTS[0][0]}.")
            recovery = self._watch(operator, entries, next(entry for entry in entries if entry.solution is PATIENT))
            if recovery.missed:
                self._output.say(f"{name_of(PATIENT)} was judged before its runner could be killed. Sending it again.")
                entries += send_all(student, seed.ACTIVITY, [PATIENT])
                recovery = self._watch(operator, entries, entries[-1])
            good = self._show_verdicts(entries, recovery)
            if recovery.happened:
                good &= self._show_lost_lease(recovery)
            # Last, because a runner that starts takes processor time from those that judge.
            self._show_newcomer(operator)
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
        with self._output.watching():
            watch(entries, look=lambda: operator.submissions(seed.ACTIVITY), each=lambda: self._each(entries, recovery))
        return recovery

    def _known_solutions(self) -> list[Solution]:
        """Return what this machine has the languages for; what it lacks is said."""
        known = find_toolchains(languages()).languages
        if PATIENT.language not in known:
            raise Died("The demo needs a Python that runners can use, such as /usr/bin/python3, and finds none.")
        missing = [spoken for language, spoken in LANGUAGES.items() if language not in known]
        if missing:
            self._output.say(f"Not on this machine, so left out: {', '.join(missing)}.", style="yellow")
        return in_languages(known)

    def _each(self, entries: list[Entry], recovery: Recovery) -> None:
        self._programs.must_live()
        recovery.look()
        self._output.show(entries)

    def _show_verdicts(self, entries: list[Entry], recovery: Recovery) -> bool:
        """Return True if they and the recovery are as expected."""
        self._output.say("")
        self._output.verdicts(entries)
        recovered = recovery.happened or recovery.missed
        self._output.say(recovery.told, style="" if recovered else "bold red")
        wrong = [entry for entry in entries if not entry.right]
        for entry in wrong:
            self._output.say(f"{entry.solution.file}: {entry.attempt.get('reason', 'no reason given')}", style="red")
        return recovered and not wrong

    def _show_lost_lease(self, recovery: Recovery) -> bool:
        """Return True if a report with the killed runner's lease is refused."""
        job = recovery.entry.attempt["jobId"]
        lost = report_late(self._programs, runner=recovery.killed, job=job)
        self._output.say(lost.told, style="" if lost.is_refused else "bold red")
        return lost.is_refused

    def _show_newcomer(self, operator: Caller) -> None:
        row = self._programs.add_newcomer(operator)
        if row["state"] != RunnerState.PENDING:
            self._output.say(f"Approval: You approved {NEWCOMER} in an earlier demo, so it judges too.")
            return
        # In groups of four, as the page shows it.
        fingerprint = " ".join(textwrap.wrap(row["fingerprint"], 4))
        self._output.say(
            f"Approval: A third runner, {NEWCOMER}, gets no job until you approve its key.\n"
            f"Its fingerprint:  {fingerprint}\n"
            f"Compare it, and choose Approve:  {self._programs.base}/admin/runners/runner/"
        )

    def _say_addresses(self, *, with_runners: bool) -> None:
        own = f"{sys.executable} -m runners.agent run --server {self._programs.base} --state DIR, then approve it under Runners"
        runners = ", ".join([*NAMES, NEWCOMER]) if with_runners else f"none; one of ours: {own}"
        students = ", ".join(name for name, _ in seed.STUDENTS)
        self._output.say(
            f"\nScoreboard    {self._programs.base}/contests/{self._contest.slug}/scoreboard\n"
            f"A team        {self._programs.base}/contests/{self._contest.slug}   {lakes.account_of(2)} / {lakes.PASSWORD}\n"
            f"The jury      {self._programs.base}/admin/contest/{self._contest.slug}/   {' / '.join(seed.OPERATOR)}\n"
            f"Participants  {students} / {seed.STUDENTS[0][1]}, in the activity {seed.ACTIVITY}\n"
            f"Runners       {self._programs.base}/admin/runners/runner/   {runners}\n"
            f"The reaper    {self._programs.base}/admin/reaper/\n"
            f"API           {self._programs.base}/api/v1/docs/\n"
            f"Logs          {self._programs.folder}"
        )
