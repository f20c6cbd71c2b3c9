"""The places of a page at which other apps show their panels."""

from django import template
from django.utils.safestring import SafeString

from config.shared.registry import PANELS

register = template.Library()


@register.simple_tag(takes_context=True)
def panels(context: template.Context, place: str, /, **more: object) -> SafeString:
    """Include the template of each panel at this place. `more` are further variables for them."""
    assert context.template is not None
    rendered = []
    for panel in PANELS:
        if panel.place == place:
            included = context.template.engine.get_template(panel.template)
            with context.push(more), context.push(panel.facts(context) if panel.facts else {}):
                rendered.append(included.render(context))
    return SafeString("".join(rendered))
