"""What the runner and the site agree on for `--self-update`."""

import re
from collections.abc import Iterable

SITE_CHANNEL = "site"
"""A runner that names this channel of releases asks for the site's own package."""


def numbers_of(version: str) -> tuple[int, ...]:
    """Return a version such as 0.7.0 for comparing. Any other text is older than all versions."""
    if not re.fullmatch(r"[0-9]{1,9}(\.[0-9]{1,9}){1,3}", version):
        return ()
    return tuple(map(int, version.split(".")))


def oldest_first(versions: Iterable[str]) -> list[str]:
    """Return each version once, with 0.9.0 before 0.10.0."""
    return sorted(set(versions), key=lambda version: (numbers_of(version), version))
