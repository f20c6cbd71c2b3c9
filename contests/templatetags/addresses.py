"""The tag `url` of every template. It is Django's, but finds each address once: a team's page has about forty."""

from functools import lru_cache
from uuid import UUID

from django import template
from django.conf import settings
from django.template import defaulttags
from django.template.base import Parser, Token
from django.urls import NoReverseMatch, get_script_prefix, get_urlconf, reverse
from django.utils.html import conditional_escape

register = template.Library()

PLAIN = (str, int, UUID)
"""An argument of these types is its own text. Others, such as models, may change."""


@register.tag
def url(parser: Parser, token: Token) -> template.Node:
    """Compile Django's tag."""
    return AddressNode(defaulttags.url(parser, token))


class AddressNode(template.Node):
    """Answers the usual case, and leaves everything else to Django's node: namespaces, named arguments and errors."""

    child_nodelists = ()

    def __init__(self, usual: defaulttags.URLNode) -> None:
        self._usual = usual

    def render(self, context: template.Context) -> str:
        address = self._address(context)
        if address is None:
            return self._usual.render(context)
        if self._usual.asvar:
            context[self._usual.asvar] = address
            return ""
        return conditional_escape(address) if context.autoescape else address

    def _address(self, context: template.Context) -> str | None:
        name = self._usual.view_name.resolve(context)
        if self._usual.kwargs or not isinstance(name, str) or ":" in name:
            return None
        arguments = [argument.resolve(context) for argument in self._usual.args]
        if not all(isinstance(argument, PLAIN) for argument in arguments):
            return None
        return _kept_address(name, *arguments)


def address_of(name: str, *arguments: str | int | UUID) -> str:
    """Return the address of a route. Raises NoReverseMatch."""
    return _kept_address(name, *arguments) or reverse(name, args=arguments)


def _kept_address(name: str, *arguments: str | int | UUID) -> str | None:
    return _reversed(get_urlconf() or settings.ROOT_URLCONF, get_script_prefix(), name, *arguments)


@lru_cache(maxsize=20_000, typed=True)
def _reversed(urlconf: str, _prefix: str, name: str, *arguments: str | int | UUID) -> str | None:
    try:
        return reverse(name, urlconf, args=arguments)
    except NoReverseMatch:
        return None
