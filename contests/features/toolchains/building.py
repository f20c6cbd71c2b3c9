"""The background tasks that make a toolchain ready, and that replace a lost archive."""

import platform
import re
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from functools import partial

from config.shared.database import Clock
from contests.features.toolchains import conda
from contests.features.toolchains.contents import read_contents
from contests.features.toolchains.errors import ToolchainUnusable
from contests.features.toolchains.packing import make_archive
from contests.tasks import Queue, scratch, task
from judging import files
from judging.errors import Refusal
from judging.files.blobs import is_whole
from judging.models import StoredFile, Toolchain, ToolchainArchive
from judging.transactions import one_transaction
from runners.abilities import machine_document
from runners.agent.rules.language_versions import BEFORE_KEY, version_of, version_title
from runners.models import Architecture, Runner, RunnerState

SPELLINGS = {"numpy": "NumPy", "scipy": "SciPy", "sympy": "SymPy"}
LONGEST_TITLE = 100


class Deleted(Exception):
    """The toolchain was deleted while it was built."""


def site_architectures() -> list[str]:
    """Return those of the approved runners, the most usual first. A site without runners takes its server's."""
    machines = Runner.objects.filter(state=RunnerState.APPROVED).values_list("machine", flat=True)
    declared = [machine_document(machine).get("arch") for machine in machines]
    counts = Counter(name for name in declared if name in Architecture.values)
    own = platform.machine() if platform.machine() in Architecture.values else Architecture.X86_64.value
    return [str(name) for name, _ in counts.most_common()] or [own]


def release_of(language: str, package: str, solution: conda.Solution) -> str:
    """Return the feature release that a compiler's package has. Raises ToolchainUnusable."""
    # The package pypy3.9 has the version 7.3, and its Python is the one in its name.
    in_name = re.search(r"\d+\.\d+", package)
    number = in_name[0] if in_name else solution.versions.get(package, "")
    return require_release(language, number)


def require_release(language: str, number: str) -> str:
    """Return "16" for GCC's "16.2.0" or "16". Raises ToolchainUnusable."""
    release = version_of(language, number) or version_of(language, f"{number}.")
    if not release:
        raise ToolchainUnusable(f"“{number[:40]}” is not a version of this language. Write it in full, such as 3.15.1.")
    return release


def title_of(language: str, release: str, libraries: list[str]) -> str:
    """Return "Python 3.15 with NumPy"."""
    title = version_title(language, release)
    if libraries:
        title += " with " + ", ".join(SPELLINGS.get(name, name) for name in libraries)
    return title[:LONGEST_TITLE]


def note_failure(reason: str, *, key: str, **_: str) -> None:
    Toolchain.objects.filter(key=key, ready_at=None).update(failure=reason, progress="")


@task(Queue.TOOLCHAINS, on_failure=note_failure)
def build(*, key: str, language: str) -> None:
    """Make a toolchain ready, unless it is, or was deleted."""
    build_telling(key, language, lambda progress: None)


def build_telling(key: str, language: str, listener: Callable[[str], None]) -> None:
    """Do what `build` does, and tell the listener of each step. Raises Refusal and TryAgain."""

    def tell(progress: str) -> None:
        if not Toolchain.objects.filter(key=key, ready_at=None).update(progress=progress):
            raise Deleted
        listener(progress)

    with suppress(Deleted, Toolchain.DoesNotExist):
        toolchain = Toolchain.objects.get(key=key, ready_at=None)
        if toolchain.packages:
            release, archives, remark = _from_conda_forge(toolchain, language, tell)
        else:
            release = toolchain.versions[language].partition(BEFORE_KEY)[0]
            archives, remark = list(toolchain.archives.select_related("file")), ""
        tell("Checking the archive.")
        _finish(toolchain, language, release, archives, remark)


def _from_conda_forge(toolchain: Toolchain, language: str, tell: Callable[[str], None]) -> tuple[str, list[ToolchainArchive], str]:
    """Return the release, the unsaved archives, and why an architecture was left out."""
    tell("Choosing the packages.")
    names = [conda.name_of(request) for request in toolchain.packages]
    first, *others = site_architectures()
    remark = ""
    with scratch() as cache:
        solutions = [conda.solve(toolchain.packages, first, cache)]
        # A verdict must not depend on the architecture, so all get the same versions.
        same = [f"{name} =={version}" for name, version in solutions[0].versions.items() if name in names]
        for architecture in others:
            try:
                solutions.append(conda.solve(same, architecture, cache))
            except ToolchainUnusable as refusal:
                remark = refusal.detail
    release = release_of(language, names[0], solutions[0])
    archives = []
    for solution in solutions:
        file = make_archive(toolchain.key, solution, tell)
        archives.append(ToolchainArchive(toolchain=toolchain, architecture=solution.architecture, file=file, packages=solution.pins))
    return release, archives, remark


def _finish(toolchain: Toolchain, language: str, release: str, archives: list[ToolchainArchive], remark: str) -> None:
    offered = []
    for archive in archives:
        with files.open_file(archive.file) as content:
            contents = read_contents(content)
        archive.unpacked_bytes = contents.unpacked_bytes
        offered.append({each.id: contents.libraries(each) for each in contents.languages(language)})
    libraries = offered[0]
    if not toolchain.packages and any(other != libraries for other in offered):
        raise ToolchainUnusable("The archives differ in their languages or libraries, so a verdict would depend on the runner.")

    modules = {library.split()[0] for library in libraries[language]}
    asked = [name for name in map(conda.name_of, toolchain.packages) if name in modules]
    with one_transaction():
        is_waiting = Toolchain.objects.filter(key=toolchain.key, ready_at=None).update(
            title=title_of(language, release, asked if toolchain.packages else sorted(modules & SPELLINGS.keys())),
            versions=dict.fromkeys(libraries, f"{release}{BEFORE_KEY}{toolchain.key}"),
            libraries=libraries,
            progress=remark,
            ready_at=Clock(),
        )
        for archive in archives if is_waiting else ():
            archive.save()


@task(Queue.TOOLCHAINS)
def rebuild(*, key: str, architecture: str) -> None:
    """Replace a lost archive by one of exactly the same packages."""
    row = ToolchainArchive.objects.filter(toolchain=key, architecture=architecture)
    archive = row.select_related("file").first()
    if archive is None or is_whole(archive.file):
        return
    with scratch() as cache:
        solution = conda.solve(archive.packages, architecture, cache)
    row.update(file=make_archive(key, solution, partial(rebuild.note_progress, key=key, architecture=architecture)))
    discard(archive.file)


def repair(archive: ToolchainArchive) -> str:
    """Begin to replace an archive that the storage has lost, if that is possible. Return what an operator should know."""
    lost = f"The server lacks the archive of {archive.toolchain} for {archive.architecture}."
    if not archive.packages:
        return f"{lost} To put it back, upload the same file as a new toolchain, and delete that one."
    if not rebuild.is_pending(key=archive.toolchain_id, architecture=archive.architecture):
        rebuild.defer(key=archive.toolchain_id, architecture=archive.architecture)
    return f"{lost} It builds it again from conda-forge."


def discard(file: StoredFile) -> None:
    """Remove a large file now, so that the next backup does not carry it. If that fails, `prune` removes it later."""
    with suppress(Refusal):
        files.remove_unattached(file.id)
