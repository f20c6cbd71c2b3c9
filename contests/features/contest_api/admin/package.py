"""Export a contest as an ICPC contest package: the jury's documents of the Contest API, with the files that they refer to."""

import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import asdict
from typing import Any

from django.core.exceptions import PermissionDenied
from django.core.files.storage import default_storage
from django.http import HttpRequest

from contests.admin.problems.detail_view import CHANGE_PACKAGES
from contests.admin.shared.page import Answer, contest_page
from contests.admin.submissions.background_export import STEP, Export, answer, exported_contest
from contests.admin.submissions.download_zip import Member, chunks_of
from contests.admin.submissions.downloads import READ_SOURCE
from contests.features.contest_api import archives
from contests.features.contest_api.documents import submissions, teams
from contests.features.contest_api.formats import API_INFORMATION, Document, without_nulls
from contests.features.contest_api.snapshot import snapshot_of
from contests.features.contest_api.view import JURY, View, current_view
from contests.importing.contest_rules import SCORING_KEY, SCORINGS
from contests.importing.own_settings import SETTINGS_KEY, own_members, settings_of
from contests.importing.problems.listing import (
    ANSWERS_KEY,
    CONFIG_KEY,
    DOUBTS_KEY,
    GUESSES_KEY,
    HANDOUT_FILE,
    HIDES_MESSAGES_KEY,
    HIDES_OUTPUT_KEY,
    LEFT_BEHIND_KEY,
    OWN_TYPE_KEY,
    POINTS_KEY,
    PREFERS_PYPY_KEY,
)
from contests.models import Assignment, VersionOrigin
from contests.models.problems import HANDOUT, CheckedWarnings
from contests.pools.routing import with_factors
from contests.problems.guesses import guesses_in
from contests.problems.hidden_output import is_marked
from contests.problems.own_types import is_own_type
from contests.problems.review import is_checked
from contests.problems.stored_findings import stored_findings
from contests.site.viewer import Viewer
from contests.visibility.lookups import submissions_in
from judging.files import open_file
from judging.models import Problem, StoredFile, present_version
from runners.agent.rules.finding_kinds import Effect

PERMISSIONS = (READ_SOURCE, CHANGE_PACKAGES, "contests.view_participant", "contests.view_clarification")
LIBRARY_SETTINGS = {
    "external": "judged elsewhere",
    "max_deliveries": "leases, at most",
    "timeout_seconds": "longest run, in seconds",
    "adapter": "verdict of a run on the channel",
    "file_paths": "files to collect",
}
"""They concern the runners of one site, so an import only names them."""
FEED_SETUP = ("judgement-types", "languages", "problems", "groups", "organizations", "teams")
FEED_HISTORY = ("submissions", "judgements", "runs", "clarifications")


@contest_page("judging.view_submission")
def download(request: HttpRequest, viewer: Viewer) -> Answer:
    """The ZIP has the secret tests and the results of the freeze, but no password."""
    if not request.user.has_perms(PERMISSIONS):
        raise PermissionDenied
    contest = viewer.contest
    packages = _packages(current_view(contest.id, JURY))
    export = Export(
        title=f"Contest package of {contest}",
        name=contest.slug,
        members=members,
        arguments={"contest_id": str(contest.id)},
        submissions=submissions_in(contest).count(),
        package_bytes=sum(package.size_bytes for package in packages.values()),
    )
    return answer(request, export, step=request.GET.get(STEP))


def members(contest_id: str) -> Iterable[Member]:
    """Read the documents now, and the files while the ZIP is made."""
    contest = exported_contest(contest_id)
    documents = snapshot_of(contest)
    documents["problems"] = [_for_import(problem) for problem in documents["problems"]]
    view = current_view(contest.id, JURY)
    return _members(view, documents, _packages(view))


def _packages(view: View) -> dict[str, StoredFile]:
    versions = {problem.id: problem.version for problem in view.setup.problems}
    return {key: version.package for key, version in versions.items() if version and version.package}


def _for_import(problem: Document) -> Document:
    # Attachments are inside each problem's own ZIP, where no file reference can point.
    left_out = {"attachments"}
    # A problem that wants answers has limits of 0 in the API, and an import refuses those.
    left_out |= {name for name in ("time_limit", "memory_limit") if problem.get(name) == 0}
    return {name: value for name, value in problem.items() if name not in left_out}


def _members(view: View, documents: dict[str, Any], packages: Mapping[str, StoredFile]) -> Iterator[Member]:
    for name, document in (documents | _configuration(view, documents, packages)).items():
        yield f"{name}.json", [json.dumps(document, ensure_ascii=False, indent=None if name == "runs" else 2).encode()]
    yield "event-feed.ndjson", (f"{json.dumps(event, ensure_ascii=False)}\n".encode() for event in _events(documents))
    for key, package in packages.items():
        yield f"problems/{key}/{key}.zip", chunks_of(open_file(package))
    for problem in view.setup.problems:
        for name, pdf in problem.pdfs.items():
            yield f"problems/{problem.id}/{name}", chunks_of(default_storage.open(pdf.path))
        for uploaded in problem.task.statement_pdfs.all():
            if uploaded.language == HANDOUT:
                yield f"problems/{problem.id}/{HANDOUT_FILE}", chunks_of(open_file(uploaded.file))
    for key, logo in teams.logos(view).items():
        yield f"organizations/{key}/logo.png", chunks_of(open_file(logo))
    listed = {submission["id"] for submission in documents["submissions"]}
    present = submissions.submissions_in(view).values_list("number", "id")
    ids = {number: submission for number, submission in present if str(number) in listed}
    for number, content in zip(ids, archives.each_zipped(ids.values()), strict=True):
        yield f"submissions/{number}/files.zip", [content]


def _configuration(view: View, documents: dict[str, Any], packages: Mapping[str, StoredFile]) -> dict[str, Any]:
    """Add what an import needs and the API does not serve."""
    ids, scoring = view.setup.team_ids, view.setup.rules.scoring
    rows = view.contest.participants.order_by("joined_at", "id").values_list("id", "user__username", "seat", "profile__country")
    logins = {ids[team]: login for team, login, _, _ in rows if team in ids}
    more = {ids.get(team): without_nulls(seat=seat or None, country=country or None) for team, _, seat, country in rows}
    files = {
        key: {"package": [{"href": f"problems/{key}/{key}.zip", "filename": f"{key}.zip", "mime": "application/zip"}]} for key in packages
    }
    marks = {problem.id: _members_of_problem(problem.task) for problem in view.setup.problems}
    return {
        "api": API_INFORMATION,
        "contest": documents["contest"] | own_members(view.contest) | ({} if scoring in SCORINGS.values() else {SCORING_KEY: scoring}),
        "problems": [problem | files.get(problem["id"], {}) | marks.get(problem["id"], {}) for problem in documents["problems"]],
        "teams": [team | more.get(team["id"], {}) for team in documents["teams"]],
        "accounts": [{"id": key, "username": login, "type": "team", "team_id": key} for key, login in logins.items()],
    }


def _members_of_problem(assignment: Assignment) -> Document:
    """Return what the format has no word for."""
    lane = assignment.lane
    members: Document = {
        SETTINGS_KEY: settings_of(assignment),
        POINTS_KEY: assignment.points,
        # The contest has the factors.
        CONFIG_KEY: with_factors(lane.config, {}),
    }
    if is_marked(assignment.id):
        members[HIDES_OUTPUT_KEY] = True
    if assignment.prefers_pypy:
        members[PREFERS_PYPY_KEY] = True
    if not assignment.problem.shows_messages:
        members[HIDES_MESSAGES_KEY] = True
    members |= _doubts_and_answers(assignment)
    if is_own_type(lane.problem_type):
        members[OWN_TYPE_KEY] = lane.problem_type
        if changed := _changed_settings(assignment.problem):
            members[LEFT_BEHIND_KEY] = "; ".join(changed)
    return members


def _doubts_and_answers(assignment: Assignment) -> Document:
    """An import finds the warnings of the package and of its trial again, but not those of the conversion."""
    checked = CheckedWarnings.objects.filter(assignment=assignment).first()
    answers = checked.digests if checked else []
    origin = VersionOrigin.objects.filter(version=present_version(assignment)).first()
    findings = stored_findings(origin).values() if origin else ()
    warnings = [one for one in findings if one.effect is not Effect.NOTE]
    doubts = [asdict(one) for one in warnings if not is_checked(one, answers)]
    guesses = {solution: list(files) for solution, files in guesses_in(findings).items()}
    return without_nulls(**{DOUBTS_KEY: doubts or None, ANSWERS_KEY: answers or None, GUESSES_KEY: guesses or None})


def _changed_settings(problem: Problem) -> list[str]:
    """Return those of a problem's settings in the library that are not as an import makes them, in words."""
    usual = Problem()
    changed = []
    for name, words in LIBRARY_SETTINGS.items():
        if getattr(problem, name) != getattr(usual, name):
            changed.append(f"{words}: {getattr(problem, name)}")
    return changed


def _events(documents: dict[str, Any]) -> Iterator[Document]:
    """Yield each object after those that it refers to. The final state must come last."""
    state = documents["state"]
    yield {"type": "contest", "id": None, "data": documents["contest"]}
    yield from _told(documents, FEED_SETUP)
    yield {"type": "state", "id": None, "data": dict.fromkeys(state) | {"started": state["started"]}}
    yield from _told(documents, (*FEED_HISTORY, "awards"))
    yield {"type": "state", "id": None, "data": state}


def _told(documents: dict[str, Any], kinds: Iterable[str]) -> Iterator[Document]:
    return ({"type": kind, "id": data["id"], "data": data} for kind in kinds for data in documents[kind])
