"""The mistakes of the first revision of the conversion, which release 0.3.0 has.

An importer names one in `Source.mended` where it treats a problem otherwise than that revision did, and verdicts or points can differ.
That is how the site tells which stored problems must be converted again.
"""

from enum import Enum


class Mistake(Enum):
    """The value is a sentence for the jury. The name is stored, so it must stay."""

    SPLIT_SUBTASK = "Each test counts as a subtask, so several wrong programs can earn full points together."
    JOINED_ANSWERS = "Answers in different submissions do not add up."
    ANSWER_NAMES = "Answers with CMS's file names, output_NAME.txt, are not found."
    JAVA_MAIN = "A team's main method in Java starts in place of the grader."
    STUB_OUTPUT = "A program that prints to its standard output disturbs the dialogue with the manager."
    MANAGER_END = "A program does not notice that the manager or interactor has closed its output."
    LOST_CHECKER = "The checker does not judge what the manager prints."
    PRETEST_POINTS = "Pretests earn points, and a program that fails one is judged further."
    TEST_POINTS = "Tests have other points or dependencies than on DMOJ."
    PARTIAL_PASS = "A checker's partial points decide whether later tests count, and not its verdict."
    BUFFERED_INTERACTOR = "The interactor's output does not reach the program, which then exceeds the time limit."

    @property
    def needs_subtask_ranking(self) -> bool:
        """True if it changes no verdict and no score, but only how the subtasks of several submissions combine."""
        return self in {Mistake.SPLIT_SUBTASK, Mistake.JOINED_ANSWERS}
