"""Follow an exercise's tests to the files that they need."""

import re
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cached_property
from itertools import pairwise
from pathlib import Path

from contests.importing.formats.account import HARMLESS_NAME
from contests.importing.formats.unit_tests.autograders import submitted_files, tests_that_run
from contests.importing.formats.unit_tests.choosing import tested_names
from contests.importing.formats.unit_tests.layout import (
    LAYOUT_FILE,
    SOLUTION_WORD,
    STAND_INS,
    TEST_WORD,
    Layout,
    Role,
    has_role,
    is_role_folder,
    is_test_file,
    lies_apart,
    role_by_name,
    words_of,
)
from contests.importing.formats.unit_tests.modules import Import, Modules, text_of
from runners.agent.rules.python_modules import is_standard

USUAL_LIBRARIES = "numpy pandas scipy matplotlib sklearn sympy networkx PIL yaml hypothesis mock"
"""Nobody needs to be asked whether pupils write these."""

NO_DATA = re.compile(r".*\.(?:ipynb|zip|sh|bat|toml|cfg|ini|lock)|[^.]*", re.IGNORECASE)
COMPUTED_PART = re.compile(r"\{[^{}]*\}|%\d*[ds]|^(?=\.\w+$)")
"""In a file's name: a field of a format, or what comes before a bare ending."""


@dataclass
class Reach:
    """The files that the tests of a folder import and name. Its methods raise Unconvertible."""

    modules: Modules
    stated: Layout | None = None
    """The layout from Exercism's settings, or from a downloaded original."""

    @cached_property
    def tests(self) -> list[str]:
        if self.stated and LAYOUT_FILE not in self.modules.files:
            return self.stated.tests
        tests = [name for name, path in self.modules.files.items() if is_test_file(path) and not lies_apart(name)]
        tests = tests_that_run(self.modules, tests)
        if self.stated:
            # A teacher can add tests to a downloaded original.
            known = {*self.stated.tests, *self.stated.answers()}
            return [*self.stated.tests, *(name for name in tests if name not in known)]
        return tests

    @cached_property
    def declared(self) -> tuple[set[str], bool]:
        """The files that pupils are said to write, and True if they write no others."""
        if self.stated:
            return set(self.stated.expected), LAYOUT_FILE not in self.modules.files
        names, is_complete = submitted_files(self.modules, self.tests)
        # A script can copy a file into a folder.
        data = [name for name in self.modules.files if not (name.endswith(".py") or lies_apart(name))]
        by_name = {Path(name).name: name for name in (*sorted(data, key=len, reverse=True), *self.imported)}
        return {by_name.get(name, name) for name in names}, is_complete

    @cached_property
    def _solved(self) -> Modules:
        """The files, with those of `solution/` and `starter/` where the tests look for them."""
        files = dict(self.modules.files)
        for name, path in self.modules.files.items():
            inside = self.at_top(name)
            is_solution = inside != name and has_role(Path(name).parts[0], SOLUTION_WORD)
            if inside not in self.tests and (is_solution or inside not in files):
                files[inside] = path
        return Modules(files)

    @cached_property
    def _subjects(self) -> set[str]:
        return {TEST_WORD.sub("", Path(test).stem).lower() for test in self.tests}

    def is_subject(self, name: str) -> bool:
        return Path(name).stem.lower() in self._subjects

    def is_for_testing(self, name: str) -> bool:
        """Return True for the tests, and for the helpers in their folder."""
        path = Path(name)
        if name in self.tests or path.name == "conftest.py" or path.name.startswith("test_"):
            return True
        return not self._folders_of_tests.isdisjoint(path.parents) and not self.is_subject(name)

    @cached_property
    def _folders_of_tests(self) -> set[Path]:
        return {Path(test).parent for test in self.tests if TEST_WORD.search(Path(test).parent.name)}

    @cached_property
    def imported(self) -> set[str]:
        """The modules that the tests and their helpers import, present or not."""
        libraries = STAND_INS | {*USUAL_LIBRARIES.split(), "__main__"}
        solved = self._solved
        waiting = [*self.tests, *(name for name in self.modules.files if Path(name).name == "conftest.py")]
        found: set[str] = set()
        for importer in waiting:
            for one in solved.imports(importer):
                files = solved.resolve(one, importer)
                is_library = one.top not in self._subjects and is_standard(*one.path.split("/"), *one.members)
                if not files and one.path and not is_library and one.top not in libraries and not one.top.startswith("pytest_"):
                    found.update(self._meant_by(one, importer))
                # Of `from shop import cart`, only `cart.py` counts.
                plain_modules = [file for file in files if not file.endswith("__init__.py")]
                for file in plain_modules or files:
                    passes_on = file.endswith("__init__.py") and solved.defined_in(file).isdisjoint(one.members)
                    passes_on = passes_on and (bool(one.members) or not solved.defined_in(file))
                    if not (passes_on or self.is_for_testing(file)):
                        found.add(file)
                    elif file not in waiting:
                        waiting.append(file)
        # A path that is joined of `app` and `main.py` means no second file.
        inner = {Path(name).name for name in found if "/" in name}
        return found - (inner - solved.files.keys())

    def _meant_by(self, absent: Import, importer: str) -> list[str]:
        """Return the files that pupils would need for an import that leads to no file."""
        solved = self._solved
        module = f"{absent.path}.py"
        if any(Path(name).name == Path(module).name for name in solved.files):
            return [module]
        # Tests that run from a repository's top name their own folder: `from course.week1 import leap`.
        meant = []
        for member in absent.members:
            files = solved.resolve(Import(member), importer)
            if files and files[0].endswith(f"{member}.py") and member not in solved.defined_in(files[0]):
                meant.append(f"{absent.path}/{member}.py")
        return meant or [module]

    @cached_property
    def reached(self) -> list[str]:
        """The sources that run when the solution is tested."""
        files = self._solved.files
        versions = [name for name in files if not lies_apart(name) and self._named_after(name, self.imported)]
        reached = list(dict.fromkeys([*self.tests, *versions, *sorted(files.keys() & self.declared[0])]))
        for name in reached:
            above = [str(folder / one) for folder in Path(name).parents for one in ("__init__.py", "conftest.py")]
            needed = [one for one in above if one in files]
            needed += [file for one in self._solved.imports(name) for file in self._solved.resolve(one, name)]
            reached += [file for file in dict.fromkeys(needed) if file not in reached]
        return [name for name in reached if name.endswith(".py")]

    @cached_property
    def programs(self) -> set[str]:
        """The files that pupils could be meant to write."""
        others = {name for name in self.reached if not self.is_for_testing(name)}
        others = {name for name in others if self.is_used_in_place(name) or not self._named_after(name, self.imported)}
        others = {name for name in others if Path(name).name != "__init__.py" or self._solved.defined_in(name)}
        return self.imported | self.declared[0] | others

    @cached_property
    def _text(self) -> str:
        return "\n".join(text_of(self._solved.files[name]) for name in self.reached)

    @cached_property
    def _strings(self) -> set[str]:
        return set(re.findall(r"""(?<=["'/])[^"'/\n]+(?=["'/])""", self._text))

    @cached_property
    def _all_imported(self) -> set[str]:
        imported: set[str] = set()
        for name in self.reached:
            for statement in self._solved.imports(name):
                imported |= set(self._solved.resolve(statement, name)) - {name}
        return imported

    def is_used_in_place(self, name: str) -> bool:
        """Return True if the code imports this very file, or reads it in a folder such as `reference/`."""
        if name.endswith(".py"):
            return name in self._all_imported
        steps = [map(re.escape, step) for step in pairwise(Path(name).parts) if is_role_folder(step[0])]
        return any(re.search(rf"""["'/]{folder}\W+{inside}""", self._text) for folder, inside in steps)

    def is_named(self, name: str) -> bool:
        """Return True if the code names a data file, or a folder around it."""
        parts = Path(name).parts
        return name != LAYOUT_FILE and not self._strings.isdisjoint(parts)

    @cached_property
    def _patterns(self) -> set[str]:
        patterns = {COMPUTED_PART.sub("*", text) for text in self._strings}
        return {one for one in patterns if one.count("*") in (1, 2, 3) and re.search(r"\w", one)}

    def may_be_read(self, name: str) -> bool:
        """Return True also if the code can compute its name, as with `*.in` or `f"case{n}.txt"`."""
        fits = any(fnmatchcase(Path(name).name, pattern) for pattern in self._patterns)
        return self.is_named(name) or (fits and name != LAYOUT_FILE)

    def may_be_data(self, name: str) -> bool:
        is_other = NO_DATA.fullmatch(Path(name).name) or HARMLESS_NAME.fullmatch(Path(name).name) or name == LAYOUT_FILE
        return not is_other or self.may_be_read(name)

    def is_oracle(self, name: str) -> bool:
        """Return True for a solution with which the tests compare the pupils' results."""
        is_named_so = self.is_for_testing(name) or any(map(SOLUTION_WORD.fullmatch, words_of(name)))
        return is_named_so and self.solves_it(name)

    def solves_it(self, name: str) -> bool:
        wanted = tested_names(self.modules, Layout(self.tests, sorted(self.imported - {name})))
        return bool(wanted - {"main"}) and wanted <= self.modules.defined_in(name)

    def _named_after(self, name: str, programs: set[str]) -> str:
        """Return `leap.py` for `leap.py`, `solution/leap.py` and `leap_old.py`; empty if none fits."""
        if name in programs or self.at_top(name) in programs:
            return name if name in programs else self.at_top(name)
        if not name.endswith(".py") or name not in self._solved.files or is_test_file(self._solved.files[name]):
            return ""
        for program in sorted(programs, key=lambda program: (-len(program), program)):
            is_namesake = set(words_of(Path(program).name)) <= set(words_of(Path(name).name))
            is_version = role_by_name(name, program) or Path(name).name == Path(program).name
            if is_version and (is_namesake or len(programs) == 1) and Path(name).name != "__init__.py":
                return program
        return ""

    def target(self, name: str, role: str = "") -> str:
        """Return the name under which the tests would get a file."""
        if role in (Role.UNUSED, Role.GIVEN) or name not in self.modules.files or self.is_used_in_place(name):
            return name
        versions = [*self.stated.model.items(), *self.stated.starter.items()] if self.stated else []
        target = next((target for target, version in versions if version == name), "")
        # An answer also holds if the program imports further modules, and so is not the only one.
        target = target or self._named_after(name, self.programs) or (role and self._named_after(name, self.imported))
        if not target and role == Role.SOLUTION and len(self.programs) == 1 and name.endswith(".py") and name not in self.reached:
            # The teacher knows better than its name.
            (target,) = self.programs
        return target or self.at_top(name)

    def at_top(self, name: str) -> str:
        """Return `leap.py` for `starter/leap.py`."""
        folder, _, inside = name.partition("/")
        return inside if inside and is_role_folder(folder) else name
