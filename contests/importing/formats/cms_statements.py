"""Rewrite statements that need the style of task-maker or cmsbooklet as plain LaTeX."""

import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from contests.importing.formats.polygon_statements import TOKEN, without_comments
from contests.importing.formats.problem import Files, Group
from contests.importing.formats.source import Source, Unconvertible
from contests.importing.formats.statements import named_statements

HEADINGS = {
    "Specification": ("Specification", "Specifiche"),
    "Implementation": ("Implementation", "Implementazione"),
    "SampleGrader": ("Sample grader", "Grader di prova"),
    "Constraints": ("Constraints", "Assunzioni"),
    "Scoring": ("Scoring", "Assegnazione del punteggio"),
    "Example": ("Example", "Esempio"),
    "Examples": ("Examples", "Esempi"),
    "Explanation": ("Explanation", "Spiegazione"),
    "Explanations": ("Explanations", "Spiegazioni"),
    "Illustration": ("Illustration", "Illustrazione"),
    "Note": ("Note", "Nota"),
    "Notes": ("Notes", "Note"),
}
"""In English and Italian."""

ARGUMENT = r"\s{0,20}\{((?:[^{}]|\{[^{}]{0,500}\}){0,2000})\}"
NEW_HEADING = re.compile(rf"\\createsection\{{\\([A-Za-z]+)\}}{ARGUMENT}")
OWN_COMMAND = re.compile(r"\\(?:(?:re)?newcommand\*?\{?|def)\\([A-Za-z]+)")
EXAMPLE = re.compile(rf"\\exmp(file)?(?:\[\w*\])?{ARGUMENT}{ARGUMENT}")
ESCAPED = re.compile(r"\\([#$%&_{}])")
RATED_SUBTASK = re.compile(rf"\\OISubtask{ARGUMENT}{ARGUMENT}")
"""Its points and its difficulty. The text follows in a group of its own."""

BOX = re.compile(r"\\(begin|end)\{(?:warning|danger)\}")
"""Older statements define these frames themselves, with packages that a page cannot use."""

SOLUTION = re.compile(r"\\begin\s*\{solution\}.*?(?:\\end\s*\{solution\}|\Z)", re.DOTALL)
"""The style prints it only in the jury's booklet."""

MAX_EXAMPLE_BYTES = 4000
MAX_EXAMPLES = 25


def read_statements(source: Source, language: str | None, groups: list[Group]) -> Files:
    """`language` is that of a file whose name says none."""
    for folder, usual_language in (("statement", language), ("testo", language or "it")):
        files = named_statements(source.files(folder), source, usual_language)
        for name, text in files.items():
            if name.endswith(".tex") and isinstance(text, str):
                is_italian = name.startswith("problem.it")
                plain = _without_solution(text, source)
                plain = BOX.sub(r"\\\1{quote}", plain)
                plain = _with_headings(plain, groups, is_italian=is_italian)
                files[name] = _with_examples(plain, Path(folder), source)
        if files:
            return files
    return {}


def _without_solution(text: str, source: Source) -> str:
    text, count = SOLUTION.subn("", without_comments(text))
    if count:
        source.notes.append("The solution in the statement's LaTeX is not shown to teams.")
    return text


def _with_headings(text: str, groups: list[Group], *, is_italian: bool) -> str:
    own = set(OWN_COMMAND.findall(text))
    headings = {name: words[is_italian] for name, words in HEADINGS.items() if name not in own}
    headings |= dict(NEW_HEADING.findall(text))
    labels = _subtask_labels(groups, "punti" if is_italian else "points")

    def replaced(token: re.Match[str]) -> str:
        command, brace = token["command"], token["brace"] or ""
        if command in headings:
            return f"\\section*{{{headings[command]}}}{brace}"
        if command == "subtask" and command not in own:
            return next(labels, "\\subtask") + brace
        return token[0]

    text = NEW_HEADING.sub("", text)
    if "OISubtask" not in own:
        text = RATED_SUBTASK.sub(r"\\par\\subtask ", text)
    return TOKEN.sub(replaced, text)


def _subtask_labels(groups: list[Group], unit: str) -> Iterator[str]:
    """The style counts the subtasks, and takes their points from the list of tests."""
    for group in groups:
        if group.name:
            yield f"\\textbf{{Subtask {group.name} [{group.total:g} {unit}]}}: "


def _with_examples(text: str, folder: Path, source: Source) -> str:
    """An example that cannot be shown stays, so that the statement counts as incomplete."""

    def replaced(found: re.Match[str]) -> str:
        names_files, *arguments = found.groups()
        if names_files:
            parts = [_example_file(folder / name.strip(), source) for name in arguments]
        else:
            parts = [ESCAPED.sub(r"\1", part.replace("%\n", "")) for part in arguments]
        blocks = []
        for label, part in zip(("Input", "Output"), parts, strict=True):
            if part is None:
                return found[0]
            lines = part.strip("\n")
            blocks.append(f"\\par\\textbf{{{label}}}\n")
            blocks.append(f"\\begin{{verbatim}}\n{lines}\n\\end{{verbatim}}\n")
        return "".join(blocks)

    return EXAMPLE.sub(replaced, text, count=MAX_EXAMPLES)


def _example_file(name: Path, source: Source) -> str | None:
    with suppress(Unconvertible):
        path = source.find(name)
        if path and path.stat().st_size <= MAX_EXAMPLE_BYTES:
            return source.text(path)
    return None
