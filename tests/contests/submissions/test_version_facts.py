"""Each version gets its facts once, its subtasks keep their ids while they are the same, and the ledger proves them."""

import io
import json
from datetime import timedelta

import pytest
from django.core.files.storage import default_storage
from django.core.management import call_command
from django.db import DatabaseError, connection, transaction
from django.utils import timezone

from contests.errors import PackageRefused
from contests.pools import routing
from contests.problems import packages
from contests.problems.limits import limits_of
from judging.files import blob_name, facts, problem_versions
from judging.ledger.audit import audit
from judging.models import AuditResult, LedgerRecord, VersionFacts, facts_of, present_version, present_versions
from judging.rules.subtasks import Subtask, identify
from judging.transactions import one_transaction, remove_unused
from runners.agent.packages import formats
from tests import factories
from tests.support.pages.reading import words
from tests.support.problems.dropping import archive, problem

database = pytest.mark.django_db(transaction=True)


def graded(*groups, settings="limits: {timeMs: 1500, memoryBytes: 67108864}"):
    """Return a ZIP with a group for each pair of points and input."""
    listed = [{"group": number, "points": points} for number, (points, _) in enumerate(groups, 1)]
    files = {f"tests/{number}a.{end}": text for number, (_, text) in enumerate(groups, 1) for end in ("in", "out")}
    return archive({"config.yml": f"{settings}\ngroups: {json.dumps(listed)}", **files})


FIRST, SWAPPED = graded((30, "small"), (70, "large")), graded((70, "large"), (30, "small"))


def ids(version):
    return [subtask["id"] for subtask in VersionFacts.objects.get(version=version).subtasks]


def dropped(content, contest=None):
    contest = contest or factories.ActivityFactory(opens_at=timezone.now() + timedelta(days=1))
    return packages.add(contest, io.BytesIO(content), name="ferry.zip")


def stored(*contents):
    """Return versions of one problem without facts, as an earlier release left them."""
    owner = factories.ProblemFactory()
    return [
        factories.ProblemVersionFactory(problem=owner, number=number, package=factories.package(content))
        for number, content in enumerate(contents, 1)
    ]


@pytest.mark.parametrize(
    ("history", "last"),
    [
        ("a:30:x b:70:y | a:30:x b:70:y", "1a 1b"),
        ("a:30:x b:70:y | c:70:y d:30:x", "1b 1a"),
        ("a:30:x b:70:y | a:30:x b:70:corrected", "1a 1b"),
        ("a:30:x b:70:y | a:40:x b:60:y", "new new"),
        ("a:30:x b:70:y | a:30:y b:70:x", "new new"),
        ("a:50:x b:50:y | a:50:y b:50:x", "1b 1a"),
        ("a:50:x b:50:y | a:50:y b:50:z", "1b new"),
        ("a:30:x b:70:y | a:30:x b:70:corrected c:0:z", "1a new new"),
        ("a:50:x b:50:x | b:50:x a:50:x", "1b 1a"),
        ("a:50:x | a:50:x b:50:x", "1a new"),
        ("a:30:x b:70:y | a:100:z | a:30:x b:70:y", "1a 1b"),
        ("a:50:x | a:50:y | a:50:x b:50:y", "1a new"),
        ("1:50:p,q 2:50:x,y | 1:50:x,y,z 2:50:p,q,r", "new new"),
        ("1:50:p,q 2:50:x,y | 1:50:p,q,r 2:50:x,z", "11 12"),
        ("1:50:p,q 2:50:x,y | 1:50:z 2:50:p,q,r", "new new"),
        ("1:50:p,q 2:50:x,y | 1:50:p,r 2:50:x,y,p", "11 new"),
        ("1:30:p 2:70:p,x | 1:30:p,q 2:70:p,q,x", "11 12"),
        ("1:50:p 2:50:x | 1:50:y 2:50:q", "new new"),
        ("1:50:p 2:50:x | 1:50:p 2:50:y", "11 12"),
        ("1:50:p 2:50:x | 1:50:q 2:50:x | 1:50:z 2:50:p,r", "new new"),
        ("s:0:a 1:50:p,q 2:50:x | s:0:q 1:50:p,a 2:50:x", "1s 11 12"),
    ],
)
def test_a_subtask_inherits_an_id_only_if_it_is_the_same_one(history, last):
    """A history has versions of subtasks, each as name, points and inputs."""
    versions = []
    for number, version in enumerate(history.split("|")):
        parts = [subtask.split(":") for subtask in version.split()]
        subtasks = [Subtask("", name, float(points), 1, inputs, frozenset(inputs.split(","))) for name, points, inputs in parts]
        versions.insert(0, identify(subtasks, versions, package=str(number)))

    origins = {subtask.id: f"1{subtask.name}" for subtask in versions[-1]}
    assert [origins.get(subtask.id, "new") for subtask in versions[0]] == last.split()
    assert len({subtask.id for subtask in versions[0]}) == len(versions[0])


@database
def test_a_dropped_package_is_unpacked_once_and_gives_the_facts(monkeypatch):
    unpackings = []
    unpack = formats.unpack
    monkeypatch.setattr(formats, "unpack", lambda *given, **how: unpackings.append(1) or unpack(*given, **how))

    found = facts_of(present_version(dropped(FIRST)))

    assert (found.time_limit_ms, found.memory_limit_bytes, found.tests, found.max_score, found.features) == (1500, 64 << 20, 2, 100, [])
    assert [(one["name"], one["points"], one["tests"]) for one in found.subtasks] == [("1", 30, 1), ("2", 70, 1)]
    assert len(unpackings) == 1


@database
def test_a_problem_without_a_highest_score_has_none_in_its_facts():
    files = problem("Tour", "type: scoring\nvalidation: custom score") | {"output_validators/v.py": "exit(42)"}

    found = facts_of(present_version(dropped(archive(files))))

    assert (found.max_score, [one["points"] for one in found.subtasks], found.needs_time_limit) == (None, [None, None], True)
    assert not found.limits.under({"limits": {"timeMs": 500}}).needs_time_limit
    assert audit().result == AuditResult.EQUAL


@database
def test_a_contest_that_replaces_a_shared_problem_keeps_the_ids_of_its_subtasks():
    task = dropped(FIRST)
    original = present_version(task)
    other = routing.assign(factories.RoundFactory(activity__organization=task.round.activity.organization), task.problem, slug="A")

    replaced = dropped(SWAPPED, task.round.activity)

    assert replaced.problem_id != other.problem_id
    assert [ids(version) for version in replaced.problem.versions.all()] == [ids(original)[::-1], ids(original)]
    assert audit().result == AuditResult.EQUAL


@database
def test_a_replacement_that_expects_another_version_changes_nothing():
    task = dropped(FIRST)
    seen = present_version(task)
    dropped(SWAPPED, task.round.activity)
    content = io.BytesIO(FIRST)
    prepared = packages.read(content, name="ferry.zip"), packages.keep(content, name="ferry.zip")

    with pytest.raises(PackageRefused, match="Somebody else"):
        packages.replace(task, *prepared, expected=seen)

    assert present_version(task).number == 2
    assert packages.replace(task, *prepared, expected=present_version(task))


@database
def test_every_way_to_add_a_version_gives_facts_unless_the_package_is_unreadable():
    kept = factories.package(FIRST)
    with one_transaction():
        owner = packages.library_problem(None, kept, slug="ferry", title="Ferry")
    second = problem_versions.publish(owner.id, package=io.BytesIO(SWAPPED))
    broken = problem_versions.publish(owner.id, package=io.BytesIO(b"PK junk"))
    foreign = problem_versions.publish(factories.ProblemFactory(problem_type="other@1").id, package=io.BytesIO(FIRST))

    assert ids(second) == ids(owner.versions.get(number=1))[::-1]
    assert not VersionFacts.objects.filter(version__in=[broken, foreign]).exists()


@database
def test_present_versions_come_with_their_facts_in_one_query(django_assert_num_queries):
    old, new = stored(FIRST, SWAPPED)
    facts.fill_missing_facts()
    owners = [(old.problem, old), (old.problem, None), (factories.ProblemFactory(), None)]
    lanes = [factories.LaneFactory(problem=owner, version=pinned) for owner, pinned in owners]

    with django_assert_num_queries(1):
        found = present_versions(lanes)
        assert [facts_of(version).subtasks[0]["points"] for version in found.values()] == [30, 70]
    assert found == {lanes[0].id: old, lanes[1].id: new}


@database
def test_migrate_reads_stored_versions_and_makes_up_for_a_file_that_was_missing():
    first, lost, broken = stored(FIRST, graded((70, "large"), (30, "lost")), b"PK junk")
    (copy,) = stored(FIRST)
    name = blob_name(lost.package.sha256)
    with default_storage.open(name) as file:
        content = file.read()
    default_storage.delete(name)

    call_command("migrate", verbosity=0)

    assert {found.version for found in VersionFacts.objects.all()} == {first, copy}
    assert ids(copy) == ids(first)
    default_storage.save(name, io.BytesIO(content))
    assert facts.fill_missing_facts() == 1
    assert ids(lost)[0] == ids(first)[1]
    assert facts_of(broken) is None
    assert audit().result == AuditResult.EQUAL


@database
def test_an_unreachable_storage_only_delays_the_facts(monkeypatch):
    stored(FIRST)

    def unreachable(_name):
        raise ConnectionError

    with monkeypatch.context() as patch:
        patch.setattr(default_storage, "exists", unreachable)
        assert facts.fill_missing_facts() == 0
    assert (facts.fill_missing_facts(), facts.fill_missing_facts()) == (1, 0)


@database
def test_the_ledger_has_the_facts_and_their_removal():
    (version,) = stored(FIRST)
    owner, key = version.problem, version.problem_id
    facts.fill_missing_facts()
    subtasks = VersionFacts.objects.get().subtasks

    remove_unused(owner, parts=[owner.versions.all()])

    added, removed = LedgerRecord.objects.filter(thread=key, job=version.id, type="changed").order_by("n")
    row = added.data["now"]
    assert (added.data["table"], row["number"], row["max_score"], json.loads(row["subtasks"])) == ("version_facts", "1", "100", subtasks)
    assert (removed.data["was"], removed.data["now"]) == (row, None)
    assert audit().result == AuditResult.EQUAL


@database
def test_facts_cannot_be_changed_and_the_audit_finds_it_if_they_were():
    stored(FIRST)
    facts.fill_missing_facts()
    with pytest.raises(DatabaseError, match="stays as it is"):
        VersionFacts.objects.update(max_score=200)

    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SET LOCAL session_replication_role = replica; UPDATE judging_versionfacts SET max_score = 200")

    assert audit().result == AuditResult.DIVERGED


@database
@pytest.mark.parametrize(
    "content",
    [
        graded((100, "1"), settings="type: output-only@1"),
        archive(problem("Maze", "problem_format_version: 2025-09\ntype: [scoring, submit-answer]\nlimits: {time_limit: 1}")),
    ],
    ids=["output-only", "submit-answer"],
)
def test_a_problem_that_wants_answers_shows_no_limits_and_needs_none(content):
    contest = factories.ActivityFactory(public=True)
    team = factories.ParticipantFactory(activity=contest)
    task = dropped(content, contest)

    page = factories.logged_in(team.user).get(f"/contests/{contest.slug}/problems/A")

    limits = limits_of(present_version(task))
    assert (limits.wants_answers, limits.time_ms, limits.memory_bytes, limits.needs_time_limit) == (True, None, None, False)
    assert page.status_code == 200
    assert not {"Time", "Memory"} & set(words(page).split())
