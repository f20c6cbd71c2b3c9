"""Forms that an operator opened many steps ago, and sends only now."""

from contextlib import suppress
from dataclasses import dataclass

from bs4 import Tag
from django.test import Client

from tests.support.pages.open_forms import values_in

MARKS = {"form_token", "form_key", "opened", "seen", "confirm", "reason"}
SHOW_STORED_VALUES = ("/settings/", "/adjust/", "/change-times/")


@dataclass
class Tab:
    operator: Client
    form: Tag
    opened_in_step: int


def stored_values(form: Tag) -> dict[str, object]:
    return {name: value for name, value in values_in(form).items() if name not in MARKS}


def _is_same(typed: object, shown: object) -> bool:
    if isinstance(typed, bool):
        return typed == (shown not in ("", "False", None, False))
    with suppress(TypeError, ValueError):
        return float(typed) == float(shown)
    return str(typed) == str(shown)


def _names(form: Tag) -> set[tuple[str, str]]:
    """Return its fields, and the choices of its lists."""
    fields = {(field["name"], "") for field in form.select("[name]") if field["name"] not in MARKS}
    return fields | {(choice["name"], option["value"]) for choice in form.select("select") for option in choice.select("option")}


def typing_in(tab: Tab, fresh: Tag, wanted: dict[str, object]) -> dict[str, object] | None:
    """Return what a person types into the old form to get what is `wanted`: only the values that are to change.

    None if that cannot be said there, because the form has other fields or shows a wanted value already.
    """
    if _names(tab.form) != _names(fresh):
        return None
    shown, stored = values_in(tab.form), values_in(fresh)
    typed = {name: value for name, value in wanted.items() if not _is_same(value, stored.get(name, ""))}
    if any(_is_same(value, shown.get(name, "")) for name, value in typed.items()):
        return None
    return typed
