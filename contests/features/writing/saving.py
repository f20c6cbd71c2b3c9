"""Save a form as a new problem, or as the next version of one."""

from dataclasses import dataclass, replace
from itertools import count
from pathlib import Path

from django.utils.text import slugify

from contests.changes.path import make_change
from contests.errors import PackageRefused
from contests.features.writing.content import Comparison, TestFile, WrittenProblem, combine
from contests.features.writing.drafts import Draft
from contests.features.writing.opening import OpenedProblem, can_edit, open_problem
from contests.features.writing.package_writer import unpack_whole, write_changes, write_pictures
from contests.importing.problems.folders import digest_of_files, digests, pack
from contests.models import Activity, Assignment, Round, VersionOrigin
from contests.problems import contest_settings, file_names, packages
from contests.problems.guesses import GUESSED_SOLUTION
from contests.problems.model_solutions import is_model
from contests.problems.packages import adding_transaction
from contests.problems.review import SUGGESTED_TIME
from contests.problems.sharing import SLUG_LENGTH, unshare
from contests.problems.stored_findings import stored_findings
from judging.files import open_file
from judging.models import Problem, ProblemVersion, StoredFile, present_version
from judging.models.facts import lacks_tests
from runners.agent.errors import Invalid
from runners.agent.packages.archive import hidden_part

INHERITED = ("original", "revision", "mistakes", "refusal", "findings", "has_numbered_tests")


@dataclass(frozen=True, slots=True)
class Edit:
    """A form that was opened at the version `base`, and showed `shown`: that version with the contest's title and time limit."""

    base: ProblemVersion
    shown: WrittenProblem
    content: WrittenProblem
    overwrites: int | None = None
    """The number of a later version whose changes the operator has agreed to replace."""


@dataclass(frozen=True, slots=True)
class SavedEdit:
    is_changed: bool
    changes_judging: bool = False
    was_combined: bool = False
    """True if another operator had changed other parts meanwhile."""


def save_new(draft: Draft, content: WrittenProblem, *, part: Round | None, confirmed: str | None = None) -> Assignment:
    """Add a problem to the draft's contest, and end the draft. `confirmed` is for `make_change`. Raises a Refusal."""
    package, file = _build(draft, OpenedProblem(), content, name=_free_name(draft.contest, content.title), versions=[])

    def write() -> Assignment:
        with adding_transaction():
            contest = Activity.objects.select_for_update(no_key=True).get(id=draft.contest.id)
            # A second press of the button, or a form that the browser sends again, must not add the problem twice.
            twins = Assignment.objects.filter(round__activity=contest, problem__versions__origin__digest=package.digest)
            for twin in twins:
                if packages.is_unchanged(twin, package, file) and part in {None, twin.round}:
                    return twin
            return packages.add_new(contest, package, file, part)

    assignment = make_change([draft.contest.id], write, confirmed=confirmed)
    draft.discard()
    return assignment


def _free_name(contest: Activity, title: str) -> str:
    """A dropped ZIP replaces the problem of its name, so no two problems of a contest may share one."""
    stem = slugify(title)[:SLUG_LENGTH] or "problem"
    names = (f"{stem}-{number}.zip" if number > 1 else f"{stem}.zip" for number in count(1))
    return next(name for name in names if file_names.from_file(contest, name) is None)


def shown_content(assignment: Assignment, opened: OpenedProblem) -> WrittenProblem:
    """Return a problem as teams of this contest have it: with the library's title, and with the contest's own time limit."""
    content = replace(opened.content, title=assignment.problem.title)
    if content.time_limit is None:
        return content
    return replace(content, time_limit=contest_settings.time_limit(assignment) or content.time_limit)


def save_edit(draft: Draft, edit: Edit, *, confirmed: str | None = None) -> SavedEdit:
    """Lay the form's changes over the present version, and end the draft. `confirmed` is for `make_change`.

    Raises EditedMeanwhile, Unconfirmed and other Refusals.
    """
    assignment = draft.assignment
    assert assignment is not None
    present = present_version(assignment)
    if present is None or present.package is None or not can_edit(present):
        raise PackageRefused("The problem no longer has a package that this form can change.")
    opened = open_problem(present, draft.language)
    if opened.language != draft.language:
        raise PackageRefused("Somebody else has replaced the package, and the new one has no text in this language.")
    theirs = shown_content(assignment, opened)
    content = combine(edit.shown, mine=edit.content, theirs=theirs, overwrite=edit.overwrites == present.number)
    if content == theirs:
        draft.discard()
        return SavedEdit(is_changed=False)

    has_new_limit = content.time_limit != theirs.time_limit
    changes_judging = has_new_limit or content.tests != theirs.tests
    has_new_model = (content.tests and content.tests.solution) != (theirs.tests and theirs.tests.solution)
    # The package keeps its own title and limit, unless the operator changed them.
    before = replace(opened, content=theirs)
    package, file = _build(draft, before, content, name=present.package.name, versions=[present, edit.base])

    def write() -> None:
        with adding_transaction():
            if not packages.use_instead(assignment, package, file, expected=present, props=present.props):
                unshare(assignment)
                Problem.objects.filter(id=assignment.problem_id).update(title=content.title)
            else:
                _inherit_origin(
                    assignment,
                    present,
                    content,
                    changes_judging=changes_judging,
                    has_new_limit=has_new_limit,
                    has_new_model=has_new_model,
                )
            if has_new_limit:
                contest_settings.set_time_limit(assignment, None)

    try:
        make_change([draft.contest.id], write, confirmed=confirmed)
    finally:
        # A change that was rolled back has left its values in this object.
        assignment.refresh_from_db()
    draft.discard()
    return SavedEdit(True, changes_judging, was_combined=content != edit.content)


def _inherit_origin(
    assignment: Assignment,
    earlier: ProblemVersion,
    content: WrittenProblem,
    *,
    changes_judging: bool,
    has_new_limit: bool,
    has_new_model: bool,
) -> None:
    """Keep what is known of the conversion, without the findings that this edit has settled."""
    origin = VersionOrigin.objects.filter(version=earlier).first() or VersionOrigin(findings={})
    inherited = {name: getattr(origin, name) for name in INHERITED}
    settled = {SUGGESTED_TIME} if has_new_limit else set()
    if changes_judging or lacks_tests(earlier):
        settled.add("empty answers")
    if content.tests and content.tests.comparison is Comparison.NUMBERS:
        settled.add("exact digits")
    findings = stored_findings(origin)
    if has_new_model:
        # The operator has declared it, although it has the guessed file's name.
        findings = {note: one for note, one in findings.items() if not (one.kind == GUESSED_SOLUTION and is_model(one.detail))}
    inherited["notes"] = [note for note in findings if findings[note].kind not in settled]
    VersionOrigin.objects.filter(version=present_version(assignment)).update(**inherited)


def _build(
    draft: Draft, before: OpenedProblem, after: WrittenProblem, *, name: str, versions: list[ProblemVersion]
) -> tuple[packages.Package, StoredFile]:
    """Write, check and store the package, outside a transaction. It begins as the first of `versions`, if there is one."""
    with packages.scratch() as scratch:
        root = scratch / "package"
        root.mkdir()
        try:
            if versions:
                _unpack(versions[0], root)
            files = _test_files(draft, after, versions, scratch) if after.tests != before.content.tests else {}
            write_changes(root, before, after, files=files, scratch=scratch)
        except Invalid as error:
            raise packages.refusal(error.faults) from error
        write_pictures(root / before.text_file, draft.pictures(after.text or "", scratch / "pictures"))
        contents = digests(root)
        with pack(root, contents, scratch / "package.zip").open("rb") as content:
            package = packages.read(content, name=name, copies=root)
            file = packages.keep(content, name=name)
    # As for a drop, so that the downloaded package is found unchanged.
    visible = {path: digest for path, digest in contents.items() if not hidden_part(path)}
    return replace(package, title=after.title, digest=digest_of_files(visible), is_typed=True), file


def _unpack(version: ProblemVersion, root: Path) -> None:
    assert version.package is not None
    with open_file(version.package) as content:
        unpack_whole(content, root)


def _test_files(draft: Draft, content: WrittenProblem, versions: list[ProblemVersion], scratch: Path) -> dict[str, Path]:
    """Return the files that the rows may name, by digest: those of the versions, and those that were uploaded."""
    rows = content.tests.rows if content.tests else ()
    sides = [row.input for row in rows] + [row.answer for row in rows]
    named = {data.sha256 for data in sides if isinstance(data, TestFile)}
    files = draft.test_files(named, scratch / "uploaded")
    for version in set(versions):
        folder = scratch / f"version-{version.id}"
        folder.mkdir()
        _unpack(version, folder)
        files |= {digest: folder / "data" / name for name, digest in digests(folder / "data").items()}
    return files
