"""Take the file that a program writes in place of what it prints. A package asks for that with the feature `OUTPUT_FILE`.

The package's included code makes the file's name a link into `FOLDER`, if that folder is there.
"""

from dataclasses import replace

from runners.agent.programs.compilation import ProgramCommand
from runners.agent.sandbox import Outcome

FOLDER = "assize-written-output"


def with_output_folder(command: ProgramCommand) -> ProgramCommand:
    return replace(command, folders=(*command.folders, FOLDER), keep=FOLDER, keep_bytes=command.limits.output_bytes)


def with_file_as_output(outcome: Outcome) -> Outcome:
    """Return an outcome that replaces this one. It is the same if the program has written no file."""
    others = dict(outcome.kept)
    written = others.pop(f"{FOLDER}/output", None)
    if written is None:
        return outcome
    outcome.stdout.close()
    return replace(outcome, stdout=written, kept=others)
