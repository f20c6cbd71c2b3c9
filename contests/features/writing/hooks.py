"""What the feature adds to the site and to contests."""

from typing import Any

from django.template import Context

from config.shared.registry import PANELS, Panel
from contests.features.writing.admin.renewing import renewal_notices
from contests.features.writing.opening import can_edit
from contests.registry import NOTICES


def _editing(page: Context) -> dict[str, Any]:
    return {"can_edit": can_edit(page["row"].version)}


def _decimals(page: Context) -> dict[str, Any]:
    warning = page["warning"]
    return {"rows_with_decimals": warning.rows if warning.kind == "exact digits" else []}


PANELS.add(Panel("operators/below a warning", "writing/allowed_error_links.html", _decimals))
PANELS.add(Panel("operators/add problems buttons", "writing/write_button.html"))
PANELS.add(Panel("operators/week buttons", "writing/week_button.html"))
PANELS.add(Panel("operators/problem links", "writing/edit_link.html", _editing))
PANELS.add(Panel("operators/problem buttons", "writing/edit_button.html", _editing))
PANELS.add(Panel("importing/failed generating", "writing/edit_solution.html"))

NOTICES.add(renewal_notices)
