"""Let an app add acts, columns or filters to pages that a lower one has registered."""

from collections.abc import Callable
from typing import Any, TypeVar

from django.contrib import admin
from django.db.models import Model
from unfold.enums import ActionVariant

from config.shared.admin.base import Page

P = TypeVar("P", bound=type[Page])


def extend(model: type[Model]) -> Callable[[P], P]:
    """Decorate a subclass of a model's pages. It is laid over what is registered by now, so several apps can extend one model.

    Its `actions_detail` and `list_filter` name only its own, and join those that are there.
    """

    def decorate(extension: P) -> P:
        present: Any = type(admin.site.get_model_admin(model))
        own = vars(extension)
        joined = {"list_filter": [*present.list_filter, *own.get("list_filter", ())]}
        pages: Any = type(present.__name__, (extension, present), joined)
        pages.actions_detail = _buttons(pages, present.actions_detail, own.get("actions_detail", ()))
        admin.site.unregister(model)
        admin.site.register(model, pages)
        return extension

    return decorate


def _buttons(pages: type[Page], present: list[str], added: list[str]) -> list[str]:
    """Put a new primary act first, and any other before the dangerous ones at the end."""
    buttons = list(present)
    for name in added:
        place = 0 if getattr(pages, name).variant is ActionVariant.PRIMARY else len(buttons)
        while place and getattr(pages, buttons[place - 1]).variant is ActionVariant.DANGER:
            place -= 1
        buttons.insert(place, name)
    return buttons
