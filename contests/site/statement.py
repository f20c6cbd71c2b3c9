"""A statement laid out for one reader: in the chosen language, with its samples where the author put them."""

import re
from dataclasses import dataclass
from html import unescape
from itertools import islice

from django.http import HttpRequest
from django.urls import reverse
from django.utils.html import strip_tags
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import get_language

from contests.models import Assignment
from contests.problems.statements import Sample, Statement, statement_of
from contests.problems.statements.converter.source import NEXT_SAMPLE, REMAINING_SAMPLES
from contests.problems.statements.statement import without_text
from contests.problems.statements.translations import Translation, choose, translations_of, with_handout
from contests.problems.time_factors import other_limits
from contests.site.viewer import Viewer
from judging.json_documents import read_object
from runners.agent.rules.limits import FACTORS

FIRST_HEADING = re.compile(r"\s*<h[12]\b[^>]*>(?P<text>.{1,1000}?)</h[12]>", re.DOTALL)
Numbered = list[tuple[int, Sample]]


@dataclass(frozen=True, slots=True)
class StatementView:
    """A problem's statement in all languages, and the one that this reader gets."""

    statement: Statement
    translations: list[Translation]
    translation: Translation | None
    title: str
    other_limits: dict[str, list[str]]


def statement_view(request: HttpRequest, viewer: Viewer, task: Assignment) -> StatementView:
    problems = viewer.problem_set
    version = problems.versions.get(task.id)
    statement = statement_of(version, task.lane.config) if version else Statement()
    if task.id in problems.hidden_statements and not viewer.access.early:
        statement = without_text(statement)
    with_uploads = task if getattr(task, "has_pdfs", True) else None
    statement = with_handout(statement, with_uploads)
    translations = translations_of(statement, with_uploads)
    chosen = choose(translations, request.GET.get("language", ""), get_language() or "")
    config = read_object(task.lane.config)
    limits = other_limits(statement, config, problems.languages_by_letter[task.slug]) if FACTORS in config else {}
    return StatementView(statement, translations, chosen, task.problem.title, limits)


@dataclass(frozen=True, slots=True)
class Layout:
    """The pieces of the text, each with the samples that follow it, and the samples that are left for the end."""

    pieces: list[tuple[SafeString, Numbered]]
    samples: Numbered


def layout_of(view: StatementView, slug: str, letter: str) -> Layout:
    samples = enumerate(view.statement.samples, 1)
    if not (view.translation and view.translation.page):
        return Layout([], list(samples))
    pictures = reverse("statement_picture", args=[slug, letter, "-"]).removesuffix("-")
    html = _without_title(view.translation.page.html, view.title)
    html = html.replace('<img src="', f'<img src="{pictures}')
    parts = re.split(f"({NEXT_SAMPLE}|{REMAINING_SAMPLES})", html)
    counts = [1 if mark == NEXT_SAMPLE else None for mark in parts[1::2]]
    pieces = [(mark_safe(text), list(islice(samples, count))) for text, count in zip(parts[::2], [*counts, 0], strict=True)]
    return Layout(pieces, list(samples))


def _without_title(html: str, title: str) -> str:
    """Remove a first heading that only repeats the title, which the page shows already."""
    heading = FIRST_HEADING.match(html)
    if heading is None:
        return html
    words = unescape(strip_tags(heading["text"])).casefold().split()
    return html[heading.end() :] if words == title.casefold().split() else html
