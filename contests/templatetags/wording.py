"""The words of a contest's kind in templates. After `{% load i18n wording %}`, `translate` and `blocktranslate` fill in `$team`."""

import copy
from collections.abc import Mapping

from django import template
from django.template.base import Node, Parser, Token, TokenType
from django.templatetags import i18n

from config.shared.words import filled
from contests.models import Activity
from contests.models.options import has_balloons, is_class, kind_of
from contests.site.wording import WORDS, worded

register = template.Library()


def contest_in(context: template.Context) -> Activity | None:
    """Return the contest that a page is about: its variable `contest`, or that of its `viewer`."""
    contest = context.get("contest") or getattr(context.get("viewer"), "contest", None)
    return contest if isinstance(contest, Activity) else None


@register.filter(name="is_class")
def is_class_filter(contest: object) -> bool:
    """Return True for a class. A template without a contest passes an empty text."""
    return isinstance(contest, Activity) and is_class(contest)


@register.filter(name="has_balloons")
def has_balloons_filter(contest: object) -> bool:
    return has_balloons(contest if isinstance(contest, Activity) else None)


@register.filter(name="kind")
def kind_filter(contest: object) -> str:
    """Return the kind of a contest, for the key of a cached fragment that has its words."""
    return kind_of(contest if isinstance(contest, Activity) else None)


class ByKindNode(Node):
    """One text in the words of each kind of contest."""

    child_nodelists = ()

    def __init__(self, by_kind: Mapping[str, Node]) -> None:
        self.by_kind = by_kind

    def render(self, context: template.Context) -> str:
        """Render the wording that fits."""
        return self.by_kind[kind_of(contest_in(context))].render(context)


@register.simple_tag(takes_context=True, name="worded")
def worded_tag(context: template.Context, text: str) -> str:
    """Show an operators' text, which is not translated, in the words of the page's contest."""
    return worded(text, contest_in(context))


@register.tag
def translate(parser: Parser, token: Token) -> Node:
    """Compile Django's tag, once for each kind if its text has placeholders."""
    if "$" not in token.contents:
        return i18n.do_translate(parser, token)
    tokens = {kind: _filled_token(token, words) for kind, words in WORDS.items()}
    return ByKindNode({kind: i18n.do_translate(parser, one) for kind, one in tokens.items()})


@register.tag
def blocktranslate(parser: Parser, token: Token) -> Node:
    """Compile Django's tag, and copy it for each kind if its text has placeholders."""
    node = i18n.do_block_translate(parser, token)
    if not any("$" in piece.contents for piece in (*node.singular, *node.plural)):
        return node
    by_kind = {}
    for kind, words in WORDS.items():
        by_kind[kind] = own = copy.copy(node)
        own.singular = [_filled_token(piece, words) for piece in node.singular]
        own.plural = [_filled_token(piece, words) for piece in node.plural]
    return ByKindNode(by_kind)


def _filled_token(token: Token, words: Mapping[str, str]) -> Token:
    if token.token_type is TokenType.VAR:
        return token
    return Token(token.token_type, filled(token.contents, words))
