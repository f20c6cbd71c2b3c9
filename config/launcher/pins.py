"""Read the pinned packages in pyproject.toml. Standard library only.

After a change there, `python3 -m config.launcher.pins` writes the files that repeat them.
"""

import re
import tomllib
from collections.abc import Iterable
from pathlib import Path

BLOCKS = ("run", "manual", "test", "all")
"""The groups in requirements.txt. Each needs those before it."""
NOTICE = "# Generated from Assize's pyproject.toml by `python3 -m config.launcher.pins`. Do not edit."
RUNNER_DEPENDENCIES = re.compile(r"^dependencies = \[$.*?^\]$", re.MULTILINE | re.DOTALL)


def groups(project: Path) -> dict[str, list[str]]:
    """Return the dependency groups, with the project's own dependencies added to `run`."""
    source = tomllib.loads((project / "pyproject.toml").read_text(encoding="utf-8"))
    found: dict[str, list[str]] = source["dependency-groups"]
    # The format has no way for a group to include them.
    found["run"] = source["project"]["dependencies"] + found["run"]
    return found


def generated_files(project: Path) -> dict[Path, str]:
    """Return the text that each file with copies of pins must have."""
    found = groups(project)
    blocks = [_block(name, found[name]) for name in BLOCKS]

    pin_of = {pin.partition("==")[0]: pin for pin in found["run"]}
    direct = [pin_of[name] for name in found["runner"]]
    indirect = [pin_of[name] for name in found["runner-indirect"]]
    runner_file = project / "runners" / "agent" / "pyproject.toml"

    return {
        project / "requirements.txt": _requirements(blocks),
        project / "requirements-agent.txt": _requirements([_block("runner", direct + indirect)]),
        runner_file: _with_dependencies(runner_file.read_text(encoding="utf-8"), direct),
    }


def _block(name: str, pins: Iterable[str]) -> str:
    lines = sorted(pin.lower() for pin in pins)
    return "\n".join([f"# == {name} ==", *lines])


def _requirements(blocks: Iterable[str]) -> str:
    return "\n\n".join([NOTICE, *blocks]) + "\n"


def _with_dependencies(pyproject: str, pins: Iterable[str]) -> str:
    entries = [f'  "{pin}",' for pin in pins]
    lines = ["dependencies = [", f"  {NOTICE}", *entries, "]"]
    return RUNNER_DEPENDENCIES.sub("\n".join(lines), pyproject)


if __name__ == "__main__":
    for file, text in generated_files(Path(__file__).resolve().parents[2]).items():
        file.write_text(text, encoding="utf-8")
