"""Give a problem what only its folder has: solutions to try, a statement, a title and limits."""

import re
from dataclasses import replace
from pathlib import Path

from contests.importing.formats import plain
from contests.importing.formats.account import JURY_WORD, has_judging_code, is_for_preparing, is_like_jury_program
from contests.importing.formats.documents import MAX_CONTEST_PAGES, statements_text
from contests.importing.formats.evidence import draws_lots, makes_tests, may_solve, reads_nothing, speaks_of_subtasks, writes_inputs
from contests.importing.formats.includes import with_headers
from contests.importing.formats.problem import Problem, Solution
from contests.importing.formats.programs import COMPILERS, HEADERS, family_of
from contests.importing.formats.recipes import is_python_2
from contests.importing.formats.source import Source
from contests.importing.formats.stated_limits import StatedLimits
from contests.importing.formats.statements import STATEMENT_WORD

SOLUTION_WORD = re.compile(
    r"sol|(?<![a-z])(?:main|std|model|ac|wa|tle|mle|accepted|correct|wrong|brute|bf|naive|slow|answers?|submissions?|code)(?![a-z])",
    re.IGNORECASE,
)
JUDGES = re.compile(r"judges?", re.IGNORECASE)
STARTING_CODE = re.compile(r"template|skeleton|starter", re.IGNORECASE)
"""It can be a driver that the teams' code needs, so it is tried only if its text stands alone."""

MAX_GUESSED_SOLUTIONS = 20
HEADING = re.compile(r"\s*# +([^\n#]{1,100}?)[ #]*(?:\n|\Z)")
STATEMENT_FOLDERS = ("statement", "statements", "testo")
TEXTS = frozenset({".md", ".markdown", ".tex", ".html", ".typ", ".rst", ".txt", ".pdf"})
MAX_DOCUMENTS = 200
SUBTASK_FOLDER = re.compile(r"sub(?:task)?[-_ ]?[0-9]+", re.IGNORECASE)
FOLDERS_WITHOUT_POINTS = "These folders look like subtasks, but nothing gives them points"
UNREAD_STATEMENT = "Save its statement as a PDF. Neither its text nor its limits can be read from"
GRADER_NAMES = frozenset({"grader", "stub"})


def complete(problem: Problem, source: Source) -> None:
    """Call this after the importer, and before the package is written."""
    _add_solutions(problem, source)
    if not problem.statements:
        problem.statements = plain.guessed_statements(_documents(problem, source), source)
    if not problem.statements:
        _warn_of_unread_statement(source)
    if not problem.statements and problem.usual_statement:
        problem.statements = {"problem.en.md": problem.usual_statement}
        source.notes.append("No statement was found, so it got a short one that you can edit.")
    _take_title(problem, source)
    _take_limits(problem, source)
    _warn_of_lost_subtasks(problem, source)
    offered = [name for name, path in problem.attachments.items() if path.stem in GRADER_NAMES and family_of(path)]
    if offered and not problem.included:
        text = "Teams can download {files}, but no grader is compiled with their programs."
        source.warn("unused grader", text, offered, basis="name")


def _warn_of_unread_statement(source: Source) -> None:
    files = source.files_by_ending(lambda path: path.suffix.lower() in plain.OFFICE_ENDINGS)
    names = [name for name in map(source.name, files) if plain.is_office_statement(Path(name))]
    if names:
        source.warn("unread statement", UNREAD_STATEMENT, names, basis="name")


def _take_limits(problem: Problem, source: Source) -> None:
    """Take the limits that the settings lack from elsewhere in the folder."""
    if problem.output_only or None not in (problem.seconds, problem.memory_mib):
        return
    titles = [problem.name] if isinstance(problem.name, str) else problem.name.values()
    text = statements_text(problem, max_pages=MAX_CONTEST_PAGES)
    stated = StatedLimits(source.root, text, titles)
    if problem.seconds is None:
        problem.seconds = stated.seconds() or problem.usual_seconds
    if problem.memory_mib is None:
        problem.memory_mib = stated.megabytes()
    source.notes += stated.notes


def _warn_of_lost_subtasks(problem: Problem, source: Source) -> None:
    """Some juries type their subtasks into their judge's pages, so only the documents have them."""
    is_worth_nothing = problem.is_scored and not problem.total
    if problem.states_subtasks or is_worth_nothing or sum(group.total > 0 for group in problem.groups) > 1:
        return
    tests = {path for test in (*problem.tests, *problem.samples) for path in (test.input, test.answer)}
    texts = source.files_by_ending(lambda path: path.suffix.lower() in TEXTS)
    documents = [path for path in texts if path not in tests]
    telling = [source.name(path) for path in documents[:MAX_DOCUMENTS] if speaks_of_subtasks(path)]
    names = {test.input.parent.name for test in problem.tests if test.input}
    folders = sorted(filter(SUBTASK_FOLDER.fullmatch, names))
    if len(folders) > 1 and not telling:
        source.warn("subtask folders", FOLDERS_WITHOUT_POINTS, folders, basis="name")
    if telling:
        counting = "each test earns its own points" if problem.total and problem.groups[-1].points is None else "all tests count as one"
        text = f"No subtasks were found, so {counting}. But these documents speak of subtasks"
        source.warn("lost subtasks", text, telling, basis="text")


def _add_solutions(problem: Problem, source: Source) -> None:
    """Try every source whose name or text suggests a solution, and expect nothing of it."""
    # A checker among the solutions must get its warning, and not a trial that proves nothing.
    kept = [one for one in problem.solutions if one.expected != "other" or not _is_like_checker(one.path, source)]
    taken = problem.files | source.used | source.explained | source.carried
    names = {source.root.name.casefold()}
    if isinstance(problem.name, str):
        names.add(problem.name.casefold())
    programs = [path for path in source.files_by_ending(family_of) if path not in taken and not has_judging_code(path)]
    guessed = [path for path in programs if is_like_solution(path, source.root, names)]
    kept += [Solution(path, "other", guessed_from=source.name(path)) for path in guessed[:MAX_GUESSED_SOLUTIONS]]
    # With a grader, no solution reads anything.
    generators = [one for one in kept if one.expected == "other" and not problem.included and _is_generator(one.path)]
    source.explained.update(one.path for one in generators)
    kept = [one for one in kept if one not in generators]
    if guessed[MAX_GUESSED_SOLUTIONS:]:
        source.spare.update(guessed[MAX_GUESSED_SOLUTIONS:])
        source.notes.append(f"Only {MAX_GUESSED_SOLUTIONS} of the {len(guessed)} sources that look like solutions are tried.")
    problem.solutions = [_runnable(solution, problem, source) for solution in kept if not _is_left_out(solution, source)]


def _is_generator(path: Path) -> bool:
    return reads_nothing(path) and (is_for_preparing(Path(path.name)) or writes_inputs(path) or draws_lots(path))


def _is_like_checker(path: Path, source: Source) -> bool:
    if path.is_relative_to(source.scratch):
        return False
    is_named_so = bool(JURY_WORD.search(path.stem)) and not SOLUTION_WORD.search(path.stem)
    return is_named_so or has_judging_code(path)


def is_like_solution(path: Path, root: Path, problem_names: set[str]) -> bool:
    """Return True if a source below `root` is worth a trial. `problem_names` are in lower case."""
    name = path.relative_to(root)
    # Many juries keep their solutions in judge/.
    is_of_judges = JUDGES.fullmatch(name.parts[0]) and may_solve(path)
    folder = Path() if is_of_judges else name.parent
    if is_like_jury_program(folder / path.name):
        return False
    if is_for_preparing(name) or makes_tests(path):
        return False
    stem = name.stem.casefold()
    has_problems_name = not problem_names.isdisjoint([stem, *plain.words_of(stem)])
    is_named_so = has_problems_name or SOLUTION_WORD.search(str(name.with_suffix("")))
    if is_named_so and not STARTING_CODE.search(str(name)):
        return True
    return path.suffix not in HEADERS and may_solve(path)


def _is_left_out(solution: Solution, source: Source) -> bool:
    if solution.language or not is_python_2(solution.path):
        return False
    source.used.add(solution.path)
    source.notes.append(f"The solution {solution.path.name} was left out: it is in Python 2.")
    return True


def _runnable(solution: Solution, problem: Problem, source: Source) -> Solution:
    """A solution is judged as one file."""
    family = family_of(solution.path)
    if family not in COMPILERS or not solution.path.is_relative_to(source.root) or solution.path.is_relative_to(source.scratch):
        return solution
    return replace(solution, path=with_headers(solution.path, source, provided=problem.included.get(family, {})))


def _documents(problem: Problem, source: Source) -> list[Path]:
    """Return the unused files where a statement can lie. Deeper folders hold editorials under any name."""
    files = [path for folder in (".", *STATEMENT_FOLDERS) for path in source.files(folder)]
    taken = problem.files | source.used
    return [path for path in files if path not in taken]


def _take_title(problem: Problem, source: Source) -> None:
    """A statement's first heading is a better title than the folder's name, unless it only says that this is a statement."""
    texts = [text for name, text in problem.statements.items() if name.endswith(".md") and isinstance(text, str)]
    heading = HEADING.match(texts[0]) if texts else None
    if problem.name != source.root.name or heading is None:
        return
    title = heading[1]
    if len(title.split()) > 2 or not STATEMENT_WORD.search(title) or re.search("[:.]", title):
        problem.name = title
