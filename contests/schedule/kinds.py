"""The defaults of a new contest. Each of them can be changed afterwards."""

from dataclasses import dataclass

from contests.accounts.codes import new_code
from contests.models import Activity, ContestOptions, Feedback
from contests.models.options import ContestKind
from contests.standings import Scoring


@dataclass(frozen=True, slots=True)
class Kind:
    """One answer to what a new contest is."""

    name: ContestKind
    label: str
    scoring: Scoring
    feedback: Feedback
    scoreboard_hidden: bool = False
    practice_after_end: bool = False
    has_joining_code: bool = False
    has_medals: bool = True
    runs: bool = False
    languages: tuple[str, ...] = ()
    """Empty: all."""

    def create_options(self, contest: Activity) -> None:
        """Give a new contest this kind's options."""
        code = new_code() if self.has_joining_code else ""
        medals = {} if self.has_medals else {"gold_medals": 0, "silver_medals": 0, "bronze_medals": 0}
        ContestOptions.objects.create(
            activity=contest,
            kind=self.name,
            runs=self.runs,
            languages=list(self.languages),
            feedback=self.feedback,
            practice_after_end=self.practice_after_end,
            joining_code=code,
            **medals,
        )


KINDS = {
    "icpc": Kind(ContestKind.ICPC, "ICPC contest: problems solved, verdicts only", Scoring.ICPC, Feedback.VERDICT),
    "olympiad": Kind(ContestKind.OLYMPIAD, "Olympiad: points and feedback by subtask", Scoring.SUBTASKS, Feedback.SUBTASKS, runs=True),
    "class": Kind(
        ContestKind.CLASS,
        "Class: joining code, full feedback, practice, private points",
        Scoring.BEST,
        Feedback.FAILED_TEST,
        scoreboard_hidden=True,
        practice_after_end=True,
        has_joining_code=True,
        has_medals=False,
        runs=True,
        languages=("python3", "cpp", "c", "java", "javascript"),
    ),
}
