"""Parts of busy pages that are rendered once for the same values. Django's cache is left to the limits on guessing.

Such a part sees nothing but its values, so it cannot be stale.
"""

from collections.abc import Hashable, Mapping
from datetime import UTC
from functools import lru_cache

from django import template
from django.db.models import Model
from django.template.base import FilterExpression, NodeList, Parser, Token, token_kwargs
from django.template.loader import render_to_string
from django.utils.timezone import get_current_timezone_name, override
from django.utils.translation import get_language

from contests.models.options import is_class
from contests.templatetags.wording import contest_in

register = template.Library()

MOST_RENDERINGS = 2000
"""Each `remember` keeps so many renderings."""
LONGEST_RENDERING = 4000
"""It keeps none with more characters. A value can be an address, which is as long as a reader likes."""


@register.simple_tag
def include_cached(name: str, **values: Hashable) -> str:
    """Include a template that sees only these values."""
    return _rendered(name, get_language(), get_current_timezone_name(), **values)


@lru_cache(maxsize=500)
def _rendered(name: str, _language: str | None, _zone: str, **values: Hashable) -> str:
    return render_to_string(name, values)


@register.tag
def remember(parser: Parser, token: Token) -> template.Node:
    """Compile `{% remember name=value %}`. Up to `{% endremember %}`, the template sees only these values.

    They must never change. The part has the page's language and a class's words, and its times are in UTC.
    """
    _name, *arguments = token.split_contents()
    values = token_kwargs(arguments, parser)
    if arguments:
        raise template.TemplateSyntaxError("remember takes only name=value.")
    body = parser.parse(["endremember"])
    parser.delete_first_token()
    return RememberNode(values, body)


class RememberNode(template.Node):
    """One `remember` of a template, with its renderings."""

    def __init__(self, values: Mapping[str, FilterExpression], body: NodeList) -> None:
        self.values = values
        self.nodelist = body
        self._kept: dict[Hashable, str] = {}

    def render(self, context: template.Context) -> str:
        values = {name: value.resolve(context) for name, value in self.values.items()}
        in_class = bool(context.get("in_class")) or is_class(contest_in(context))
        # 1 and True are equal, and so are a text and the same text as safe HTML.
        key = (in_class, get_language(), *values.values(), *map(type, values.values()))
        if (kept := self._kept.get(key)) is not None:
            return kept
        if any(isinstance(value, Model) for value in values.values()):
            raise TypeError("A model is equal to its older self, so pass its fields to remember.")
        with override(UTC):
            rendered = self.nodelist.render(context.new({**values, "in_class": in_class}))
        if len(self._kept) >= MOST_RENDERINGS:
            self._kept.clear()
        if len(rendered) <= LONGEST_RENDERING:
            self._kept[key] = rendered
        return rendered
