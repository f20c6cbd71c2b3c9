"""Offer a contest today's Python with NumPy, if it has an older one only because the newer one lacks NumPy."""

from collections.abc import Iterable, Iterator
from datetime import datetime

from django.http import HttpRequest
from django.urls import reverse

from config.shared.admin.decorators import dialog_action
from config.shared.admin.extensions import AdminExtension, register_extension
from config.shared.admin.forms import NoteForm
from contests.features.toolchains import managing
from contests.features.toolchains.usual import USUAL
from contests.language_versions.changing import MOST_LIBRARIES, PERMISSION, Choices
from contests.language_versions.follow import choose_for
from contests.language_versions.rules import NUMPY
from contests.language_versions.use import LanguageUse
from contests.models import Activity, LanguageVersion, options_of
from contests.notices import WARNING, Button, Notice
from contests.visibility.access import has_ended
from judging.models import Toolchain
from judging.models.toolchains import lost_libraries
from judging.text import listed
from runners.agent.rules.language_versions import release_numbers, toolchain_key, version_title
from runners.agent.rules.pythons import CPYTHON

ADD = "judging.add_toolchain"
RELEASE = USUAL[CPYTHON].packages[0].split()[1].removesuffix(".*")
TITLE = f"{version_title(CPYTHON, RELEASE)} with NumPy"


def _python_of(contest: Activity) -> LanguageVersion | None:
    """Return the contest's Python if Assize chose it, and it is an older one with NumPy."""
    rows = contest.language_versions.filter(language=CPYTHON, is_operators=False, libraries__contains=NUMPY)
    row = rows.select_related("awaited").first()
    is_older = row and not toolchain_key(row.version) and release_numbers(row.version) < release_numbers(RELEASE)
    return row if is_older else None


def newer_python_notices(contest: Activity, now: datetime) -> Iterator[Notice]:
    ticked = options_of(contest).languages
    row = None if has_ended(contest, at=now) or (ticked and CPYTHON not in ticked) else _python_of(contest)
    if row is None:
        return
    title = f"Teams get {version_title(CPYTHON, row.version)}."
    if row.awaited and not row.awaited.failure:
        address = reverse("admin:judging_toolchain_change", args=[row.awaited.key])
        detail = f"They get {TITLE} as soon as a runner has it."
        button = Button("Open the toolchain", address)
        yield Notice(WARNING, title, detail, button, icon="sync", for_setup=True)
        return

    standing = Choices(contest).standings.get(CPYTHON)
    newest = max(standing.offers if standing else (), key=release_numbers, default=row.version)
    # Once teams have verdicts, the choice is made.
    if release_numbers(newest) > release_numbers(row.version) and not LanguageUse(contest.id, CPYTHON).has_verdicts():
        detail = f"{TITLE} could not be built: {row.awaited.failure}" if row.awaited else "The runners' own newer Python has no NumPy."
        address = reverse("admin:contests_activity_newer_python", args=[contest.id])
        button = Button.dialog(f"Use {TITLE}", address, ADD)
        yield Notice(WARNING, title, detail, button, icon="info", for_setup=True)


class NewerPythonForm(NoteForm):
    def get_refusal(self) -> str:
        return "" if _python_of(self.obj) else "Choose its version of Python in the settings."

    def get_summary(self) -> Iterable[object]:
        row = _python_of(self.obj)
        if row and (lost := lost_libraries(row.libraries, kept=[NUMPY])):
            yield f"Programs can no longer use: {listed(lost, most=MOST_LIBRARIES)}."


@register_extension(Activity)
class NewerPythonExtension(AdminExtension):
    actions_detail = ["newer_python"]

    @dialog_action(
        description=f"Use {TITLE}",
        permissions=[ADD, PERMISSION],
        help_text="The server downloads it from conda-forge, unless it has it already. This $contest takes it as soon as a runner "
        "has it, and so do new ones. Judging goes on meanwhile.",
        form_submit_text="Use it",
        form_class=NewerPythonForm,
        site_wide=True,
        atomic=False,
    )
    def newer_python(self, request: HttpRequest, contest: Activity, form: NewerPythonForm) -> str:
        toolchain = Toolchain.objects.ready().filter(packages=USUAL[CPYTHON].requests).first() or managing.add(CPYTHON)
        contest.language_versions.filter(language=CPYTHON).update(awaited=toolchain)
        choose_for(contest.id)
        return f"{contest.title} takes {TITLE} as soon as a runner has it."
