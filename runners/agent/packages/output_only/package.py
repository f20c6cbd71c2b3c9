"""An unpacked `output-only@1` package: laid out as one of `standard-io@1`, with less to configure."""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from runners.agent.packages.output_only import TYPE
from runners.agent.packages.standard_io import package
from runners.agent.packages.standard_io.config import OLD_TYPE, Config, read_groups, read_jury, type_said
from runners.agent.packages.standard_io.package import Package
from runners.agent.rules.judgement import OUTPUT_BYTES, RunLimits
from runners.agent.rules.limits import MAX_OUTPUT, MIN_MEMORY, Allowance
from runners.agent.rules.validation import Reading

TOP = OLD_TYPE | {"type", "groups", "checker", "limits"}


def read_package(root: Path, *, notes: tuple[str, ...] = ()) -> Package:
    """Read the package unpacked at `root`; `notes` are those of the unpacking. Raises Invalid with every fault found."""
    return package.read_package(root, notes=notes, read=_read_config)


def _read_config(document: Any, reading: Reading) -> Config:
    top = reading.members(document, "config", known=TOP, required=frozenset({"groups"}))
    if type_said(top) not in {TYPE, None}:
        reading.fault("config.type", f"must be {TYPE!r}")
    if isinstance(document, Mapping) and "interactor" in document:
        reading.fault("config.interactor", "there is nobody to talk to: no program of a participant is run")
    limits = reading.members(top.get("limits", {}), "config.limits", known=frozenset({"outputBytes"}))
    output = reading.whole(limits.get("outputBytes", OUTPUT_BYTES), "config.limits.outputBytes", low=1, high=MAX_OUTPUT)
    return Config(
        allowance=Allowance(RunLimits(1, MIN_MEMORY, output), {}, ()),
        groups=read_groups(reading.items(top.get("groups", []), "config.groups"), reading),
        checker=read_jury(top, "checker", reading),
        interactor=None,
        wants_answers=True,
    )
