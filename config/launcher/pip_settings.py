"""Give uv the user's settings for pip, which it does not read itself. Standard library only."""

import ast
import os
from collections.abc import Mapping

SECTIONS = ("global", "install", ":env:")
"""The parts of pip's configuration that `pip install` reads. A later one overrides an earlier one."""
VARIABLES = {
    "index-url": "UV_INDEX_URL",
    "extra-index-url": "UV_EXTRA_INDEX_URL",
    "trusted-host": "UV_INSECURE_HOST",
    "cert": "SSL_CERT_FILE",
}
"""Variables, because an address can hold a password, and every user can read a command line."""
TRANSLATED = {*VARIABLES, "find-links", "no-cache-dir"}
HARMLESS = {
    *("timeout", "default-timeout", "retries", "cache-dir", "prefer-binary"),
    *("user", "require-virtualenv", "break-system-packages", "root-user-action"),
    *("quiet", "verbose", "progress-bar", "no-color", "no-input"),
    *("disable-pip-version-check", "no-warn-script-location", "no-python-version-warning"),
    "config-file",  # pip lists that file's settings too
}
"""These decide neither where packages come from nor which are accepted."""


def read(listing: str) -> dict[str, str]:
    """Return the settings of `pip install`, from the output of `pip config list`."""
    settings = {}
    for section in SECTIONS:
        for line in listing.splitlines():
            key, _, quoted = line.partition("=")
            own_section, _, name = key.partition(".")
            # pip skips an empty value, too.
            if own_section == section and (value := ast.literal_eval(quoted)):
                settings[name] = value
    return settings


def only_for_pip(settings: Mapping[str, str]) -> list[str]:
    """Return the settings that uv would bypass, such as `no-index` or `proxy`."""
    return sorted(settings.keys() - TRANSLATED - HARMLESS)


def uv_environment(settings: Mapping[str, str]) -> dict[str, str]:
    """Return the environment in which uv takes packages from where pip would."""
    # uv's own settings could name another index, and the fallback must use the same one.
    environment = {name: value for name, value in os.environ.items() if not name.startswith("UV_")}
    environment["UV_NO_CONFIG"] = "1"
    if cache := os.environ.get("UV_CACHE_DIR"):
        environment["UV_CACHE_DIR"] = cache

    # As pip does, look in all indexes and trust the system's authorities.
    environment["UV_INDEX_STRATEGY"] = "unsafe-best-match"
    environment["UV_SYSTEM_CERTS"] = "1"
    # If uv cannot reach the index, pip must get its turn soon.
    environment["UV_HTTP_RETRIES"] = "1"

    for name, variable in VARIABLES.items():
        if name in settings:
            # A list in pip.conf can have an entry on each line.
            environment[variable] = settings[name].strip().replace("\n", " ")
    if "find-links" in settings:
        environment["UV_FIND_LINKS"] = ",".join(settings["find-links"].split())
    if "no-cache-dir" in settings:
        environment["UV_NO_CACHE"] = "1"
    return environment
