"""A stand-in for a runner. It speaks the real protocol, runs nothing, and draws which tests pass."""

import io
import re
import zipfile
from dataclasses import dataclass, replace
from random import Random

from judging.models import Submission
from tests import factories
from tests.support.jobs.protocol import Api
from tests.system.jury.packages import Package, Shape


@dataclass(frozen=True)
class Report:
    verdict: str
    score: float
    max_score: float | None
    group_scores: tuple[float, ...]


def draw_report(package: Package, random: Random) -> Report:
    """Return what a runner may report: mostly a score for each subtask, at times one for each folder, as release 0.3.0 did."""
    if random.random() < 0.06:
        return Report("Compilation error", 0, package.highest_score, ())
    chance = random.choice([0.3, 0.5, 0.5, 1])
    # Many programs aim at one subtask, so that only the sum of several has all points.
    aim = random.randrange(len(package.subtasks)) if len(package.subtasks) > 1 and random.random() < 0.5 else None
    by_subtask, by_folder = [], [1] if package.shape is Shape.IGNORED_SAMPLE else []
    for position, subtask in enumerate(package.subtasks):
        points = subtask.points or random.randint(1, 400) / 4
        passes = chance if aim is None else float(position == aim)
        folders = [points if random.random() < passes else 0 for _ in range(package.folders_in(position))]
        by_subtask.append(sum(folders) / len(folders) if package.shape is Shape.AVERAGE else min(folders))
        by_folder += folders
    score = round(sum(by_subtask), 9)
    verdict = "Accepted" if all(by_folder) else "Partial" if score else "Wrong answer"
    is_old_release = random.random() < 0.3
    return Report(verdict, score, package.highest_score, tuple(by_folder if is_old_release else by_subtask))


class Runner:
    def __init__(self) -> None:
        self.box = factories.box(problem_types=("icpc@1",))
        self.editions: dict[str, int] = {}

    def claim(self, **asked) -> dict | None:
        """Return the next job, if there is one."""
        answer = Api(self.box).post("runner/jobs/claim", asked)
        if answer.status_code == 401:  # half a day has passed
            self.box = replace(self.box, token=factories.new_token(self.box))
            answer = Api(self.box).post("runner/jobs/claim", asked)
        assert answer.status_code in {200, 204}, answer.content
        return answer.json() if answer.status_code == 200 else None

    def edition_of(self, job: dict) -> int:
        """Return which edition of its problem a job's package is."""
        file = job["packageFileId"]
        if file not in self.editions:
            with zipfile.ZipFile(io.BytesIO(Api(self.box).get(f"runner/files/{file}").body)) as package:
                [statement] = [name for name in package.namelist() if name.endswith(".md")]
                self.editions[file] = int(re.findall(rb"\d+", package.read(statement))[0])
        return self.editions[file]

    def time_limit_of(self, job: dict) -> int | None:
        return (job.get("config") or {}).get("limits", {}).get("timeMs")

    def release(self, job: dict) -> None:
        assert Api(self.box).about(job, "release").status_code == 204

    def accept_model_solution(self, job: dict) -> None:
        """The site tries the model solution of each new package. No team has sent it."""
        assert Submission.objects.get(id=job["submissionId"]).author is None
        assert Api(self.box).about(job, "report", verdict="Accepted").status_code == 200

    def report(self, job: dict, report: Report) -> None:
        fields = {"verdict": report.verdict, "score": report.score, "props": {"groupScores": report.group_scores}}
        if report.max_score is not None:
            fields["maxScore"] = report.max_score
        answer = Api(self.box).about(job, "report", **fields)
        assert answer.status_code == 200, answer.content
