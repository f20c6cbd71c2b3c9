"""Write and read what a package has beside its tests if teams write only a part of a program."""

import shutil
from pathlib import Path

from contests.features.writing.content import FUNCTION_LANGUAGE, Written, WrittenTests
from contests.problems.functions import shipped
from contests.problems.functions.signing import DRIVER, heading_of, signed
from runners.agent.packages.features import FUNCTION_CALLS, HIDDEN_CODE
from runners.agent.packages.icpc import hidden_code
from runners.agent.packages.icpc.package import NEW_FOLDER, Package

SHIPPED = Path(shipped.__file__).parent
PROGRAMS = {DRIVER: "driver.py", f"{NEW_FOLDER}/validator.py": "validator.py"}
"""The shipped file for each place in a package."""

PROGRAM_FOLDERS = ("include", NEW_FOLDER)
FEATURES: dict[Written, set[str]] = {Written.PROGRAM: set(), Written.FUNCTION: {FUNCTION_CALLS}, Written.PART: {HIDDEN_CODE}}


def languages_of(tests: WrittenTests) -> list[str] | str:
    """Return the value of `languages` in `problem.yaml`."""
    if tests.written is Written.FUNCTION:
        return [FUNCTION_LANGUAGE]
    return sorted(tests.hidden_code) or "all"


def write_files(root: Path, tests: WrittenTests) -> None:
    """Replace the driver, the validator and the hidden code of the package at `root`."""
    for folder in (*PROGRAM_FOLDERS, hidden_code.FOLDER):
        if (root / folder).exists():
            shutil.rmtree(root / folder)
    files = {}
    if tests.written is Written.FUNCTION:
        files = {place: signed((SHIPPED / name).read_bytes()) for place, name in PROGRAMS.items()}
    for family, code in tests.hidden_code.items():
        before, after = hidden_code.paths_of(family)
        files |= {before: code.before.encode(), after: code.after.encode()}
    for place, content in files.items():
        (root / place).parent.mkdir(parents=True, exist_ok=True)
        (root / place).write_bytes(content)


def written_in(package: Package) -> Written:
    """Return what teams write for a package."""
    if FUNCTION_CALLS in package.declared.features:
        return Written.FUNCTION
    return Written.PART if package.hidden_code else Written.PROGRAM


def has_only_shipped_programs(root: Path) -> bool:
    """Return True if the driver and the validator are as some release wrote them, so that replacing them loses nobody's work."""
    found: set[Path] = set()
    for folder in PROGRAM_FOLDERS:
        found.update(path for path in (root / folder).rglob("*") if path.is_file())
    if found != {root / place for place in PROGRAMS}:
        return False
    return all(heading_of(path.read_bytes()) for path in found)
