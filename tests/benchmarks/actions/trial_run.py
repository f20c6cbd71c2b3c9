"""A running trial run with its runners, and an operator's ways to reach it."""

import io
import json
import zipfile
from collections.abc import Sequence
from datetime import timedelta
from itertools import count, cycle, islice
from typing import Any

from django.contrib.auth.models import User
from django.test import Client
from django.urls import reverse

from config.shared.database import database_now
from contests.models import Activity, Assignment, Grain, Organization, Participant
from judging import files, queue
from judging.models import present_versions
from judging.rules.job import JobRow
from runners.agent import PRODUCT, VERSION
from runners.agent.packages.features import FEATURES
from runners.models import Runner
from tests.benchmarks import load
from tests.support.pages.open_forms import OpenForm

HOUR = timedelta(hours=1)
TEAMS_OF_A_RUNNER = 6
MOST_QUESTIONS = 2
PASSWORD = "the operator's own"
MACHINE = {
    "languages": ["python3"],
    "features": sorted(FEATURES),
    "versions": {"python3": "python3 3.11.2"},
    "compilers": [{"language": "python3", "compiler": "python3 3.15.1"}],
}


class TrialRun:
    """It begins without teams and problems, because importing them is measured too."""

    def __init__(
        self,
        name: str,
        client: Client,
        *,
        teams: int,
        grain: Grain = Grain.SUBMISSION,
    ) -> None:
        self.name, self.client, self.size = name, client, teams
        self.organization = Organization.objects.create(slug=name, name=name)
        self.contest = self.new_contest(name, opens_in=-HOUR, grain=grain)
        self._numbers, self._sent = count(), count()

        operator = User.objects.get(id=client.session["_auth_user_id"])
        operator.set_password(PASSWORD)
        operator.save()
        client.force_login(operator)

        # Only this trial run's runners may have its pool.
        Runner.objects.update(tags=["earlier"])
        self.runners = [one.id for one in load.machines(2 + teams // TEAMS_OF_A_RUNNER)]
        Runner.objects.filter(id__in=self.runners).update(
            problem_types=["icpc@1"],
            product=PRODUCT,
            version=VERSION,
            last_seen_at=database_now(),
        )
        for runner in self.runners:
            queue.describe_machine(runner, machine=json.dumps(MACHINE))

    def new_contest(self, slug: str, *, opens_in: timedelta, **more: object) -> Activity:
        opens_at = database_now() + opens_in
        return Activity.objects.create(
            organization=self.organization,
            slug=slug,
            title=slug,
            scoring="best",
            opens_at=opens_at,
            closes_at=opens_at + 5 * HOUR,
            **more,
        )

    @property
    def teams(self) -> list[Participant]:
        return list(self.contest.participants.order_by("id"))

    @property
    def problems(self) -> list[Assignment]:
        found = Assignment.objects.filter(round__activity=self.contest)
        return list(found.select_related("round__activity", "lane").order_by("position"))

    def packages(self, problems: int) -> bytes:
        """Return a ZIP of new problems, each with a solution."""
        content = io.BytesIO()
        with zipfile.ZipFile(content, "w") as archive:
            for number in islice(self._numbers, problems):
                members = {
                    "problem.yaml": f"name: Echo {number}\nlimits: {{time_limit: 2}}\n",
                    "data/secret/1.in": f"{self.name} {number}\n",
                    "data/secret/1.ans": f"{self.name} {number}\n",
                    "submissions/accepted/echo.py": "print(input())\n",
                }
                for name, text in members.items():
                    archive.writestr(f"echo{number}/{name}", text)
        return content.getvalue()

    def send(self, submissions: int, problems: Sequence[Assignment], *, late: bool = False) -> None:
        """Let the teams submit in turn, past the contest's checks. Each source is new."""
        teams, versions = self.teams, present_versions(problems)
        for number in islice(self._sent, submissions):
            turn, place = divmod(number, len(teams))
            team, problem = teams[place], problems[(turn + place) % len(problems)]
            program = f"print({number})  # {self.name}".encode()
            stored = files.store(
                [program],
                name="a.py",
                uploaded_by=team.id,
                most_bytes=len(program),
            )
            is_in_order = self.contest.grain == Grain.CONTESTANT
            new = queue.NewSubmission(
                lane=problem.lane_id,
                version=versions[problem.id].id,
                files=(queue.SourceFile("source", stored.name, stored.id, stored.sha256),),
                organization=self.organization.id,
                author=team.id,
                props='{"language":"python3"}',
                thread_key=f"contestant:{team.id}:assignment:{problem.id}" if is_in_order else None,
                key=str(stored.id),
                late=late,
            )
            queue.submit(new, actor=f"user:{team.user_id}")

    def claim(self) -> JobRow | None:
        claimed = queue.claim(self.runners[0])
        return claimed.row if isinstance(claimed, queue.ClaimedJob) else None

    def judge_all(self, *verdicts: str) -> int:
        """Give these verdicts in turn to all jobs that can be claimed, and return their number."""
        for judged, verdict in enumerate(cycle(verdicts)):
            job = self.claim()
            if job is None:
                return judged
            report = queue.Report(verdict=verdict, compiler=MACHINE["versions"]["python3"])
            queue.report(job.id, report, token=job.token, runner=job.runner)
        raise ValueError("no verdict was given")

    def dialog(self, route: str, *rows: Any, **typed: object) -> None:
        """Open one of the admin's dialogs, send it, and say yes to its questions."""
        self.form(reverse(f"admin:{route}", args=[row.pk for row in rows]), **typed)

    def form(self, address: str, **typed: object) -> None:
        form = OpenForm(self.client, address)
        for _ in range(1 + MOST_QUESTIONS):
            if form.send(anyway="on", **typed):
                return
        raise RuntimeError(f"{address} was not saved: {form.errors} {form.effects}")

    def download(self, address: str, headers: dict[str, str] | None = None) -> None:
        answer = self.client.get(address, headers=headers)
        if answer.status_code != 200 or not b"".join(answer):
            raise RuntimeError(f"{address} was answered with the status {answer.status_code}")
