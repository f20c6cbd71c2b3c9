"""Let an app add actions, filters and columns to the admin of a model that a lower app has registered."""

from collections import defaultdict
from collections.abc import Callable, Sequence
from typing import Any

from django.contrib import admin
from django.core.exceptions import ImproperlyConfigured
from django.db.models import Model, Q, QuerySet
from django.http import HttpRequest
from unfold.enums import ActionVariant


class AdminExtension:
    """Its lists name only its own methods and filters. They join those of `model_admin`, and its methods follow that admin's."""

    actions: Sequence[str] = ()
    actions_detail: Sequence[str] = ()
    list_filter: Sequence[Any] = ()
    list_display: Sequence[str] = ()
    list_display_before = ""
    """The column before which its own stand. Without one, they come last."""
    readonly_fields: Sequence[str] = ()
    organization_path: str | None = None

    def __init__(self, model_admin: Any) -> None:
        self.model_admin = model_admin

    def get_queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        return queryset

    def prepare_objects(self, request: HttpRequest, objects: list[Any]) -> None:
        """Add to the objects of a page what its columns need."""

    def get_search_condition(self, term: str) -> Q:
        """Return the further rows that a search of the jobs finds. An empty condition adds none."""
        return Q()

    def get_names(self) -> set[str]:
        return {*self.actions, *self.actions_detail, *self.list_display, *self.readonly_fields}

    def install(self) -> None:
        """Add all this to the admin's instance, where Django and Unfold look it up."""
        target = self.model_admin
        target.extensions.append(self)
        for name in self.get_names():
            if not hasattr(target, name):
                setattr(target, name, getattr(self, name))
        if self.actions:
            target.actions = _inserted(target.actions or (), self.actions, place=0)
        for name in self.actions_detail:
            target.actions_detail = with_button(target, target.actions_detail, name)
        target.list_filter = _inserted(target.list_filter, self.list_filter)
        columns = list(target.list_display)
        place = columns.index(self.list_display_before) if self.list_display_before in columns else None
        target.list_display = _inserted(columns, self.list_display, place=place)
        target.readonly_fields = _inserted(target.readonly_fields, self.readonly_fields)
        if target.fields:
            target.fields = _inserted(target.fields, self.readonly_fields)
        target.organization_path = target.organization_path or self.organization_path


EXTENSIONS: dict[type[Model], list[type[AdminExtension]]] = defaultdict(list)
"""They are kept, because a site may register a model again with a class of its own."""


def register_extension[E: type[AdminExtension]](model: type[Model]) -> Callable[[E], E]:
    """Decorate an `AdminExtension`. Several apps can extend one model."""

    def register(extension_class: E) -> E:
        extension = extension_class(admin.site.get_model_admin(model))
        taken = sorted(name for name in extension.get_names() if hasattr(extension.model_admin, name))
        if taken:
            raise ImproperlyConfigured(f"The admin of {model.__name__} has {', '.join(taken)} already. Choose another name.")
        extension.install()
        EXTENSIONS[model].append(extension_class)
        return extension_class

    return register


def with_button(model_admin: Any, buttons: Sequence[str], name: str) -> list[str]:
    """Put a new primary action first, and any other before the dangerous ones at the end."""
    place = 0 if _variant(model_admin, name) is ActionVariant.PRIMARY else len(buttons)
    while place and _variant(model_admin, buttons[place - 1]) is ActionVariant.DANGER:
        place -= 1
    return _inserted(buttons, [name], place=place)


def _variant(model_admin: Any, button: object) -> ActionVariant | None:
    method: Any = getattr(model_admin, str(button), None)
    return method.dialog_action.variant if hasattr(method, "dialog_action") else None


def _inserted(present: Sequence[Any], added: Sequence[Any], *, place: int | None = None) -> list[Any]:
    place = len(present) if place is None else place
    new = [item for item in added if item not in present]
    return [*present[:place], *new, *present[place:]]
