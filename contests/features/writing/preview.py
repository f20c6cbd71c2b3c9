"""Convert the text of a draft with the converter that makes the teams' page."""

from django.core.files.storage import default_storage

from contests.features.writing.drafts import Draft
from contests.features.writing.opening import OpenedProblem
from contests.features.writing.package_writer import write_pictures
from contests.models import Activity
from contests.problems import packages
from contests.problems.statements import cache, statement_of
from contests.problems.statements.contents import extract_again
from contests.problems.statements.conversion import Page, convert_one, unpack_sources
from contests.problems.statements.sources import CONSTANT, MAX_TEXT_KB
from judging.models import ProblemVersion
from runners.agent.errors import Invalid
from runners.agent.packages.icpc.constants import replace_constants


def pictures_folder(contest: Activity, user: int | None) -> str:
    """Return where the previews of this operator in this contest keep their pictures. It is removed like any unused statement."""
    return cache.folder_of(f"preview-{contest.id}-{user}")


def preview(text: str, draft: Draft, opened: OpenedProblem, version: ProblemVersion | None) -> Page:
    """Return the page. The text can use the pictures of the draft, and the files of the edited version. Raises PackageRefused."""
    content = text.encode()
    if len(content) > MAX_TEXT_KB << 10:
        return Page(losses=(f"The text has more than the limit of {MAX_TEXT_KB} KB.",))
    with packages.scratch() as scratch:
        root = scratch / "package"
        path = root / opened.text_file
        path.parent.mkdir(parents=True)
        statement = statement_of(version) if version else None
        if statement and statement.sources:
            if not default_storage.exists(statement.sources.path):
                extract_again(statement)
            unpack_sources(statement.sources, root)
        path.write_bytes(content)
        write_pictures(path, draft.pictures(text, scratch / "pictures"))
        try:
            replace_constants([path], CONSTANT, opened.constants)
        except Invalid as error:
            return Page(losses=tuple(error.faults))
        return convert_one(root, opened.text_file, pictures_folder(draft.contest, draft.user.pk))
