"""Call tests as their authors do. A package's tests are judged in the order of their names."""

import hashlib
import os
import re
from collections import Counter
from itertools import groupby, pairwise, product
from pathlib import Path

import yaml

from runners.agent.packages.icpc.own_file import OWN_FILE


def safe_name(name: str) -> str:
    """Return a name that the format allows for a test or a group."""
    return re.sub(r"^-|[^A-Za-z0-9-]", "_", name)[:100]


def padded(position: int, count: int) -> str:
    return str(position).zfill(len(str(count)))


def names_of_inputs(inputs: list[Path]) -> list[str]:
    """Return the files' names without a shared ending. Equal ones are told apart by folders."""
    if len({path.suffix for path in inputs}) == 1:
        inputs = [path.with_suffix("") for path in inputs]
    names = [path.name for path in inputs]
    if len(set(names)) == len(set(inputs)):
        return names
    top = os.path.commonpath([path.parent for path in inputs])
    telling = [path.parent for path in inputs] if len(set(names)) == 1 else inputs
    return ["-".join(path.relative_to(top).parts) for path in telling]


def names_of_unit_tests(ids: list[str]) -> list[str]:
    """Return the functions' names. Equal ones are told apart by their classes or files."""
    parts = [one.split("::") for one in ids]
    counts = Counter(name for *_, name in parts)
    names = []
    for *owners, name in parts:
        has_namesake = counts[name] > 1 and owners
        names.append(f"{Path(owners[-1]).stem}-{name}" if has_namesake else name)
    return names


def in_order(names: list[str]) -> list[str]:
    """Return names that sort as they stand. They get zeros, or else positions, only if needed."""
    names = list(map(safe_name, names))
    width = max(map(len, re.findall("[0-9]+", " ".join(names))), default=0)
    with_zeros = [re.sub("[0-9]+", lambda one: one[0].zfill(width), name)[:100] for name in names]
    for choice in (names, with_zeros):
        # An empty name makes a hidden file, and names that differ only in case are refused.
        are_usable = len({name.lower() for name in choice} - {""}) == len(choice)
        if are_usable and all(first < second for first, second in pairwise(choice)):
            return choice
    numbered = [f"{padded(at, len(names))}-{name}" for at, name in enumerate(names, start=1)]
    return [name.removesuffix("-")[:100] for name in numbered]


def name_after(name: str) -> str:
    """Return a name for a new test that sorts right after this one: 03 after 02."""
    following = re.sub("[0-9]+$", lambda one: str(int(one[0]) + 1).zfill(len(one[0])), name)
    return following if following > name else f"{name}_001"


def with_numbered_tests(files: dict[str, str], root: Path) -> dict[str, str]:
    """Rename the tests among a package's digests as releases up to 0.5.0 did: by position."""
    inputs = [Path(name) for name in files if re.fullmatch(r"data/.*\.in", name)]
    renamed = {Path(name): digest for name, digest in files.items()}
    numbered, numbers = {}, {}
    for folder, paths in groupby(inputs, key=lambda path: path.parent):
        stems = sorted(path.stem for path in paths)
        for (at, stem), ending in product(enumerate(stems, start=1), (".in", ".ans")):
            digest = renamed.pop(folder / f"{stem}{ending}", "")
            numbered[folder / f"{padded(at, len(stems))}{ending}"] = digest
            below = folder.relative_to("data")
            numbers[f"{below}/{stem}"] = f"{below}/{padded(at, len(stems))}"
    if OWN_FILE in files:
        numbered[Path(OWN_FILE)] = _digest_with(numbers, root / OWN_FILE)
    return {path.as_posix(): digest for path, digest in sorted((renamed | numbered).items())}


def _digest_with(numbers: dict[str, str], own_file: Path) -> str:
    """Return the digest of `assize.yaml` with these numbers for the tests that it names."""
    settings = yaml.safe_load(own_file.read_bytes()) or {}
    for rule in settings.get("limit_factors") or ():
        if "tests" in rule:
            rule["tests"] = [numbers.get(name, name) for name in rule["tests"]]
    text = yaml.safe_dump(settings, allow_unicode=True, sort_keys=False)
    return hashlib.sha256(text.encode()).hexdigest()
