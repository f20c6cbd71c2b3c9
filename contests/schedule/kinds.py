"""The defaults of a new contest. Each of them can be changed afterwards."""

from dataclasses import dataclass

from contests.accounts.codes import new_code
from contests.models import Activity, ContestOptions, Feedback
from contests.models.options import SWITCHED_ON, ContestKind
from contests.standings import Scoring


@dataclass(frozen=True, slots=True)
class Kind:
    """One answer to what a new contest is."""

    name: ContestKind
    label: str
    scoring: Scoring
    feedback: Feedback
    scoreboard_hidden: bool = False
    has_joining_code: bool = False
    has_medals: bool = True
    languages: tuple[str, ...] = ()
    """Empty: all."""

    def create_options(self, contest: Activity) -> None:
        """Give a new contest this kind's options."""
        code = new_code() if self.has_joining_code else ""
        medals = {} if self.has_medals else {"gold_medals": 0, "silver_medals": 0, "bronze_medals": 0}
        ContestOptions.objects.create(
            activity=contest,
            kind=self.name,
            languages=list(self.languages),
            feedback=self.feedback,
            joining_code=code,
            fits_medals=self.has_medals,
            shows_honors=False,
            **dict.fromkeys(SWITCHED_ON.get(self.name, ()), True),
            **medals,
        )


KINDS = {
    "icpc": Kind(ContestKind.ICPC, "ICPC contest: problems solved, verdicts only", Scoring.ICPC, Feedback.VERDICT),
    "olympiad": Kind(ContestKind.OLYMPIAD, "Olympiad: points and feedback by subtask", Scoring.SUBTASKS, Feedback.SUBTASKS),
    "class": Kind(
        ContestKind.CLASS,
        "Class: joining code, full feedback, practice, private points",
        Scoring.BEST,
        Feedback.FAILED_TEST,
        scoreboard_hidden=True,
        has_joining_code=True,
        has_medals=False,
        languages=("python3", "cpp", "c", "java", "javascript"),
    ),
}
