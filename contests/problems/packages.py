"""Read and store a package, and make it a new problem or the next version of a problem."""

import hashlib
import io
import zipfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from typing import IO
from uuid import UUID

from django.db import IntegrityError
from django.db.models import Q

from config.shared import scratch_folders
from config.shared.database import database_now
from contests.errors import ContestHasBegun, PackageRefused
from contests.models import Activity, Assignment, Round, VersionOrigin
from contests.models.problems import add_answers
from contests.pools.routing import assign, pin
from contests.problems import hidden_output
from contests.problems.file_names import from_file
from contests.problems.letters import letter_at, make_room
from contests.problems.own_types import is_own_type
from contests.problems.sharing import free_slug, unshare
from contests.problems.statements import oversized
from contests.problems.statements.sources import undecodable
from contests.problems.stored_findings import records_of
from contests.visibility.access import has_started
from judging.files import problem_versions, store
from judging.files.blobs import has_content
from judging.models import JudgeImage, Problem, ProblemVersion, StoredFile, present_version
from judging.text import cut, storable
from judging.transactions import one_transaction, other_cause
from runners.agent.errors import Invalid
from runners.agent.packages.fact_records import PackageFacts
from runners.agent.packages.zip_reader import is_archive
from runners.agent.rules.sizes import PACKAGE_VARIABLE, max_package_bytes, megabytes

# The readers are slow to import, and `reap` seldom opens a package.
lazy from contests.problems.statements.extraction import extract
lazy from contests.problems.statements.handout import unpack_handout
lazy from contests.problems.titles import title_from_name, title_in
lazy from runners.agent.packages.facts import facts_of_package
lazy from runners.agent.packages.formats import KINDS, type_of, unpacked

MOST_FAULTS = 5
TITLE_LENGTH = 200
EPOCH = (1980, 1, 1, 0, 0, 0)
PLAIN_FILE = 0o100644 << 16


@dataclass(frozen=True, slots=True)
class Package:
    """A package's own type, title and facts, what its VersionOrigin keeps, and the letter and colour that came with it."""

    problem_type: str
    title: str
    digest: str = ""
    notes: tuple[str, ...] = ()
    original: StoredFile | None = None
    letter: str = ""
    color: str = ""
    facts: PackageFacts | None = None
    is_typed: bool = False
    numbered_digest: str = ""
    """Its digest as releases up to 0.5.0 converted it: with numbers for the tests' names."""
    answers: tuple[str, ...] = ()
    """The digests of the warnings that were answered before it was exported."""


def add(contest: Activity, content: IO[bytes], *, name: str) -> Assignment:
    """Use a package as a problem of the contest, or as the next version of the problem that came from a file of this name.

    Raises PackageRefused, ContestHasBegun, and what storing a file raises.
    """
    return add_stored(contest, read(content, name=name), keep(content, name=name))


def add_stored(contest: Activity, package: Package, kept: StoredFile, *, after_start: bool = False) -> Assignment:
    """Do what `use` does, in a transaction of its own."""
    with adding_transaction():
        return use(contest, package, kept, after_start=after_start)


@contextmanager
def adding_transaction() -> Iterator[None]:
    """Provide the transaction that adds a problem. Raises PackageRefused if its name is taken."""
    try:
        with one_transaction():
            yield
    except IntegrityError as error:
        duplicate = "Somebody else added a file of this name at this moment. Drop it again."
        raise PackageRefused(other_cause(error) or duplicate) from error


def keep(content: IO[bytes], *, name: str) -> StoredFile:
    """Store a package. If no problem uses it in the end, it is deleted later. Raises what storing a file raises."""
    check_size(content.seek(0, io.SEEK_END))
    content.seek(0)
    return store(content, name=name, most_bytes=max_package_bytes())


def check_handout(content: IO[bytes]) -> bool:
    """Return whether a ZIP has a statement. Raises PackageRefused if teams would miss a file."""
    check_size(content.seek(0, io.SEEK_END))
    content.seek(0)
    with scratch() as folder:
        root = folder / "handout"
        root.mkdir()
        try:
            has_statement = unpack_handout(content, root)
        except Invalid as error:
            raise refusal(error.faults) from error
        if names := undecodable(root):
            raise refusal([f"{name} is not UTF-8. Save it in that encoding" for name in names])
        return has_statement


def check_size(size: int) -> None:
    """Raise PackageRefused if a ZIP of so many bytes is too large."""
    if size > max_package_bytes():
        raise PackageRefused(f"It has {megabytes(size)}, more than the limit of {megabytes(max_package_bytes())} ({PACKAGE_VARIABLE}).")


@contextmanager
def scratch() -> Iterator[Path]:
    """Provide a temporary folder on the disk. Raises PackageRefused when the disk fails or is full."""
    try:
        with scratch_folders.scratch() as folder:
            yield folder
    except OSError as error:
        raise PackageRefused(f"The server could not read or write its files: {error.strerror}.") from error


def use(contest: Activity, package: Package, kept: StoredFile, *, after_start: bool = False, part: Round | None = None) -> Assignment:
    """Do what `add` does with a package that was read and stored, in the caller's transaction."""
    contest = Activity.objects.select_for_update(no_key=True).get(id=contest.id)
    known = namesake(contest, package, kept)
    if known is None:
        return add_new(contest, package, kept, part)
    if is_unchanged(known, package, kept) or was_edited_since(known, package, kept):
        return known
    if not after_start and all(has_started(one, at=database_now()) for one in (contest, known.round)):
        how = "open it and choose Replace ZIP. A script sends its letter as `replaces`"
        raise ContestHasBegun(f"The contest has begun. To replace problem {known.slug}, {how}.")
    _replace(known, package, kept)
    return known


def replace(task: Assignment, package: Package, kept: StoredFile, *, expected: ProblemVersion | None = None) -> bool:
    """Judge a problem by another package from now on; False if it is the same. Verdicts stay until a rejudging.

    Raises PackageRefused, also if a version is `expected` and the present one is another.
    """
    with one_transaction():
        return use_instead(task, package, kept, expected=expected)


def use_instead(task: Assignment, package: Package, kept: StoredFile, *, expected: ProblemVersion | None = None, props: str = "") -> bool:
    """Do what `replace` does, in the caller's transaction. `props` are those of the new version."""
    Activity.objects.select_for_update(no_key=True).get(id=task.round.activity_id)
    task.refresh_from_db()
    if expected is not None and present_version(task) != expected:
        raise PackageRefused("Somebody else replaced the package at this moment. Nothing was changed.")
    if is_unchanged(task, package, kept):
        return False
    _replace(task, package, kept, props=props)
    return True


def hide_messages(task: Assignment) -> None:
    """Keep the judge's messages from this contest's teams. The caller has the contest's lock."""
    if task.problem.shows_messages:
        unshare(task)
        Problem.objects.filter(id=task.problem_id).update(shows_messages=False)


def is_unchanged(task: Assignment, package: Package, kept: StoredFile) -> bool:
    """Return True if the problem has these files already, however they were zipped."""
    version = present_version(task)
    if version is None or not _has_files(version, package, kept):
        return False
    # A package that was lost is repaired only by the same bytes. Other bytes must become a new version.
    return version.package is None or has_content(version.package)


def _has_files(version: ProblemVersion, package: Package, kept: StoredFile) -> bool:
    if version.package is not None and version.package.sha256 == kept.sha256:
        return True
    same = Q(digest=package.digest) | Q(digest=package.numbered_digest, has_numbered_tests=True)
    return VersionOrigin.objects.filter(same, version=version).exists()


def was_edited_since(task: Assignment, package: Package, kept: StoredFile) -> bool:
    """Return True if these files were the problem's last drop, and it has been edited on the site since."""
    if not is_typed(present_version(task)):
        return False
    dropped = ProblemVersion.objects.filter(problem=task.problem_id).exclude(origin__is_typed=True).order_by("-number")
    last = dropped.first()
    return last is not None and _has_files(last, package, kept)


def is_typed(version: ProblemVersion | None) -> bool:
    """Return True if a version has work that was typed on the site."""
    return version is not None and VersionOrigin.objects.filter(version=version, is_typed=True).exists()


def _add_version(problem: UUID, package: Package, kept: StoredFile, *, props: str = "", image: JudgeImage | None = None) -> ProblemVersion:
    version = problem_versions.add_version(problem, package=kept, props=props, image=image, facts=package.facts)
    if package.digest:
        VersionOrigin.objects.create(
            version=version,
            digest=package.digest,
            notes=[storable(note) for note in package.notes],
            findings=records_of(package.notes),
            original=package.original,
            is_typed=package.is_typed,
        )
    return version


def _replace(task: Assignment, package: Package, kept: StoredFile, *, props: str = "") -> None:
    if task.problem.problem_type != package.problem_type:
        raise PackageRefused(
            f"It is in another format than the package of problem {task.slug}. Download that one from the problem's page and change it. "
            "While nobody has sent anything, you can also remove the problem and drop this file again."
        )
    unshare(task)
    image = None
    if not is_own_type(package.problem_type):
        Problem.objects.filter(id=task.problem_id).update(title=package.title)
    elif present := present_version(task):
        # A file that is not read brings neither a title nor properties.
        props = props or present.props
        # A pinned version need not have the newest image.
        image = present.image
    made = _add_version(task.problem_id, package, kept, props=props, image=image)
    add_answers(task, package.answers)
    if task.version_id:
        pin(task.id, made)
    task.refresh_from_db()
    hidden_output.guard(task)


def read(content: IO[bytes], *, name: str, title: str = "", copies: Path | None = None) -> Package:
    """Return what a package is, from its files. Raises PackageRefused with what is wrong.

    `title` is for a package that has none. Files that lie in the folder `copies` are not unpacked again.
    """
    if not is_archive(content):
        raise PackageRefused("It is not a ZIP file.")
    with scratch() as folder:
        root = folder / "package"
        root.mkdir()
        try:
            notes = unpacked(content, root, copies=copies)
            kind = type_of(root)
            facts = facts_of_package(KINDS[kind].read(root, notes))
        except Invalid as error:
            raise refusal(error.faults) from error
        if heavy := oversized(root):
            raise refusal(heavy)
        extract(root, _sha256(content), kind, notes)
        return Package(kind, cut(storable(title_in(root) or title or title_from_name(name)), TITLE_LENGTH), facts=facts)


def _sha256(content: IO[bytes]) -> str:
    digest = hashlib.sha256()
    content.seek(0)
    while piece := content.read(1 << 20):
        digest.update(piece)
    content.seek(0)
    return digest.hexdigest()


def refusal(found: Sequence[str]) -> PackageRefused:
    more = f" There are {len(found) - MOST_FAULTS} more faults." if len(found) > MOST_FAULTS else ""
    return PackageRefused("; ".join(fault.removesuffix(".") for fault in found[:MOST_FAULTS]) + "." + more)


def namesake(contest: Activity, package: Package, kept: StoredFile) -> Assignment | None:
    """Return the problem that a drop of this package replaces."""
    if not is_own_type(package.problem_type):
        return from_file(contest, kept.name)
    # Several such problems can share one file, and differ in their configuration.
    of_type = Assignment.objects.filter(round__activity=contest, problem__problem_type=package.problem_type)
    return of_type.filter(problem__title=package.title).first()


def add_new(contest: Activity, package: Package, kept: StoredFile, part: Round | None) -> Assignment:
    """Add a problem to a part, by default the first. The caller has a transaction and the contest's lock."""
    part = part or contest.rounds.first() or Round.objects.create(activity=contest, title="Contest")
    problem = _own_problem(contest, package, kept)
    place = Assignment.objects.filter(round=part).count()
    taken = set(Assignment.objects.filter(round__activity=contest).values_list("slug", flat=True))
    free = next(letter for letter in map(letter_at, range(place, place + len(taken) + 1)) if letter not in taken)
    keeps_letter = package.letter and package.letter.upper() not in map(str.upper, taken)
    letter = package.letter if keeps_letter else free
    task = assign(part, problem, slug=letter, position=make_room(part, letter if keeps_letter else ""))
    add_answers(task, package.answers)
    hidden_output.guard(task)
    if package.color:
        task.color = package.color
        task.save(update_fields=["color"])
    return task


def _own_problem(contest: Activity, package: Package, kept: StoredFile) -> Problem:
    """Return a new problem of the library, which no other contest has."""
    slug = free_slug(contest.organization_id, PurePosixPath(kept.name).stem)
    problem = Problem.objects.create(
        organization=contest.organization_id, slug=slug, title=package.title, problem_type=package.problem_type
    )
    _add_version(problem.id, package, kept)
    return problem


def library_problem(organization: UUID | None, package: StoredFile, *, slug: str, title: str) -> Problem:
    """Return the library's problem of this name. Its newest version has this package."""
    Problem.objects.get_or_create(organization=organization, slug=slug, defaults={"title": title})
    # Under the lock, two that ask at once make one version.
    problem = Problem.objects.select_for_update().get(organization=organization, slug=slug)
    if not is_judged_by(problem, package.sha256):
        problem_versions.add_version(problem.id, package=package)
    return problem


def is_judged_by(problem: Problem, sha256: str) -> bool:
    """Return True if the problem's newest version has the package with this digest."""
    newest = problem.versions.select_related("package").first()
    return newest is not None and newest.package is not None and newest.package.sha256 == sha256


def packed(folder: Path) -> bytes:
    """Return a folder as a ZIP file that is the same to the byte each time. Stored and not compressed: another zlib packs otherwise."""
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_STORED) as archive:
        for path in sorted(path for path in folder.rglob("*") if path.is_file() and "__pycache__" not in path.parts):
            entry = zipfile.ZipInfo(path.relative_to(folder).as_posix(), EPOCH)
            entry.external_attr = PLAIN_FILE
            entry.create_system = 3
            archive.writestr(entry, path.read_bytes())
    return content.getvalue()
