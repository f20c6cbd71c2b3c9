"""The question about an exercise: a row for each file, filled in with our best reading."""

import posixpath
import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from contests.importing.formats.source import Unconvertible
from contests.importing.formats.unit_tests.choosing import code_of_tests, hidden_tests, tested_names
from contests.importing.formats.unit_tests.layout import HIDDEN_TESTS, Hidden, Layout, Role, is_test_file, lies_apart, role_by_name
from contests.importing.formats.unit_tests.modules import text_of
from contests.importing.formats.unit_tests.reach import Reach
from runners.agent.rules.findings import listed

TO_DO = re.compile(r"TODO|FIXME|(?i:your code)")
LISTS_FOLDER = re.compile(r"listdir|scandir|iterdir|walk\(|glob\(")
MAX_ROWS_OF_FOLDER = 20
DO_NOT_GIVE = "If pupils or their programs write it, do not give it."
NO_FILE = (
    "Its tests import no file that pupils could write. Keep the solution in a file of its own, "
    "and import it in the tests, as in: from leap import is_leap."
)


@dataclass(frozen=True, slots=True)
class Row:
    """One line of the question. The drop asks if any of its rows `is_open`."""

    name: str
    answer: str
    choices: list[str]
    is_open: bool
    hint: str = ""
    is_declared: bool = False
    """True if the teacher was asked about it, or has changed our reading."""


class Exercise(Reach):
    """A folder with unit tests, and the question about it. Its methods raise Unconvertible."""

    @cached_property
    def rows(self) -> list[Row]:
        hidden = [test.function.name for test in hidden_tests(self.modules, Layout(self.tests, sorted(self.programs)))]
        if not self.programs:
            raise Unconvertible(NO_FILE)
        rows = [self._absent_row(name) for name in sorted(self.programs.difference(map(self.target, self.modules.files)))]
        for name, files in self.files_of_rows.items():
            is_code = name.endswith(".py") or self.target(name) in self.programs
            role, is_open = self._read_code(name) if is_code else self._read_data(files)
            choices = [Role.GIVEN, Role.UNUSED] if name.endswith("/") else list(Role)
            # Pupils cannot be meant to write a module that the complete list of their files lacks.
            is_declared = name.endswith(".py") and self.declared[1] and not self._is_namesake(name)
            # A given file could be one that the program must write, and a wrong program would then pass.
            is_open = is_open or (role == Role.GIVEN and not is_declared)
            rows.append(Row(name, role, [*choices], is_open, self._hint(name, role)))
        if hidden:
            hint = f"{listed(hidden, 5)}. A determined pupil can still read a test that counts."
            rows.append(Row(HIDDEN_TESTS, Hidden.POINTS, list(Hidden), True, hint))
        return self.answered(rows, self.stated.answers(), self.stated.declared) if self.stated else rows

    @property
    def main_program(self) -> str:
        """The first file that pupils probably write."""
        written = [row.name for row in self.rows if row.answer not in (Role.GIVEN, Role.UNUSED)]
        sources = [name for name in map(self.target, written) if name.endswith(".py")]
        return min(sources or self.programs)

    def answered(self, rows: Iterable[Row], answers: Mapping[str, str], declared: Collection[str] = ()) -> list[Row]:
        """Return the rows, with those closed that have an answer, by their names or their files'.

        `declared` names those that the teacher has answered before.
        """
        found = []
        for row in rows:
            answer = answers.get(row.name) or answers.get(self.files_of_rows.get(row.name, [""])[0])
            # The page also sends the rows that she has left alone.
            is_declared = row.is_declared or row.name in declared or row.is_open or answer != row.answer
            found.append(replace(row, answer=answer, is_open=False, is_declared=is_declared) if answer in row.choices else row)
        return found

    def layout(self, rows: Sequence[Row]) -> Layout:
        """Return what the answers mean."""
        answers = {row.name: row.answer for row in rows}
        versions: defaultdict[str, dict[str, str]] = defaultdict(dict)
        for row, role in answers.items():
            for name in self.files_of_rows.get(row, [row]):
                target = self.target(name, role)
                if versions[role].setdefault(target, name) != name:
                    raise Unconvertible(f'Both {versions[role][target]} and {name} are "{role}" for {target}.')
        model, starter, given = versions[Role.SOLUTION], versions[Role.STARTER], versions[Role.GIVEN]
        expected = sorted({*versions[Role.PUPILS], *model, *starter})
        _require_sendable(expected, given)
        for name in list(given):
            # The code can look for `starter/rates.py` as `rates.py`.
            target = self.target(name)
            # But a copy of `reference/report.txt` must not stand in for the file that a program writes.
            is_reference = role_by_name(name, target) == Role.SOLUTION and self.is_named(name.partition("/")[0])
            is_free = name.endswith(".py") or not (is_reference or target in self.modules.files)
            if is_free and target not in (*expected, *self.tests):
                given.setdefault(target, name)
        hidden = Hidden(answers[HIDDEN_TESTS]) if HIDDEN_TESTS in answers else None
        stated_downloads = self.stated.downloads if self.stated else []
        layout = Layout(
            self.tests,
            expected,
            model=model,
            starter=starter,
            given=given,
            unused=list(versions[Role.UNUSED]),
            downloads=[name for name in stated_downloads if name in given],
            takes_hidden=hidden != Hidden.LEFT_OUT,
            hidden=hidden,
            declared=[row.name for row in rows if row.is_declared],
        )
        for name in code_of_tests(layout.modules(self.modules.files), layout)[0]:
            if name in answers and name not in given:
                advice = 'Choose "given" if every pupil may read it, or take it out of the tests.'
                raise Unconvertible(f"Its tests import {name}. {advice}")
        return layout

    @cached_property
    def files_of_rows(self) -> dict[str, list[str]]:
        """The files that have a row. A folder with many data files has one for all of them."""
        stated = self.stated.answers() if self.stated else {}
        rows: dict[str, list[str]] = {}
        data: defaultdict[str, list[str]] = defaultdict(list)
        for name in self.modules.files:
            if self.target(name) in self.programs:
                rows[name] = [name]
            elif name.endswith(".py"):
                if not self._belongs_to_tests(name):
                    rows[name] = [name]
            elif name in stated or self.may_be_data(name):
                data[name.partition("/")[0]].append(name)
        for folder, names in data.items():
            is_large = len(names) > MAX_ROWS_OF_FOLDER
            rows |= {f"{folder}/": names} if is_large else {name: [name] for name in names}
        return rows

    def _belongs_to_tests(self, name: str) -> bool:
        """Return True for a source about which there is nothing to choose."""
        path = self.modules.files[name]
        if name in self.tests or path.name == "conftest.py" or (name == "run_tests.py" and name not in self.reached):
            return True
        if path.name == "__init__.py":
            return not text_of(path).strip()
        return is_test_file(path) and lies_apart(name)

    @cached_property
    def _versions(self) -> dict[str, dict[Role | None, str]]:
        """The versions of each program, by what their names say."""
        versions: dict[str, dict[Role | None, str]] = {program: {} for program in self.programs}
        for name in sorted(self.modules.files, key=lambda name: name not in self.programs):
            if (target := self.target(name)) in versions:
                versions[target].setdefault(role_by_name(name, target), name)
        return versions

    def _is_namesake(self, name: str) -> bool:
        """Return True for an imported module such as `model.py`, whose name only sounds like a version of a program."""
        program = self._named_after(name, self.imported)
        is_finished = self._versions.get(program) == {None: program} and not any(self.modules.gaps(program))
        return program not in ("", name) and self.is_used_in_place(name) and not (is_finished and role_by_name(name, program))

    def _texts(self, target: str) -> list[str]:
        return [text_of(self.modules.files[name]) for name in self._versions[target].values()]

    def _is_unfinished(self, name: str) -> bool:
        return any(self.modules.gaps(name)) or bool(TO_DO.search(text_of(self.modules.files[name])))

    def _tested_names(self, name: str) -> set[str]:
        return tested_names(self.modules, Layout(self.tests, [self.target(name)]))

    def _blank_tested(self, name: str) -> set[str]:
        return self._tested_names(name) & self.modules.blank_in(name)

    def _is_surely_starter(self, name: str) -> bool:
        """Return True if a source has nothing yet of what the tests use, or lacks a part that another one has."""
        if name not in self.modules.files:
            return False
        wanted, blank = self._tested_names(name), self._blank_tested(name)
        others = [one for one in self.modules.files if one.endswith(".py") and self.modules.has_written(one, wanted)]
        return all(self.modules.gaps(name)) or (bool(blank) and (blank == wanted or bool(others)))

    @cached_property
    def _are_finished_subjects(self) -> bool:
        files = self.programs.intersection(self.modules.files)
        return all(map(self.is_subject, self.programs)) and not any(map(self._is_unfinished, files))

    def _is_alike(self, target: str) -> bool:
        """Return True if the starter code and the solution, which differ elsewhere, have it alike."""
        differing = [self._versions[one] for one in self.programs if self._has_starter_and_solution(one)]
        starters = {Role.STARTER if Role.STARTER in versions else None for versions in differing}
        is_in_starter = not starters.isdisjoint(self._versions[target])
        texts = self._texts(target)
        return is_in_starter and len(texts) > len(set(texts)) == 1 and not self.is_subject(target)

    def _has_starter_and_solution(self, target: str) -> bool:
        versions = self._versions[target]
        starter = versions.get(Role.STARTER) or versions.get(None)
        is_starter = Role.STARTER in versions or bool(starter and any(self.modules.gaps(starter)))
        return is_starter and len(set(self._texts(target))) > 1

    def _is_settled(self, target: str) -> bool:
        """Return True if pupils surely write it."""
        if target in self.declared[0] or all(target in (one, self._named_after(one, self.imported)) for one in self.programs):
            return True
        # A module with tests of its own can be a given one only beside others that are less finished.
        if self._are_finished_subjects or (target in self.imported and self._is_surely_starter(target)):
            return True
        is_tested_solution = target in self.imported and Role.SOLUTION in self._versions[target]
        return is_tested_solution or self._has_starter_and_solution(target)

    def _absent_row(self, name: str) -> Row:
        declared, is_complete = self.declared
        is_settled = self._is_settled(name)
        # Beside the teacher's own files, a module that is nowhere is probably a library.
        is_library = not self.is_subject(name) and bool(declared or any(self._versions.values()))
        role = Role.UNUSED if is_library and not is_settled else Role.PUPILS
        hint = 'It is not in the drop. For a library, choose "not used".'
        is_open = not (is_settled or (is_complete and not declared.isdisjoint(self.imported)))
        return Row(name, role, [Role.PUPILS, Role.UNUSED], is_open, hint)

    def _read_code(self, name: str) -> tuple[Role, bool]:
        """Return the likeliest role of a source, and True if the teacher must check it."""
        target = self.target(name)
        if target not in self.programs:
            # The tests need the `__init__.py` above a file that is not in the drop too.
            is_needed = name in self.reached or any(one.startswith(name.removesuffix("__init__.py")) for one in self.programs)
            return self._read_helper(name) if is_needed else (Role.UNUSED, False)
        versions = self._versions[target]
        if self._is_alike(target):
            return Role.GIVEN if name == next(iter(versions.values())) else Role.UNUSED, False
        if name not in versions.values():
            # Nothing but their order chose between `failing/leap.py` and `passing/leap.py`.
            is_rival = not role_by_name(name, target) and versions[None] != target
            return Role.UNUSED, is_rival and text_of(self.modules.files[name]) not in self._texts(target)
        if role := role_by_name(name, target):
            return role, not self._is_settled(target)
        if not self._is_settled(target) and self._is_probably_given(name):
            return self._read_helper(name)
        role, is_unclear = self._read_program(name, versions)
        return role, is_unclear or not self._is_settled(target)

    def _read_program(self, name: str, versions: dict[Role | None, str]) -> tuple[Role, bool]:
        """Tell by its text whether a file that pupils write is the solution or the starter code."""
        texts = self._texts(self.target(name))
        if {Role.SOLUTION, Role.STARTER} <= versions.keys() or len(set(texts)) < len(texts):
            return Role.UNUSED, False
        if not name.endswith(".py"):
            return Role.SOLUTION if Role.SOLUTION not in versions else Role.UNUSED, False
        gaps = [True] if self._is_surely_starter(name) else self.modules.gaps(name)
        is_unfinished = self._is_unfinished(name)
        if model := versions.get(Role.SOLUTION):
            is_starter = all(gaps) or sum(gaps) > sum(self.modules.gaps(model))
            return Role.STARTER if is_starter else Role.UNUSED, not is_starter
        if Role.STARTER in versions:
            return Role.UNUSED if all(gaps) else Role.SOLUTION, is_unfinished
        if any(gaps) and any(role_by_name(one, name) for one in filter(self._is_namesake, self.programs)):
            return Role.STARTER, False
        is_starter = 2 * sum(gaps) > len(gaps) or bool(self._blank_tested(name)) or (is_unfinished and self._has_empty_program)
        # A finished source often keeps its TODO. It stays secret, and the trial shows whether it passes.
        return Role.STARTER if is_starter else Role.SOLUTION, (is_starter or any(gaps)) and not all(gaps)

    def _is_probably_given(self, name: str) -> bool:
        declared, is_complete = self.declared
        if is_complete or self.is_oracle(name) or self._is_namesake(name):
            return True
        if self.is_subject(name) or self._is_unfinished(name):
            return False
        is_beside_solution = any(Role.SOLUTION in one for target, one in self._versions.items() if target != name)
        has_only_data = not self.modules.defined_in(name) and "print(" not in text_of(self.modules.files[name])
        return bool(declared) or self._has_empty_program or is_beside_solution or has_only_data

    @cached_property
    def _has_empty_program(self) -> bool:
        return any(None in one and all(self.modules.gaps(one[None])) for one in self._versions.values())

    def _read_helper(self, name: str) -> tuple[Role, bool]:
        if name.endswith("__init__.py") and not self.modules.defined_in(name):
            return Role.GIVEN, False
        if self.is_oracle(name):
            return Role.UNUSED, True
        # A module that only the solution imports can be a part of it.
        is_declared = self.declared[1] and (name in self.imported or self.is_for_testing(name))
        return Role.GIVEN, not (is_declared or self._is_namesake(name)) or self.solves_it(name)

    def _read_data(self, files: list[str]) -> tuple[Role, bool]:
        name = files[0]
        if lies_apart(name):
            role = Role.GIVEN if self.is_used_in_place(name) else Role.UNUSED
            return role, any(self.is_named(one) and self.at_top(one) not in self.modules.files for one in files)
        if all(map(self.is_named, files)):
            # An autograder that copies a whole submission can take this file from there.
            return Role.GIVEN, "run_autograder" in self.modules.files and not self.declared[1]
        if self.is_for_testing(name) or any(map(self.may_be_read, files)):
            return Role.GIVEN, True
        return Role.UNUSED, self._may_need_data

    @cached_property
    def _may_need_data(self) -> bool:
        """False if there is a finished solution, whose trial shows that it needs no further file."""
        # Tests that loop over a folder pass without its files, and then pass every program.
        if LISTS_FOLDER.search(self._text):
            return True
        for versions in self._versions.values():
            solution = versions.get(Role.SOLUTION) or versions.get(None)
            if solution is None or any(self.modules.gaps(solution)):
                return True
        return False

    def _hint(self, name: str, role: Role) -> str:
        if name in self.reached and self.is_oracle(name):
            return "It looks like a solution. Every pupil can import a file that is given."
        hint = f"{len(self.files_of_rows[name])} data files." if name.endswith("/") else ""
        if self.target(name) != name:
            hint = f"A version of {self.target(name)}."
        return f"{hint} {DO_NOT_GIVE}".strip() if role == Role.GIVEN else hint


def _require_sendable(expected: list[str], given: Mapping[str, str]) -> None:
    """Raise Unconvertible if no submission could have these files. A browser sends them without their folders."""
    names = Counter(["__main__.py", *map(posixpath.basename, expected)])
    if not expected:
        raise Unconvertible("Pupils must write at least one file.")
    if both := sorted(given.keys() & expected):
        raise Unconvertible(f"Pupils cannot write a file that is given: {listed(both)}.")
    alike = [name for name in expected if names[posixpath.basename(name)] > 1]
    if alike:
        raise Unconvertible(f"Each file that pupils send needs a name of its own, other than __main__.py: {listed(alike)}.")
