"""Read the code that a package puts before and after each submission. The ICPC format has only whole included files."""

from pathlib import Path

from runners.agent.rules.hidden_code import HiddenCode
from runners.agent.rules.validation import Reading

FOLDER = "hidden_code"
MAX_BYTES = 64 << 10


def paths_of(family: str) -> tuple[str, str]:
    """Return the places of the code before and after a submission in a family of languages."""
    return f"{FOLDER}/{family}/before.txt", f"{FOLDER}/{family}/after.txt"


def read_hidden_code(root: Path, reading: Reading) -> dict[str, HiddenCode]:
    """Return the code by the name of its family. Faults go to `reading`."""
    families = sorted(path.name for path in root.glob(f"{FOLDER}/*") if path.is_dir())
    if not families:
        reading.fault(f"{FOLDER}/", "has no folder for a language")
    return {family: HiddenCode(*(_text(root, name, reading) for name in paths_of(family))) for family in families}


def _text(root: Path, name: str, reading: Reading) -> str:
    path = root / name
    if not path.is_file():
        return ""
    if path.stat().st_size > MAX_BYTES:
        reading.fault(name, f"has more than {MAX_BYTES >> 10} KB")
        return ""
    try:
        return path.read_bytes().decode("utf-8-sig")
    except UnicodeDecodeError:
        reading.fault(name, "is not UTF-8")
        return ""
