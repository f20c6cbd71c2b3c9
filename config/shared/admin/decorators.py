"""Declare an action or a column of a `ModelAdmin`.

Unfold's own `@action` runs on GET unless it has a dialog, so all that changes something is a `@dialog_action`.
"""

from collections.abc import Callable, Sequence
from dataclasses import KW_ONLY, dataclass
from typing import Any, Literal

from unfold.decorators import display
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.forms import ActionForm, ReasonForm
from config.shared.contests import contests


@dataclass(frozen=True)
class DialogTexts:
    """The label of a button, the text of its dialog, and the label of the button that confirms."""

    description: str
    help_text: str
    form_submit_text: str = "Save"

    def get_context(self, form: ActionForm, variant: ActionVariant = ActionVariant.DEFAULT) -> dict[str, Any]:
        """Return the form, and these texts in the words of its contest."""
        texts = {"title": self.description, "text": self.help_text, "submit": self.form_submit_text}
        dialog = {name: contests().worded(text, form.own_contest) for name, text in texts.items()}
        return {"dialog": {**dialog, "variant": variant.value}, "form": form}


@dataclass(frozen=True)
class dialog_action(DialogTexts):  # noqa: N801 - a decorator, as Django's `cached_property` is
    """Mark `method(self, request, obj, form)`, which is called once its form is valid. It returns a message, or raises a Refusal.

    Name the method in `actions_detail` for a row's page, in `actions` for the selected rows, or in both.
    In `actions_list` it is about no row, and `obj` is None. Outside a selection, it can also return a `Secret` or a `Redirect`.
    """

    _: KW_ONLY
    permissions: Sequence[str]
    """All are needed. As in Unfold, each is "app.codename", or "change" for `has_change_permission`."""
    form_class: type[ActionForm] = ReasonForm
    icon: str | None = None
    """For Unfold's header. The buttons of `{% acts %}` have none."""
    variant: ActionVariant = ActionVariant.DEFAULT
    is_available: Callable[[Any], bool] = lambda obj: True
    """Says if a row in this state shows the button. The method must still refuse what it cannot do."""
    bulk: DialogTexts | None = None
    """Other texts for a selection."""
    bulk_message: str = ""
    """One answer for several objects that have a `name`, with {} in place of the names."""
    skips: Callable[[Any], str] = lambda obj: ""
    """Says why an object of a selection is left out, if it is."""
    all_at_once: bool = False
    """For an action that is only in `actions`: call the method once, with the list of selected objects."""
    takes_list: bool = False
    """Call the method with a list, also on a row's page. It changes all the objects together, and returns a message for each.

    Or it returns an `Afterwards` for each, which all share one second step.
    """
    redirect_to: Literal["change", "changelist"] = "change"
    site_wide: bool = False
    """It tells of runners or pools, so it is closed to accounts that see one organization only."""
    atomic: bool = True
    """On a contest, the method is one change: it may only write to the database, and can be called twice.

    With False it has transactions of its own, and passes what can alter points or secrets to `change_from`.
    """

    def __call__[M: Callable[..., Any]](self, method: M) -> M:
        method.dialog_action = self  # type: ignore[attr-defined]
        return method


def column(title: str, of: Callable[[Any], object] | str, *, ordering: str | None = None) -> Any:
    """Return a column for `list_display`, which shows what `of` returns for a row, or the template that it names."""

    @display(description=title, ordering=ordering)
    def cell(_model_admin: Any, obj: Any) -> object:
        return html.part(of, row=obj) if isinstance(of, str) else of(obj)

    return cell
