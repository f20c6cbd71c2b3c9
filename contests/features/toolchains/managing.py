"""Add and delete toolchains. The pages, the API and the command all call these."""

from collections.abc import Mapping, Sequence
from functools import partial

from django.core.files import File
from django.db import transaction
from django.db.models import Q, QuerySet
from django.template.defaultfilters import filesizeformat

from config.shared.turns import take_turn
from contests.features.toolchains import conda
from contests.features.toolchains.building import LONGEST_TITLE, build, discard, require_release, title_of
from contests.features.toolchains.contents import leading_languages
from contests.features.toolchains.errors import ToolchainUnusable
from contests.features.toolchains.usual import USUAL
from contests.models import Activity
from judging import files
from judging.errors import NotFound, StillUsed
from judging.models import Lane, Toolchain, ToolchainArchive, VerificationState
from judging.transactions import one_transaction, slow_transaction
from runners.agent.rules.language_table import known_language
from runners.agent.rules.language_versions import BEFORE_KEY, leading_language
from runners.agent.toolchains.archive import MOST_BYTES

MOST_PACKAGES = 50
MOST_NAMED = 5


def add(language: str, *, packages: Sequence[str] = (), version: str = "", archives: Mapping[str, File] | None = None) -> Toolchain:
    """Have a worker build what `draft` describes. With only a language, that is its usual toolchain.

    A second click returns the toolchain that the first one began.
    """
    with slow_transaction():
        language = require_language(language)
        if not archives and not version:
            take_turn("toolchains")
            alike = Toolchain.objects.filter(packages=_requests(language, packages), ready_at=None, failure="")
            for begun in alike:
                if build.is_pending(key=begun.key, language=language):
                    return begun
        toolchain = draft(language, packages=packages, version=version, archives=archives)
        build.defer(key=toolchain.key, language=language)
    return toolchain


def draft(language: str, *, packages: Sequence[str] = (), version: str = "", archives: Mapping[str, File] | None = None) -> Toolchain:
    """Store a toolchain that is still to be built: of packages, or of archives by their architecture. Raises ToolchainUnusable."""
    if archives and packages:
        raise ToolchainUnusable("Give either packages or an archive, not both.")
    if bool(archives) != bool(version):
        raise ToolchainUnusable("An archive needs its compiler's version, such as 3.15.1. A package has the version behind its name.")
    toolchain = Toolchain(progress="Waiting for its turn.")
    if not archives:
        toolchain.packages = _requests(language, packages)
        toolchain.title = f"{known_language(language).title} ({', '.join(toolchain.packages)})"[:LONGEST_TITLE]
        toolchain.save(force_insert=True)
        return toolchain

    release = require_release(language, version)
    toolchain.title = title_of(language, release, [])
    toolchain.versions = {language: f"{release}{BEFORE_KEY}{toolchain.key}"}
    if any(upload.size > MOST_BYTES for upload in archives.values()):
        raise ToolchainUnusable(f"An archive may have at most {filesizeformat(MOST_BYTES)}.")
    stored = {name: files.store(upload.chunks(), name=upload.name or "", most_bytes=MOST_BYTES) for name, upload in archives.items()}
    with one_transaction():
        toolchain.save(force_insert=True)
        for architecture, file in stored.items():
            ToolchainArchive.objects.create(toolchain=toolchain, architecture=architecture, file=file)
    return toolchain


def require_language(name: str) -> str:
    """Return the leading language of this name. Raises ToolchainUnusable."""
    known = [language.id for language in leading_languages()]
    if leading_language(name) not in known:
        raise ToolchainUnusable(f"There is no language “{name[:100]}”. These are known: {', '.join(known)}.")
    return leading_language(name)


def _requests(language: str, packages: Sequence[str]) -> list[str]:
    if len(packages) > MOST_PACKAGES:
        raise ToolchainUnusable(f"Name at most {MOST_PACKAGES} packages.")
    for request in packages:
        conda.name_of(request)
    if packages:
        return list(packages)
    # GCC is one toolchain for both.
    usual = USUAL.get("cpp" if language == "c" else language)
    if usual is None:
        raise ToolchainUnusable(f"{known_language(language).title} has no usual toolchain. Name its packages, the compiler first.")
    return usual.requests


def lanes_using(toolchain: Toolchain) -> QuerySet[Lane]:
    lanes = Lane.objects.none()
    for language, version in toolchain.versions.items():
        lanes |= Lane.objects.filter(language_versions__contains={language: version})
    # A trial that is over only remembers its versions.
    return lanes.filter(Q(verification=None) | Q(verification__state=VerificationState.WORKING))


def contests_using(toolchain: Toolchain) -> QuerySet[Activity]:
    return Activity.objects.filter(rounds__assignments__lane__in=lanes_using(toolchain)).distinct().order_by("-created_at")


def why_kept(toolchain: Toolchain) -> str:
    """Return why a toolchain cannot be deleted, or an empty text."""
    if not lanes_using(toolchain).exists():
        return ""
    names = ", ".join(str(contest) for contest in contests_using(toolchain)[:MOST_NAMED]) or "A queue"
    return f"{toolchain} is in use: {names}. Choose another version in the settings of each contest first."


def delete(key: str) -> Toolchain:
    """Runners remove their copies by themselves. Raises NotFound and StillUsed."""
    with one_transaction():
        # Whoever chooses it for a contest takes this lock too.
        toolchain = Toolchain.objects.select_for_update().filter(key=key).first()
        if toolchain is None:
            raise NotFound("There is no toolchain with this key.")
        if reason := why_kept(toolchain):
            raise StillUsed(reason)
        for archive in toolchain.archives.select_related("file"):
            transaction.on_commit(partial(discard, archive.file))
        Toolchain.objects.filter(key=key).delete()
    return toolchain
