"""Fill in an operator's dialog as a browser does."""

from tests.support.pages.reading import elements


def filled(page) -> dict[str, str]:
    """Return what the dialog's input fields send when nobody touches them."""
    fields = elements(page, "#dialog input[name]:not([type=checkbox]), #dialog input[checked]")
    return {field["name"]: field.get("value", "on" if field.has_attr("checked") else "") for field in fields}
