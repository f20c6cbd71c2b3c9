"""How the environment's variables are read: by django-environ, and a mistyped value is refused in a sentence."""

from dataclasses import fields
from datetime import timedelta
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from environ import Env

env = Env()

SWITCH = dict.fromkeys(("1", "true", "yes", "on"), True) | dict.fromkeys(("0", "false", "no", "off"), False)


def switch(name: str, *, default: bool = False) -> bool:
    """Return True if this variable is on. django-environ takes every unknown word for "off": a mistyped lock would stay open."""
    text = env.str(name, "").strip().lower()
    if text and text not in SWITCH:
        raise ImproperlyConfigured(f"{name} must be 1, true, yes or on, or 0, false, no or off; not {text!r}.")
    return SWITCH.get(text, default)


def number(name: str, default: int) -> int:
    """Return the whole number in this variable. Raises ImproperlyConfigured."""
    try:
        given: int = env.int(name, default)
    except ValueError:
        given = -1
    if given < 0:
        raise ImproperlyConfigured(f"{name} must be a whole number, not {env.str(name)!r}.")
    return given


def channel_max_bytes() -> int:
    """ASSIZE_CHANNEL_MAX_BYTES: the longest message and frame on the runner channel; the server's own worker asks too."""
    return number("ASSIZE_CHANNEL_MAX_BYTES", 64 * 1024 * 1024)


def limits_from_environment(limits: Any) -> dict[str, Any]:
    """Return a value for each field of a dataclass: from ASSIZE_<NAME>, or ASSIZE_<NAME>_SECONDS for a length of time."""
    given: dict[str, Any] = {}
    for field in fields(limits):
        variable = f"ASSIZE_{field.name.upper()}"
        default: Any = field.default
        if isinstance(default, timedelta):
            given[field.name] = timedelta(seconds=number(f"{variable}_SECONDS", int(default.total_seconds())))
        else:
            given[field.name] = number(variable, default)
    return given
