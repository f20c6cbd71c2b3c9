"""The names by which a feature written for 0.5.0 builds its pages. No code of ours uses them.

`config/earlier_names.py` leads the modules `actions`, `base` and `extending` here.
"""

from collections.abc import Callable, Mapping
from functools import wraps
from typing import Any

from django.contrib import admin
from django.db.models import Model
from django.http import HttpRequest

from config.shared.admin.action_views import ActionResult, Redirect, Secret
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.extensions import with_button
from config.shared.admin.forms import ActionForm, NoteForm, ReasonForm
from config.shared.admin.options import BaseAdmin
from config.shared.signing import actor

__all__ = ["Dialog", "Done", "Made", "Note", "Page", "Reason", "Said", "Secret", "act", "actor", "column", "extend"]

Done = ActionResult
Made = Redirect
Said = Mapping[str, Any]
ARGUMENTS = {"fits": "is_available", "then": "redirect_to", "shared": "site_wide"}
ATTRIBUTES = {"effects": "get_summary", "refusal": "get_refusal", "readers": "reason_help_text", "named": "object_name"}


class Dialog(ActionForm):
    def __init_subclass__(cls) -> None:
        for earlier, present in ATTRIBUTES.items():
            if earlier in vars(cls):
                setattr(cls, present, vars(cls)[earlier])

    def __init__(self, *args: Any, row: Any, **kwargs: Any) -> None:
        self.row = row
        super().__init__(*args, obj=row, **kwargs)


class Reason(Dialog, ReasonForm):
    pass


class Note(Dialog, NoteForm):
    pass


class _ObjAsRow(ActionForm):
    def __init__(self, *args: Any, obj: Any, **kwargs: Any) -> None:
        super().__init__(*args, row=obj, **kwargs)  # type: ignore[call-arg]


class Page(BaseAdmin):
    list_filter_submit = False

    def get_limit_filter(self, limit: Any) -> Any:
        # Ignoring a page's own narrower limit would show a colleague more.
        return self.within(limit)

    def within(self, limit: Any) -> Any:
        return super().get_limit_filter(limit)

    def prepare_objects(self, request: HttpRequest, objects: list[Any]) -> None:
        if hasattr(self, "complete"):
            self.complete(objects)


def act(title: str, *, permission: str, text: str, submit: str, form: Any = Reason, is_long: bool = False, **options: Any) -> Any:
    if issubclass(form, Dialog):
        form = type(form.__name__, (_ObjAsRow, form), {})
    options = {ARGUMENTS.get(name, name): value for name, value in options.items()}
    declare = dialog_action(title, text, submit, permissions=[permission], form_class=form, atomic=not is_long, **options)

    def decorate(method: Callable[..., Done]) -> Callable[..., Done]:
        @wraps(method)
        def with_cleaned_data(self: Any, request: HttpRequest, obj: Any, form: ActionForm) -> Done:
            return method(self, request, obj, form.cleaned_data)

        return declare(with_cleaned_data)

    return decorate


def extend(model: type[Model]) -> Callable[[type], type]:
    """Lay a subclass of a model's admin over what is registered. Its `actions_detail` and `list_filter` join those that are there."""

    def decorate(extension: type) -> type:
        present: Any = admin.site.get_model_admin(model)
        joined: Any = type(type(present).__name__, (extension, type(present)), {})
        joined.list_filter = [*present.list_filter, *vars(extension).get("list_filter", ())]
        joined.actions_detail = present.actions_detail
        admin.site.unregister(model)
        admin.site.register(model, joined)
        registered: Any = admin.site.get_model_admin(model)
        for name in vars(extension).get("actions_detail", ()):
            joined.actions_detail = registered.actions_detail = with_button(registered, registered.actions_detail, name)
        return extension

    return decorate
