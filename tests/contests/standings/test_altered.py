"""The server itself publishes an altered document, so the ledger has its digest. The checker still names the difference."""

import json
import re
from concurrent.futures import ThreadPoolExecutor
from copy import deepcopy
from datetime import timedelta
from functools import reduce
from itertools import chain
from operator import getitem
from threading import Event
from types import SimpleNamespace
from unittest.mock import patch

import pytest
from django.db import connection, connections, transaction

from config.shared.database import database_now
from contests import publishing
from contests.models import Activity, Assignment, Override, Publication
from contests.pools.routing import assign
from contests.problems.sharing import unshare
from contests.publishing import new_publication
from contests.publishing.standings import as_version_1, as_version_2
from contests.standings import Scoring
from contests.standings.check import check
from contests.standings.members import ADDED
from contests.standings.proved import Difference, read_ledger
from contests.standings.published import moment
from contests.submissions import rulings
from contests.submissions.erase import erase_participant
from judging import queue
from judging.ledger.replay.export_file import read_record, record_line
from judging.models import Job, LedgerRecord, ProblemVersion, Submission, Thread, VersionFacts
from judging.queue import NewSubmission, exclude
from judging.text import instant
from tests import factories
from tests.support.scenes.checker import checked, publish, publish_altered

BY = {"by": "user:1", "reason": "the jury's decision"}
EQUAL = "equal: 2 teams, 2 submissions\n"


@pytest.fixture
def olympiad(cup):
    """The Ravens have 100 points and the Otters 40."""
    cup.activity.scoring = Scoring.BEST
    cup.at("running")
    for team, verdict, score in ((cup.ravens, "Accepted", 100), (cup.otters, "Wrong answer", 40)):
        cup.sent(team)
        cup.judge(verdict, score=score, most=100)
    return cup


def of_ravens(cup) -> Submission:
    return Submission.objects.filter(author=cup.ravens.id).earliest("created_at")


def overrule(cup) -> None:
    queue.rejudge(of_ravens(cup).id, **BY)
    cup.judge("Wrong answer", score=40, most=100)


def test_a_deleted_submission_does_not_count(olympiad, tmp_path):
    before = publish(olympiad.activity)
    queue.delete_submission(of_ravens(olympiad).id, **BY)

    document = publish_altered(olympiad.activity, lambda it: it.update(results=before["results"]))

    assert "was deleted before the publication" in checked(document, tmp_path)


def test_an_earlier_date_does_not_bring_back_an_overruled_verdict(olympiad, tmp_path):
    before = publish(olympiad.activity)
    overrule(olympiad)
    earlier = instant(LedgerRecord.objects.filter(type="reported").latest("id").at - timedelta(microseconds=1))

    document = publish_altered(olympiad.activity, lambda it: it.update(results=before["results"], at=earlier))

    assert checked(document, tmp_path).startswith(f"different: the results are dated {earlier}; the ledger has")


@pytest.mark.parametrize("change", [overrule, lambda cup: exclude.exclude(of_ravens(cup).id, **BY)], ids=["rejudged", "excluded"])
def test_results_that_agree_with_their_own_earlier_date_and_anchor_are_outdated_when_they_are_recorded(olympiad, tmp_path, change):
    publishing.check_log(olympiad.activity.id)
    with patch.object(new_publication.Publication.objects, "create", SimpleNamespace):
        prepared = publishing.publish(olympiad.activity.id, **BY, despite=[Override.OPEN])
    change(olympiad)

    document = json.loads(Publication.objects.create(**vars(prepared)).document)

    assert "but before the ledger recorded their publication" in checked(document, tmp_path)


@pytest.mark.parametrize("older", [lambda it: as_version_1(it) | {"version": 1}, as_version_2], ids=["1", "2"])
def test_a_document_cannot_have_an_older_version_than_its_release_writes(olympiad, tmp_path, older):
    document = publish_altered(olympiad.activity, lambda it: it.update(older(it)))

    assert "the release that published them writes version 11" in checked(document, tmp_path)


def without_the_recorded_version(line):
    """Return a publication's record as an earlier release wrote it. It is its thread's last, so no other hash changes."""
    if line["data"].get("table") != "publication":
        return line
    del line["data"]["now"]["document_version"]
    previous = LedgerRecord.objects.get(thread=line["thread"], n=line["n"] - 1)
    record = read_record(line)
    return record_line(record._replace(hash=record.chained(bytes(previous.hash))))


def checked_as_of_release_3(cup, folder, older=as_version_2) -> str:
    with connection.cursor() as cursor:
        cursor.execute("ALTER TABLE contests_participant DISABLE TRIGGER salts_are_renewed")
        cursor.execute("UPDATE contests_participant SET salts = '{}'")
        cursor.execute("ALTER TABLE contests_participant ENABLE TRIGGER salts_are_renewed")

    def without_salts(document):
        document.update(older(document))
        del document["salts"]

    document = publish_altered(cup.activity, without_salts)
    return checked(document, folder, keep=without_the_recorded_version)


def test_the_records_of_the_release_before_prove_version_2(olympiad, tmp_path):
    said = checked_as_of_release_3(olympiad, tmp_path, lambda it: as_version_1(it) | {"version": 1})

    assert "the release that published them writes version 2" in said


def test_a_document_cannot_pass_for_one_without_a_ranking(olympiad, tmp_path):
    kept = ("format", "activity", "title", "number", "at", "anchor", "auditedAt")
    honest = new_publication._document

    def emptied(*given, **more):
        return {name: honest(*given, **more)[name] for name in kept} | {"version": 1, "results": []}

    with patch.object(new_publication, "_document", emptied):
        document = publish(olympiad.activity)

    assert "a later release than the first has published it" in checked(document, tmp_path)


def test_a_submission_cannot_be_left_out_of_both_files(olympiad, tmp_path):
    thread = str(of_ravens(olympiad).thread_id)
    document = publish_altered(olympiad.activity, lambda it: it["results"].pop(0))

    assert "is missing from the results" in checked(document, tmp_path)
    assert "do not give the published anchor" in checked(document, tmp_path, keep=lambda line: line["thread"] != thread and line)


def test_a_rejudging_cannot_be_cut_off_its_thread(olympiad, tmp_path):
    before, last = publish(olympiad.activity), of_ravens(olympiad).thread
    overrule(olympiad)
    document = publish_altered(olympiad.activity, lambda it: it.update(results=before["results"]))

    said = checked(document, tmp_path, keep=lambda line: (line["thread"] != str(last.id) or line["n"] <= last.n) and line)

    assert "do not give the published anchor" in said


def test_a_submission_cannot_be_left_out_of_the_anchor_too(olympiad, tmp_path):
    others = Thread.objects.exclude(id=of_ravens(olympiad).thread_id)
    with patch("contests.publishing.anchor.threads_of_teams", lambda _: others):
        document = publish_altered(olympiad.activity, lambda it: it["results"].pop(0))

    assert "is missing from the results" in checked(document, tmp_path)


OTHER_ID, OTHER_TIME = "0198a4d2-7c1e-7b32-9d55-0123456789ab", "2001-01-01T00:00:00.000000Z"
BY_DIGEST = "this is not the file that was published"
FALSE_VALUES = {
    "the results": {
        "format": ("results", "the format is published as"),
        "version": (2, "the list of teams with salts|this is not the file"),
        "activity": ("other", "the contest other is not in the ledger"),
        "title": ("Autumn cup", "the title is published as Autumn cup"),
        "number": (7, "the ledger has no publication number 7"),
        "at": (OTHER_TIME, "the results are dated 2001"),
        "anchor": ("0" * 64, "do not give the published anchor"),
        "auditedAt": ("2999-01-01T00:00:00.000000Z", "name an audit of 2999"),
        "results": ([], "is missing from the results"),
        "despite": ([], "the results are published despite"),
        "rules": (lambda rules: rules | {"bonus": 5}, "no member bonus in the rules"),
        "problems": (lambda problems: problems * 2, "the list of problems is published"),
        "teams": (lambda teams: teams[1:], "the list of teams is published"),
        "subtasks": ({"other": [1]}, "the points of subtasks are missing or too many"),
        "standings": (lambda rows: rows[:1], "1 teams are published; 2 took part"),
        "medals": (lambda medals: medals | {"tin": 1}, "no member tin in the medals"),
        "awards": (lambda awards: awards[:-1], "an award is published as None"),
        "salts": ({}, "the list of teams with salts"),
    },
    "the rules": {
        "scoring": ("icpc", "the rule scoring"),
        "startsAt": (OTHER_TIME, "the rule startsAt"),
        "endsAt": (OTHER_TIME, "the rule endsAt"),
        "penaltyMinutes": (7, "the rule penaltyMinutes"),
        "compileErrorsCost": (lambda costs: not costs, "the rule compileErrorsCost"),
        "removed": ([[OTHER_TIME, OTHER_TIME]], "the rule removed"),
        "personal": ([{}], "personal time is published"),
        "late": ([{}], "the rule for late work"),
    },
    "a problem": {
        "id": ("1/Z", "the table of points"),
        "title": ("Another", BY_DIGEST),
        "points": ("7", "the table of points"),
        # The ledger cannot contradict a version without facts. A later test has one with facts.
        "version": (OTHER_ID, BY_DIGEST),
        "versions": ({OTHER_ID: {}}, "the list of versions of problem 1/A"),
        "scaled": (True, "whether problem 1/A is scaled"),
        "earlierWorth": ({}, "the earlier worth of problem 1/A"),
    },
    "a team": {
        "id": (OTHER_ID, "the list of teams is published"),
        "name": ("Herons", "the name of Herons"),
        "groups": (["Guests"], "the groups of"),
        "ranked": (False, "whether it is ranked"),
        "penaltyMinutes": (7, "the jury's penalty of"),
        "affiliation": ("River school", "the affiliation of"),
        "disqualified": (True, "the list of disqualified teams"),
        "grades": ({"1/A": {}}, "the list of grades by hand"),
    },
    "a result": {
        "submission": (OTHER_ID, "is not in the ledger"),
        "participant": (OTHER_ID, "the team is published"),
        "name": ("Otters", "the team's name is published as Otters"),
        "round": (7, "the problem is published as 7/A"),
        "problem": ("Z", "the problem is published as 1/Z"),
        "sentAt": (OTHER_TIME, "the time of sending"),
        "counts": (False, "whether it counts"),
        "late": (True, "whether it was late"),
        "state": ("voided", "the state is published as voided"),
        "attempt": (2, "the attempt is published as 2"),
        "job": (OTHER_ID, "the job that counts"),
        "verdict": ("Wrong answer", "the verdict is published as Wrong answer"),
        "score": ("7.0", "the score is published as 7.0"),
        "maxScore": ("7.0", "the maximum score is published as 7.0"),
        "byHand": (True, "whether the verdict was set by hand"),
        "subtasks": ([100], "the list of subtask points"),
        "version": ("7", "the problem's version is published as 7"),
        "ownJudge": (True, "whether an own judge gave it"),
        "measure": ("earlier", "the measure of its points"),
    },
    "the medals": dict.fromkeys(("gold", "silver", "bronze", "extraBronze"), (7, f"an award|{BY_DIGEST}")),
}
"""For each member: a false value or a function that makes one, and a pattern of the checker's answer."""
PATHS = {
    "the results": (),
    "the rules": ("rules",),
    "a problem": ("problems", 0),
    "a team": ("teams", 0),
    "a result": ("results", 0),
    "the medals": ("medals",),
}


@pytest.fixture
def difference(olympiad, tmp_path):
    """Return a function that changes one value of a published document, and returns the checker's answer."""
    add_facts(ProblemVersion.objects.get(), 100)
    honest = publish(olympiad.activity)
    assert checked(honest, tmp_path) == EQUAL
    ledger = read_ledger(tmp_path / "ledger.jsonl")

    def after_changing(path, value):
        *parents, member = path
        document = deepcopy(honest)
        holder = reduce(getitem, parents, document)
        holder[member] = value(holder[member]) if callable(value) else value
        with pytest.raises(Difference) as raised:
            check(document, ledger, ledger.reports)
        return str(raised.value)

    return after_changing


def test_every_member_is_compared(difference, subtests):
    for kind, by_version in ADDED.items():
        assert f"no member note in {kind}" in difference([*PATHS[kind], "note"], "cheated")
        for member in chain(*by_version.values()):
            with subtests.test(f"{member} of {kind}"):
                value, answer = FALSE_VALUES[kind][member]
                assert re.search(answer, difference([*PATHS[kind], member], value))


def test_every_part_of_the_ranking_and_of_the_facts_is_compared(difference, olympiad):
    for member, value in (("team", OTHER_ID), ("name", "Herons"), ("place", 2), ("solved", 7), ("score", "7.0"), ("time", 7)):
        assert "by the rules it is Ravens" in difference(["standings", 0, member], value)
    cell = ["standings", 0, "problems", "1/A"]
    assert "by the rules it is Ravens" in difference([*cell, "score"], "99.99")
    assert "impossible points: Ravens has 100.5 of 100" in difference([*cell, "score"], "100.5")
    assert "an award is published" in difference(["awards", 0, "teams"], [OTHER_ID])

    facts = ["problems", 0, "versions", str(ProblemVersion.objects.get().id)]
    assert "version 1 of problem 1/A" in difference([*facts, "maxScore"], "7.0")
    assert "version 1 of problem 1/A" in difference([*facts, "subtasks", 0, "points"], "7.0")

    salts = ["salts", str(olympiad.ravens.id)]
    assert "the list of salts of Ravens" in difference([*salts, "email"], "")
    assert "a text with a malformed salt" in difference([*salts, "name"], lambda salt: f"{salt}R")
    assert "listed twice or out of order" in difference(["results"], lambda results: results[::-1])
    assert "listed twice or out of order" in difference(["results"], lambda results: [results[0], *results])


def test_results_cannot_pass_for_final_although_the_row_says_the_same(olympiad, tmp_path):
    olympiad.sent(olympiad.otters)
    for hidden, words in ((Override.OPEN, "still took submissions"), (Override.UNJUDGED, "still waited for a verdict")):
        publishing.check_log(olympiad.activity.id)
        named = [each for each in (Override.OPEN, Override.UNJUDGED) if each != hidden]
        with patch.object(publishing.Readiness, "unfinished", named):
            made = publishing.publish(olympiad.activity.id, **BY, despite=named)

        assert words in checked(json.loads(made.document), tmp_path)


def add_facts(version, *points):
    subtasks = [{"id": f"g{place}-{each}", "name": f"g{place}", "points": each} for place, each in enumerate(points)]
    VersionFacts.objects.create(version=version, tests=len(points), max_score=sum(points), subtasks=subtasks)


def test_the_facts_of_versions_are_compared(olympiad, tmp_path, subtests):
    old = ProblemVersion.objects.get()
    olympiad.new_version()
    new = ProblemVersion.objects.get(number=2)
    add_facts(old, 40, 60)
    add_facts(new, 20, 30)

    def versions(document):
        return document["problems"][0]["versions"]

    def back_to_old(document):
        document["problems"][0]["version"] = str(old.id)
        del versions(document)[str(new.id)]

    def to_unknown(document):
        back_to_old(document)
        document["problems"][0]["version"] = "unknown"

    altered = {
        "different: the version of problem 1/A is published as": back_to_old,
        "different: the list of versions of problem 1/A": lambda it: versions(it).pop(str(new.id)),
        "different: version 2 of problem 1/A": lambda it: versions(it)[str(new.id)].update(maxScore="100.0"),
        "different: version 1 of problem 1/A": lambda it: versions(it)[str(old.id)]["subtasks"][0].update(id="g0-20"),
        "so it counts as one without facts\npartly equal": to_unknown,
    }
    honest = publish(olympiad.activity)
    assert (honest["standings"][0]["score"], checked(honest, tmp_path)) == ("50.0", EQUAL)
    for words, change in altered.items():
        with subtests.test(words):
            assert words in checked(publish_altered(olympiad.activity, change), tmp_path)


def test_a_contest_s_own_points_replace_the_facts(olympiad, tmp_path):
    add_facts(ProblemVersion.objects.get(), 20, 30)
    lane = Assignment.objects.get().lane
    lane.config = '{"groups":[{"group":1,"points":25},{"group":2,"points":35}]}'
    lane.save()

    document = publish(olympiad.activity)

    assert {facts["maxScore"] for facts in document["problems"][0]["versions"].values()} == {"60.0"}
    assert checked(document, tmp_path) == EQUAL


def test_a_copy_of_a_shared_problem_is_proved_with_the_original_s_facts(olympiad, tmp_path):
    task = Assignment.objects.get()
    add_facts(ProblemVersion.objects.get(), 40, 60)
    shared = publish(olympiad.activity)
    assign(factories.RoundFactory(activity=factories.ActivityFactory()), task.problem, slug="A")
    with transaction.atomic():
        unshare(task)

    copied = publish(olympiad.activity)

    assert copied["results"][0]["version"] in copied["problems"][0]["versions"]
    assert copied["results"][0]["version"] != copied["problems"][0]["version"]
    assert checked(copied, tmp_path) == EQUAL
    assert checked(shared, tmp_path).endswith(f"\n{EQUAL}")


IMPOSSIBLE = {
    "Ravens has 160 of 100 for problem 1/A": [(100, [40, 60]), (100, [20, 20, 60])],
    "Ravens has 210 of 100 for problem 1/A": [(100, [10, 100, 100])],
    "Ravens has 80 for problem 1/A, from subtasks that do not add up to their submission's score; the scores give 40": [(40, [40, 40])],
    "Ravens has 100 for problem 1/A, from subtasks that do not add up": [(0, [50, 0]), (0, [0, 50])],
}


@pytest.mark.parametrize("words", IMPOSSIBLE)
def test_impossible_points_of_an_older_document_are_not_equal(cup, tmp_path, words):
    cup.activity.scoring = Scoring.SUBTASKS
    cup.at("running")
    for score, subtasks in IMPOSSIBLE[words]:
        cup.sent(cup.ravens)
        cup.judge("Wrong answer", score=score, most=100, props={"groupScores": subtasks})

    assert checked_as_of_release_3(cup, tmp_path).startswith(f"different: impossible points: {words}")


def test_points_by_hand_above_a_pass_fail_problem_s_are_impossible_in_an_older_document(cup, tmp_path):
    cup.activity.scoring = Scoring.BEST
    cup.at("running")
    cup.sent(cup.otters)
    cup.judge("Accepted", score=1, most=1)
    rulings.set_verdict(cup.sent(cup.ravens).id, verdict="Accepted", points=[100], max_score=100, **BY)
    Assignment.objects.update(points=10)

    assert "impossible points: Ravens has 100 of 10" in checked_as_of_release_3(cup, tmp_path)


def test_subtasks_that_do_not_add_up_but_changed_no_cell_leave_an_older_document_possible(cup, tmp_path):
    cup.activity.scoring = Scoring.SUBTASKS
    cup.at("running")
    for score, subtasks in ((0, [40, 0]), (100, [40, 60])):
        cup.sent(cup.ravens)
        cup.judge("Wrong answer", score=score, most=100, props={"groupScores": subtasks})

    assert checked_as_of_release_3(cup, tmp_path).endswith(f"partly {EQUAL}")


def test_honest_results_still_check_after_everything_has_changed(olympiad, tmp_path, clock):
    unused = assign(olympiad.activity.rounds.get(), factories.ProblemFactory(), slug="B", config='{"limits":{"timeMs":5}}')
    lane = Assignment.objects.get(slug="A").lane_id
    by_jury = queue.submit(NewSubmission(lane=lane, version=ProblemVersion.objects.get().id, files=()), actor="user:1")
    queue.cancel(by_jury.job, **BY)
    document = publish(olympiad.activity)
    unused.delete()
    overrule(olympiad)
    erase_participant(olympiad.otters.id, **BY)
    Activity.objects.update(title="Another cup", penalty_minutes=5)
    publishing.withdraw(Publication.objects.get().id, **BY)
    clock.forward(days=400)
    assert queue.prune(before=database_now(), lanes=[lane])
    notes = [
        "note: for 1 of the submissions another job counts since these results were published",
        "note: 1 submission began or ceased to count since these results were published",
        "note: the contest's settings, problems or teams have changed since these results were published",
        "note: the jury has withdrawn these results",
    ]

    assert checked(document, tmp_path).splitlines() == [*notes, EQUAL.strip()]
    assert checked(publish(olympiad.activity), tmp_path) == "equal: 1 team, 1 submission\n"
    queue.restore(lanes=[lane])
    assert Job.objects.exists()
    assert checked(document, tmp_path).splitlines() == [*notes, EQUAL.strip()]


def test_honest_results_check_although_a_submission_was_being_stored_meanwhile(olympiad, tmp_path):
    publishing.check_log(olympiad.activity.id)
    written, published = Event(), Event()

    def wait_before_committing(execute, sql, *more):
        result = execute(sql, *more)
        if "judge_write" in sql:
            written.set()
            assert published.wait(60)
        return result

    def send():
        with connections["default"].execute_wrapper(wait_before_committing):
            olympiad.sent(olympiad.otters)
        connections.close_all()

    with ThreadPoolExecutor(1) as pool:
        sending = pool.submit(send)
        assert written.wait(60)
        made = publishing.publish(olympiad.activity.id, **BY, despite=[Override.OPEN])
        published.set()
        sending.result()
    document = json.loads(made.document)

    assert LedgerRecord.objects.filter(type="submitted", at__lt=moment(document["at"])).count() == 3
    assert checked(document, tmp_path).endswith(f"\n{EQUAL}")
