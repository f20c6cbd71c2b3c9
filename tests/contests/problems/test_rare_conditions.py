"""Conditions around problems and pools that only unusual states meet."""

import io
import math
from datetime import timedelta
from types import SimpleNamespace

import pytest

from config.shared.database import database_now
from contests.admin.submissions.listing import listed_files
from contests.lines import Place
from contests.models.problems import HiddenOutput
from contests.pools.forecast import needed_workers
from contests.pools.routing import assign
from contests.problems import default_python, packages
from contests.site import problem as problem_page
from judging import queue
from judging.models import Problem, Submission
from judging.queue import NewSubmission, SourceFile
from tests import factories


@pytest.mark.parametrize("has_verdicts", [True, False])
def test_a_solution_that_needs_pypy_is_a_doubt_only_once_teams_have_verdicts(monkeypatch, has_verdicts):
    solution = SimpleNamespace(name="fast.py", passed_in=[default_python.PYPY])
    monkeypatch.setattr(default_python, "_passed_in_one", lambda _: [solution])
    monkeypatch.setattr(default_python, "has_verdict", lambda _: has_verdicts)

    findings = default_python.failing_by_default(SimpleNamespace(task=SimpleNamespace(prefers_pypy=False)))

    assert [finding.detail for finding in findings] == ["fast.py"] * has_verdicts


@pytest.mark.parametrize(("own", "given"), [(b"own", b"own"), (None, b"other")])
def test_a_reader_whose_language_has_no_pdf_gets_another(monkeypatch, own, given):
    monkeypatch.setattr(problem_page, "_open", lambda _, pdf: io.BytesIO(pdf))
    view = SimpleNamespace(translation=SimpleNamespace(pdf=own), translations=[SimpleNamespace(pdf=b"other")])

    assert problem_page._pdf_of(view) == given


@pytest.mark.parametrize(("is_trial_run", "needed"), [(True, 1), (False, math.inf)])
def test_a_real_contest_without_a_forecast_lends_no_worker(db, is_trial_run, needed):
    now = database_now()
    contest = factories.ActivityFactory(demo=is_trial_run, opens_at=now, closes_at=now + timedelta(hours=5))
    factories.ParticipantFactory(activity=contest)
    problem = factories.ProblemFactory(organization=contest.organization_id)
    assign(factories.RoundFactory(activity=contest), problem, slug="A")

    assert needed_workers({"default"}, lanes=[])["default"] == needed


def two_problems():
    part = factories.RoundFactory()
    problems = factories.ProblemFactory.create_batch(2, organization=part.activity.organization_id, shows_messages=True)
    return [assign(part, problem, slug=letter) for problem, letter in zip(problems, "AB", strict=True)]


def test_hiding_one_problems_messages_leaves_those_of_others(db):
    hidden, other = two_problems()

    packages.hide_messages(hidden)

    assert list(Problem.objects.filter(shows_messages=True)) == [other.problem]


def test_a_new_use_inherits_hidden_output_only_from_its_own_problem(db):
    hidden, other = two_problems()
    HiddenOutput.objects.create(assignment=hidden)
    part = factories.RoundFactory(activity__organization=hidden.round.activity.organization)

    uses = [assign(part, one.problem, slug=one.slug) for one in (hidden, other)]

    assert [HiddenOutput.objects.filter(assignment=one).exists() for one in uses] == [True, False]


def test_a_note_stands_only_in_its_own_file(transactional_db):
    stored = [factories.stored_file(b"one\n"), factories.stored_file(b"two\n")]
    files = tuple(SourceFile(role, f"{role}.py", one.id, one.sha256) for role, one in zip(("source", "beside-1"), stored, strict=True))
    work = factories.work()
    receipt = queue.submit(NewSubmission(lane=work.lane.id, version=work.version.id, files=files), actor="user:1")
    place = Place(file=2, line=1)

    listed = listed_files(Submission.objects.get(id=receipt.submission), None, [place], query="")

    assert [one.lines[0][1] for one in listed] == [None, place]
