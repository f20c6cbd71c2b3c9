"""Tell a package's author where folders that are graded as in the legacy format may give other results than expected. Pure."""

from collections.abc import Sequence

from runners.agent.packages.icpc.data import SAMPLE, SECRET
from runners.agent.packages.icpc.grading import Grading
from runners.agent.packages.icpc.scoring import Folder
from runners.agent.rules.findings import warning
from runners.agent.rules.judgement import Subtask


def notes_on_grading(root: Folder, subtasks: Sequence[Subtask]) -> list[str]:
    """Return the notes on a package's folders."""
    notes = [note for folder in root.folders if (note := _note_on_order(folder))]
    has_samples = root.items[0].name == SAMPLE and len(root.items) > 1
    if has_samples and root.grading.ignores_sample and root.grading.breaks:
        notes.append("data: ignore_sample needs on_reject: continue. Now a failed sample ends the judging, and problemtools refuses that")
    with_points = [subtask for subtask in subtasks if subtask.points and subtask.name.startswith(f"{SECRET}/")]
    deciding = [folder for folder in root.folders if not folder.name.startswith(SAMPLE)]
    if len(with_points) > 1 and not any(folder.grading.forgives for folder in deciding):
        text = (
            "data/secret: a submission that fails one subtask gets no points at all. "
            "To give it those of the others, set on_reject: continue and the grader flag accept_if_any_accepted"
        )
        # Only an author who has set up some grading can have meant another one.
        has_only_defaults = all(folder.grading == Grading() for folder in deciding)
        notes.append(text if has_only_defaults else warning("all or nothing", text))
    return notes


def _note_on_order(folder: Folder) -> str:
    """The format sorts tests by their names, and problemtools by their files: `a-1.ans` comes before `a.ans`."""
    names = [item.name for item in folder.items]
    by_files = sorted(folder.items, key=lambda item: item.name if isinstance(item, Folder) else f"{item.name}.ans")
    for ours, theirs in zip(names, by_files, strict=True):
        if ours != theirs.name:
            difference = "problemtools has another order, which can change a result"
            return f"data/{ours}: is judged before {theirs.name}, as the format says. {difference}"
    return ""
