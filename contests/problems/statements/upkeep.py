"""Convert the statements of stored problems before anybody asks for them, and remove what deleted problems left."""

import structlog

from contests.models import Assignment
from contests.models.problems import HANDOUT, StatementPdf
from contests.problems.statements import cache
from contests.problems.statements.background import ask_for_pages
from contests.problems.statements.contents import KEPT, statement_of
from contests.problems.statements.conversion import pages_folder
from contests.problems.statements.statement import Statement, contents_folder
from contests.visibility.access import ended_now
from judging.files.facts import fill_missing_facts
from judging.models import ProblemVersion, present_versions
from judging.transactions import let_go

log = structlog.get_logger()


def prepare_statements() -> None:
    """Start the conversions for the latest contests that have not ended. First read the facts that an upgrade could not."""
    fill_missing_facts()
    tasks = Assignment.objects.exclude(ended_now("round__activity__")).order_by("-round__activity__opens_at")[: KEPT // 2]
    versions = list(present_versions(tasks).values())
    let_go()
    for version in versions:
        try:
            ask_for_pages(statement_of(version))
        except OSError as error:
            log.warning("statement_not_prepared", version=str(version.id), error=str(error))


def remove_unused_statements() -> None:
    """Remove the pages and files of packages that no problem has any more."""
    unused = cache.folders()
    packages = ProblemVersion.objects.exclude(package=None).values_list("package__sha256", "problem__problem_type")
    handouts = StatementPdf.objects.filter(language=HANDOUT).values_list("file__sha256", "language")
    for sha256, problem_type in (*packages, *handouts):
        folder = contents_folder(sha256, problem_type)
        statement = cache.read_index(folder, Statement)
        unused -= {folder, pages_folder(statement.sources)} if statement and statement.sources else {folder}
    for folder in unused:
        cache.remove_if_old(folder)
