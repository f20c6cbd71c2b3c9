"""A package's own grader, which the legacy format allows: it reads the results of a folder and says one for all."""

import contextlib
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

from runners.agent.errors import InfrastructureFailure
from runners.agent.packages.expected import CLASSES
from runners.agent.packages.icpc.grading import Grade
from runners.agent.programs.compilation import Program
from runners.agent.programs.executor import Executor
from runners.agent.rules.verdicts import Verdict
from runners.agent.sandbox import Ended
from runners.agent.sandbox.memfd import Blob, holding
from runners.agent.text import first_line

SAID = re.compile(r"(AC|WA|TLE|RTE|MLE|OLE)\s+(-?[0-9]+(?:\.[0-9]*)?|-?\.[0-9]+)\s*", re.ASCII)
VERDICTS = {
    "AC": Verdict.ACCEPTED,
    "WA": Verdict.WRONG_ANSWER,
    "TLE": Verdict.TIME_LIMIT,
    "RTE": Verdict.RUNTIME_ERROR,
    "MLE": Verdict.MEMORY_LIMIT,
    "OLE": Verdict.OUTPUT_LIMIT,
}


@dataclass(frozen=True, slots=True)
class OwnGrader:
    """The built grader."""

    executor: Executor
    program: Program

    def __call__(self, flags: tuple[str, ...], grades: Sequence[Grade]) -> Grade:
        """Return what it says. Raises InfrastructureFailure for anything that is not a result."""
        results = "".join(f"{CLASSES[grade.verdict]} {grade.score}\n" for grade in grades)
        given = Blob.of(results.encode())
        with holding(given):
            command = replace(self.executor.jury_command(self.program, {}, *flags), stdin=given)
            outcome = self.executor.ask(command).outcome
        with contextlib.closing(outcome):
            text = outcome.stdout.read(200).decode(errors="replace")
            said = SAID.fullmatch(text.strip())
            if outcome.ended is not Ended.EXITED or outcome.status or not said:
                because = first_line(outcome.stderr) or first_line(text.encode())
                raise InfrastructureFailure(f"the grader gave no result: {outcome.ended} with {outcome.status}", quote=f"; {because}")
        return Grade(VERDICTS[said[1]], float(said[2]))
