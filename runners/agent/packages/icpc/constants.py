"""The constants of `problem.yaml`: `{{name}}` or `{{name.variant}}` in programs, settings and statements stands for a value."""

import re
from collections.abc import Iterator, Mapping
from pathlib import Path

from runners.agent.errors import Invalid
from runners.agent.packages.archive import MAX_AT_ONCE
from runners.agent.packages.yaml_documents import parse_yaml

USED = re.compile(rb"\{\{([a-zA-Z_][a-zA-Z0-9_]*(?:\.[a-zA-Z0-9_]+)?)\}\}")
FOLDERS = ("input_validators", "output_validators", "output_validator", "static_validator", "include", "submissions")
OTHERS = ("data/**/test_group.yaml", "data/**/testdata.yaml", "statement/*.md")
"""The format excludes the test data and `problem.yaml` itself."""


def fill_in(root: Path) -> None:
    """Write the values into the files of the package unpacked at `root`. What is wrong with the constants is left to its reader."""
    values = constants_in(root / "problem.yaml")
    for path in _files(root) if values else ():
        text = path.read_bytes()
        filled = USED.sub(lambda found: values.get(found[1].decode(), found[0]), text)
        if filled != text:
            path.write_bytes(filled)


def constants_in(path: Path) -> Mapping[str, bytes]:
    try:
        document = parse_yaml(path.read_bytes(), path.name)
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
