"""The usual toolchains, and how each compares with the runners' own compilers."""

from collections.abc import Iterable
from dataclasses import dataclass
from functools import partial

from contests.features.toolchains import conda
from contests.features.toolchains.building import release_of, site_architectures, title_of
from contests.features.toolchains.errors import ToolchainUnusable
from contests.tasks import LimitExceeded, TryAgain, scratch
from contests.tasks.limits import Limits, within
from judging.models import Toolchain
from judging.models.toolchains import lost_libraries
from runners.agent.rules.language_versions import release_numbers, toolchain_key, version_title
from runners.agent.rules.languages import LIBRARIES
from runners.compilers import versions_in
from runners.models import Runner, RunnerState

ASKING = Limits(clock_seconds=45)
"""A page waits for it, and proxies usually wait for a minute."""


@dataclass(frozen=True, slots=True)
class Usual:
    """The first package is the compiler."""

    packages: tuple[str, ...]
    libraries: tuple[str, ...] = ()

    @property
    def requests(self) -> list[str]:
        return [*self.packages, *self.libraries]


USUAL = {
    "python3": Usual(("python 3.15.*",), ("numpy",)),
    "cpp": Usual(("gxx", "gcc")),
    "java": Usual(("openjdk 25.*",)),
    "kotlin": Usual(("kotlin", "openjdk 25.*")),
    "javascript": Usual(("nodejs",)),
    "go": Usual(("go-nocgo",)),
    "rust": Usual(("rust",)),
    "pypy3": Usual(("pypy3.9",)),
}


@dataclass(frozen=True, slots=True)
class Offer:
    """A toolchain that conda-forge has today. `newer` is the runners' own compiler, if that is newer."""

    language: str
    title: str
    size_bytes: int
    lost: list[str]
    newer: str
    is_present: bool

    @property
    def is_advised(self) -> bool:
        return not self.newer and not self.is_present


def offers(languages: Iterable[str]) -> list[Offer]:
    """Ask conda-forge, and leave out what it lacks. Raises ToolchainUnusable if it does not answer."""
    try:
        found = within(ASKING, partial(_releases_and_sizes, list(languages), site_architectures()[0]))
    except LimitExceeded as error:
        raise ToolchainUnusable("conda-forge did not answer in time. Try again, or upload an archive.") from error
    except TryAgain as error:
        raise ToolchainUnusable(f"{error} You can upload an archive instead.") from error
    runners = list(Runner.objects.filter(state=RunnerState.APPROVED).only("versions", "compilers"))
    present = {toolchain.title for toolchain in Toolchain.objects.ready()}
    return [_offer(language, release, size, runners, present) for language, (release, size) in found.items()]


def _releases_and_sizes(languages: list[str], architecture: str) -> dict[str, tuple[str, int]]:
    found = {}
    with scratch() as cache:
        for language in languages:
            requests = USUAL[language].requests
            try:
                solution = conda.solve(requests, architecture, cache)
            except ToolchainUnusable:
                continue
            found[language] = (release_of(language, conda.name_of(requests[0]), solution), solution.size_bytes)
    return found


def _offer(language: str, release: str, size_bytes: int, runners: list[Runner], present: set[str]) -> Offer:
    libraries = list(USUAL[language].libraries)
    versions = versions_in(compiler for runner in runners for compiler in runner.compilers).get(language, set())
    newest = max((version for version in versions if not toolchain_key(version)), key=release_numbers, default="")
    offered = {library for runner in runners for library in runner.versions.get(language + LIBRARIES, "").split(", ")}
    title = title_of(language, release, libraries)
    return Offer(
        language=language,
        title=title,
        size_bytes=size_bytes,
        lost=lost_libraries(offered, kept=libraries),
        newer=version_title(language, newest) if release_numbers(newest) > release_numbers(release) else "",
        is_present=title in present,
    )
