"""A problem's statement in each language, and whether it is complete."""

from dataclasses import dataclass
from enum import StrEnum
from functools import lru_cache

from django.conf.locale import LANG_INFO

from contests.models import Assignment, StatementPdf
from contests.models.problems import HANDOUT
from contests.problems.statements.background import pages_of
from contests.problems.statements.cache import Download
from contests.problems.statements.contents import KEPT, extracted, statement_of
from contests.problems.statements.conversion import Page, Pages
from contests.problems.statements.statement import Statement
from judging.files import blob_name
from judging.models import ProblemVersion
from runners.agent.problem_types import PACKAGE_TYPES

MOST_NOTES = 30


class State(StrEnum):
    """Whether teams can read the whole statement."""

    CONVERTING = "converting"
    INCOMPLETE = "incomplete"
    READABLE = "readable"
    MISSING = "missing"


@dataclass(frozen=True, slots=True)
class Readability:
    """`notes` tell the director what was dropped or guessed."""

    state: State
    notes: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Translation:
    """A statement in one language. Teams read the page if there is one, else the PDF."""

    language: str
    state: State
    page: Page | None = None
    pdf: Download | None = None
    notes: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        """Return the language's own name for itself."""
        base, _, region = self.language.partition("-")
        known = LANG_INFO[base].get("name_local") if base in LANG_INFO else None
        name = str(known or {"zh": "中文", "und": "PDF"}.get(base, base))
        return f"{name} ({region.upper()})" if region else name


def readability(version: ProblemVersion | None, task: Assignment | None = None) -> Readability:
    """Tell whether teams can read the whole statement in all its languages. With `task`, its uploaded PDFs count. Starts the conversion."""
    statement = with_handout(statement_of(version) if version else Statement(), task)
    found = translations_of(statement, task)
    notes = [*(note for one in found for note in one.notes), *statement.notes]
    if len(notes) > MOST_NOTES:
        notes[MOST_NOTES:] = [f"And {len(notes) - MOST_NOTES} more."]
    return Readability(min((one.state for one in found), key=list(State).index, default=State.MISSING), tuple(notes))


def with_handout(statement: Statement, task: Assignment | None) -> Statement:
    """Return what was uploaded for teams, if the problem has no package that Assize reads."""
    if task is None or task.problem.problem_type in PACKAGE_TYPES:
        return statement
    uploaded = task.statement_pdfs.filter(language=HANDOUT)
    sha256 = uploaded.values_list("file__sha256", flat=True).first()
    return _handout(sha256) if sha256 else statement


@lru_cache(maxsize=KEPT)
def _handout(sha256: str) -> Statement:
    return extracted(sha256, HANDOUT)


def translations_of(statement: Statement, task: Assignment | None) -> list[Translation]:
    """Return all languages. An uploaded PDF replaces the package's statement in its language; one without a language replaces all."""
    found = {row.language: _uploaded(row) for row in task.statement_pdfs.select_related("file")} if task else {}
    found.pop(HANDOUT, None)
    if "" not in found:
        pages = pages_of(statement)
        found = {text.language: _packaged(statement, text.language, pages) for text in statement.texts} | found
    return [found[language] for language in sorted(found)]


def choose(translations: list[Translation], *wanted: str) -> Translation | None:
    """Return the first wanted language that has something to read, else English, else any."""
    usable = [one for one in translations if one.page or one.pdf] or translations
    for language in (*filter(None, wanted), "en"):
        related = [one for one in usable if one.language.partition("-")[0] == language.lower().partition("-")[0]]
        if related:
            return next((one for one in related if one.language == language.lower()), related[0])
    return usable[0] if usable else None


def _uploaded(row: StatementPdf) -> Translation:
    note = f"Teams read the uploaded {row.file.name} in place of the package's statement{row.language and f' ({row.language})'}."
    pdf = Download(row.file.name, blob_name(row.file.sha256), row.file.size_bytes)
    return Translation(row.language or "und", State.READABLE, pdf=pdf, notes=(note,))


def _packaged(statement: Statement, language: str, pages: Pages | None) -> Translation:
    text = next((text for text in statement.texts if text.language == language and text.kind != "pdf"), None)
    pdf, fault = statement.pdfs.get(language), statement.pdf_faults.get(language)
    has_good_pdf = pdf is not None and not fault
    notes: tuple[str, ...] = (f"{pdf.name}: {fault}",) if pdf and fault else ()
    if text is None or (text.kind == "txt" and has_good_pdf):
        return Translation(language, State.READABLE if has_good_pdf else State.INCOMPLETE, None, pdf, notes)
    if pages is None:
        return Translation(language, State.CONVERTING, None, pdf, notes)
    page = pages[text.name]
    notes += tuple(f"{text.name}: {note}" for note in (*page.losses, *page.notes))
    if page.losses and has_good_pdf:
        return Translation(language, State.READABLE, None, pdf, (f"Teams read the PDF, because {text.name} makes no whole page.", *notes))
    if not page.html:
        return Translation(language, State.INCOMPLETE, None, pdf, notes)
    return Translation(language, State.INCOMPLETE if page.losses else State.READABLE, page, pdf if has_good_pdf else None, notes)
