"""Read the settings of the driver that a package of unit tests includes."""

import json
from dataclasses import dataclass
from pathlib import Path

DRIVER_SETTINGS = "include/python/assize_tests.json"
MAX_BYTES = 16 << 20


@dataclass(frozen=True, slots=True)
class DriverSettings:
    """The defaults are those of every other package, and of one that 0.8.0 has written."""

    expected: tuple[str, ...] = ()
    """The files that pupils write."""

    ignored: tuple[str, ...] = ()
    """A submitted file with such a name would replace a part of the tests."""

    hidden: tuple[str, ...] = ()
    """The tests of which pupils read only the points."""

    compiles_first: bool = False
    shows_printed: bool = False
    """True if standard error has all that a test printed, and pupils may read its end."""


def read_driver_settings(root: Path) -> DriverSettings:
    """The driver itself reports settings that cannot be read."""
    if not (root / DRIVER_SETTINGS).is_file():
        return DriverSettings()
    try:
        with (root / DRIVER_SETTINGS).open("rb") as file:
            settings = json.loads(file.read(MAX_BYTES))
        return DriverSettings(
            expected=tuple(map(str, settings["expected"])),
            ignored=tuple(map(str, settings.get("ignored", ()))),
            hidden=tuple(map(str, settings.get("hidden", ()))),
            compiles_first=settings.get("compiles_first") is True,
            shows_printed=settings.get("shows_printed") is True,
        )
    except (ValueError, LookupError, TypeError, RecursionError):
        return DriverSettings()
