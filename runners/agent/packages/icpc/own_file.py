"""Read `assize.yaml`, in which an ICPC package says what the format has no words for. Converted packages have one."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from runners.agent.errors import Invalid
from runners.agent.packages.features import FEATURES, LIMIT_FACTORS, TESTS_TO_GENERATE
from runners.agent.packages.icpc.generating_plan import read_plan
from runners.agent.packages.icpc.limit_factors import LimitFactors, read_limit_factors
from runners.agent.packages.icpc.scoring import Folder
from runners.agent.rules.validation import Reading
from runners.agent.rules.yaml_documents import parse_yaml

OWN_FILE = "assize.yaml"


@dataclass(frozen=True, slots=True)
class Declared:
    """What the file says."""

    subtasks: frozenset[str] = frozenset()
    """The folders that are one subtask each, although they add up the folders in them."""

    features: frozenset[str] = frozenset()
    """What a runner must have to judge the package."""

    limit_factors: LimitFactors = field(default_factory=LimitFactors)


def read_declared(root: Path, tree: Folder, reading: Reading) -> Declared:
    """Return what the package at `root` declares. Faults go to `reading`."""
    path = root / OWN_FILE
    if not path.is_file():
        return Declared()
    try:
        document = parse_yaml(path.read_bytes(), OWN_FILE)
    except Invalid as error:
        reading.faults += error.faults
        return Declared()
    members = reading.members(document or {}, OWN_FILE, known=frozenset({"subtasks", "features", "limit_factors"}))
    factors = read_limit_factors(members.get("limit_factors", []), f"{OWN_FILE}: limit_factors", reading)
    # A runner without the feature would judge by the general limits.
    features = _names(members, "features", reading) | ({LIMIT_FACTORS} if factors.rules else set())
    declared = Declared(_names(members, "subtasks", reading), features, factors)
    for name in sorted(declared.subtasks - {folder.name for folder in tree.folders}):
        reading.fault(f"{OWN_FILE}: subtasks", f"{name[:100]!r} is not a group of tests in data/")
    for name in sorted(declared.features - FEATURES - {TESTS_TO_GENERATE}):
        reading.fault(f"{OWN_FILE}: features", f"this version of Assize does not have {name[:100]!r}")
    if TESTS_TO_GENERATE in declared.features:
        try:
            read_plan(root)
        except Invalid as error:
            reading.faults += error.faults
    return declared


def _names(members: Mapping[str, Any], key: str, reading: Reading) -> frozenset[str]:
    where = f"{OWN_FILE}: {key}"
    return frozenset(reading.text(name, where) for name in reading.items(members.get(key, []), where))
