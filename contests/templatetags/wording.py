"""A class's words in templates. After `{% load i18n wording %}`, `translate` and `blocktranslate` use them where the page is a class's."""

import copy
import re

from django import template
from django.template.base import Lexer, Node, Parser, Token
from django.templatetags import i18n

from contests.models import Activity
from contests.models.options import is_class
from contests.site.wording import class_text, worded

register = template.Library()

PLACEHOLDER = re.compile(r"%\((\w+)\)s")


def contest_in(context: template.Context) -> Activity | None:
    """Return the contest that a page is about: its variable `contest`, or that of its `viewer`."""
    contest = context.get("contest") or getattr(context.get("viewer"), "contest", None)
    return contest if isinstance(contest, Activity) else None


@register.filter(name="is_class")
def is_class_filter(contest: object) -> bool:
    """Return True for a class. A template without a contest passes an empty text."""
    return isinstance(contest, Activity) and is_class(contest)


class ByKindNode(Node):
    """One text in two wordings."""

    child_nodelists = ()

    def __init__(self, for_contest: Node, for_class: Node) -> None:
        self.for_contest = for_contest
        self.for_class = for_class

    def render(self, context: template.Context) -> str:
        """Render the wording that fits."""
        if is_class(contest_in(context)):
            return self.for_class.render(context)
        return self.for_contest.render(context)


@register.simple_tag(takes_context=True, name="worded")
def worded_tag(context: template.Context, text: str) -> str:
    """Show an operators' text, which is not translated, in the words of the page's contest."""
    return worded(text, contest_in(context))


@register.tag
def translate(parser: Parser, token: Token) -> Node:
    """Compile Django's tag, and again with a class's words if the text is a literal that has any."""
    for_contest = i18n.do_translate(parser, token)
    name, text, *options = token.split_contents()
    if text[0] not in "\"'" or class_text(text) == text:
        return for_contest
    class_token = Token(token.token_type, " ".join([name, class_text(text), *options]))
    return ByKindNode(for_contest, i18n.do_translate(parser, class_token))


@register.tag
def blocktranslate(parser: Parser, token: Token) -> Node:
    """Compile Django's tag, and a copy with a class's words if the text has any."""
    for_contest = i18n.do_block_translate(parser, token)
    singular, _ = for_contest.render_token_list(for_contest.singular)
    plural, _ = for_contest.render_token_list(for_contest.plural or [])
    if class_text(singular) == singular and class_text(plural) == plural:
        return for_contest
    for_class = copy.copy(for_contest)
    for_class.singular = _class_tokens(singular)
    for_class.plural = _class_tokens(plural)
    return ByKindNode(for_contest, for_class)


def _class_tokens(message: str) -> list[Token]:
    """Return a message of gettext in a class's words, as the content of a `blocktranslate`."""
    source = PLACEHOLDER.sub(r"{{ \1 }}", class_text(message))
    return Lexer(source.replace("%%", "%")).tokenize()
