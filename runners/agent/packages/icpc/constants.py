"""The constants of `problem.yaml`: `{{name}}` or `{{name.variant}}` in programs, settings and statements stands for a value."""

import re
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

from runners.agent.errors import Invalid
from runners.agent.packages.archive import MAX_AT_ONCE
from runners.agent.packages.icpc.problem_file import read_problem_file
from runners.agent.packages.settings_files import check_settings
from runners.agent.rules.sizes import MB, megabytes

USED = re.compile(rb"\{\{([a-zA-Z_][a-zA-Z0-9_]*(?:\.[a-zA-Z0-9_]+)?)\}\}")
FOLDERS = ("input_validators", "output_validators", "output_validator", "static_validator", "include", "submissions")
OTHERS = ("data/**/test_group.yaml", "data/**/testdata.yaml", "statement/*.md")
"""The format excludes the test data and `problem.yaml` itself."""
MAX_ADDED_BYTES = 4 * MB


def fill_in(root: Path) -> None:
    """Write the values into the files of the package unpacked at `root`. Raises Invalid if that would add too much.

    The package's reader reports other faults of the constants.
    """
    values = constants_in(root / "problem.yaml")
    if values:
        replace_constants(_files(root), USED, values)
        check_settings(root)


def replace_constants(paths: Iterable[Path], pattern: re.Pattern[bytes], values: Mapping[str, bytes]) -> None:
    """Replace each use in these files; the pattern's last group is the constant's name. Raises Invalid if that would add too much."""
    added = 0

    def value_of(use: re.Match[bytes]) -> bytes:
        nonlocal added
        value = values.get(use[use.lastindex or 0].decode(), use[0])
        added += len(value)
        if added > MAX_ADDED_BYTES:
            raise Invalid("package", [f"problem.yaml: its constants would add more than {megabytes(MAX_ADDED_BYTES)} to the package"])
        return value

    for path in paths:
        text = path.read_bytes()
        filled = pattern.sub(value_of, text)
        if filled != text:
            path.unlink()  # It may be a hard link to a dropped file, which stays as it is.
            path.write_bytes(filled)


def constants_in(path: Path) -> Mapping[str, bytes]:
    try:
        document = read_problem_file(path.parent).settings
    except (OSError, Invalid):
        return {}
    said = document.get("constants") if isinstance(document, Mapping) else None
    values: dict[str, bytes] = {}
    for name, constant in said.items() if isinstance(said, Mapping) else ():
        variants = constant if isinstance(constant, Mapping) else {"value": constant}
        values |= {f"{name}.{variant}": str(value).encode() for variant, value in variants.items()}
        if "value" in variants:
            values[str(name)] = values[f"{name}.value"]
    return values


def _files(root: Path) -> Iterator[Path]:
    for pattern in (*(f"{folder}/**/*" for folder in FOLDERS), *OTHERS):
        yield from (path for path in sorted(root.glob(pattern)) if path.is_file() and path.stat().st_size <= MAX_AT_ONCE)
