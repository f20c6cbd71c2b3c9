"""Each condition by which the checker finds a publication and the verdicts that count."""

from contextlib import nullcontext
from uuid import UUID

import pytest

from contests.standings import anchored, personal, since
from contests.standings.anchored import Published
from contests.standings.proved import Difference, Ledger, TooNew
from contests.standings.reports import needed_reports
from judging.rules.states import RecordType
from judging.text import instant
from tests.contests.standings.small_ledgers import (
    CONTEST,
    DOCUMENT,
    MINUTE,
    TICK,
    contest_log,
    proved_after,
)
from tests.judging.ledger.logs import BEGIN, SUBMISSION, Log, job

pytestmark = pytest.mark.quick


def equal_if(is_equal, words):
    return nullcontext() if is_equal else pytest.raises(Difference, match=words)


def ledger_of(log, *, exported_at=BEGIN, unseen=None):
    return Ledger(exported_at, unseen or {}, {CONTEST: log.records})


@pytest.mark.parametrize(
    ("delay", "is_equal"),
    [(-TICK, False), (0 * TICK, True), (30 * MINUTE, True), (30 * MINUTE + TICK, False)],
)
def test_results_are_recorded_within_half_an_hour_after_their_date(delay, is_equal):
    ledger = ledger_of(contest_log(published_after=delay))
    with equal_if(is_equal, "the ledger has their publication at"):
        assert anchored.find_publication(DOCUMENT, ledger).anchored == {CONTEST: 1}


@pytest.mark.parametrize(("delay", "is_equal"), [(-TICK, True), (0 * TICK, False), (TICK, False)])
def test_only_an_older_export_may_lack_the_publication(delay, is_equal):
    ledger = ledger_of(contest_log(), exported_at=BEGIN + delay)
    with equal_if(is_equal, "no publication number 1"):
        assert anchored.find_publication(DOCUMENT, ledger).record is None


@pytest.mark.parametrize("column", ["document", "sha256"])
def test_both_recorded_digests_must_be_the_documents(column):
    digests = dict.fromkeys(("document", "sha256"), anchored.digest_of(DOCUMENT))
    honest = contest_log(published_after=TICK, **digests).records[-1]
    other = contest_log(published_after=TICK, **digests | {column: "0"}).records[-1]

    anchored.require_digest(DOCUMENT, Published(CONTEST, honest, {}))
    with pytest.raises(Difference, match="not the file"):
        anchored.require_digest(DOCUMENT, Published(CONTEST, other, {}))


def test_a_fitting_anchor_must_also_be_the_recorded_one():
    ledger = ledger_of(contest_log(published_after=TICK, anchor="another"))
    published = anchored.find_publication(DOCUMENT, ledger)
    seal, _ = anchored.anchor_of(ledger, published.anchored, at=BEGIN)
    with pytest.raises(Difference, match="not the one that the ledger has"):
        anchored.require_anchor(DOCUMENT | {"anchor": seal}, ledger, published)


@pytest.mark.parametrize(
    ("ages", "kind", "seen"),
    [
        ([MINUTE], RecordType.REPORTED, 1),
        ([MINUTE + TICK], RecordType.REPORTED, 2),
        ([0 * TICK], RecordType.REPORTED, 1),
        ([TICK, TICK], RecordType.REPORTED, 1),
        ([2 * TICK, TICK], RecordType.REPORTED, 3),
        ([2 * TICK, TICK], RecordType.CHANGED, 1),
        ([MINUTE + TICK, TICK], RecordType.CHANGED, 3),
    ],
)
def test_the_server_can_call_only_one_recent_transaction_unseen(ages, kind, seen):
    log = contest_log()
    for age in ages:
        log.now = BEGIN - age
        log.forge(kind, job(1))
    ledger = ledger_of(log, unseen={"seal": {CONTEST: 1}})

    assert anchored.seen_by(DOCUMENT, ledger, {CONTEST}) == {CONTEST: seen}


@pytest.mark.parametrize(("delay", "cut"), [(-TICK, {}), (0 * TICK, {CONTEST: 1})])
def test_a_cut_has_the_record_of_its_own_instant(delay, cut):
    log = Log()
    log.submit()
    assert anchored.cut_at(ledger_of(log), {CONTEST}, BEGIN + delay) == cut


@pytest.mark.parametrize(
    ("attempts", "state", "attempt", "verdict"),
    [
        (["AC", "WA"], "completed", 2, "WA"),
        (["AC", "waiting"], "completed", 1, "AC"),
        (["AC", "WA voided"], "completed", 1, "AC"),
        (["AC", "WA held"], "completed", 1, "AC"),
        (["AC", "WA pruned"], "completed", 2, "WA"),
        (["AC voided"], "voided", 1, None),
        (["AC voided", "waiting"], "queued", 2, None),
        (["AC voided", "cancelled"], "voided", 1, None),
        (["cancelled"], "cancelled", 1, None),
        (["AC held"], None, None, None),
    ],
)
def test_which_attempt_counts(attempts, state, attempt, verdict):
    found = proved_after(attempts).counting_verdict(str(SUBMISSION))
    assert (found.state, found.attempt, found.verdict) == (state, attempt, verdict)


@pytest.mark.parametrize(("named", "version"), [("newer", "newer"), (None, str(UUID(int=5)))])
def test_a_verdict_by_hand_beats_the_runners_and_has_its_own_version(named, version):
    proved = proved_after(["AC"])
    by_hand = {"verdict": "WA", "score": "30", "max_score": "100", "version_id": named}
    proved.manual[str(SUBMISSION)] = by_hand

    found = proved.counting_verdict(str(SUBMISSION))

    assert (found.verdict, found.score, found.max_score) == ("WA", "30.0", "100.0")
    assert (found.job, found.version, found.by_hand) == (None, version, True)


def test_a_record_of_an_unknown_kind_proves_nothing():
    log = contest_log()
    log.forge("teleported", job(1))
    assert ledger_of(log).proved({CONTEST: 1}).rows["activity"]
    with pytest.raises(TooNew):
        ledger_of(log).proved({CONTEST: 2})


@pytest.mark.parametrize(
    ("columns", "is_listed"),
    [
        ({"late": True}, True),
        ({"excluded_at": "then"}, True),
        ({"late": True, "excluded_at": "then"}, False),
        ({"deleted_at": "then"}, False),
        ({"author": None}, False),
    ],
)
def test_which_submissions_results_must_list(columns, is_listed):
    usual = {"author": "a team", "late": False, "excluded_at": None, "deleted_at": None}
    assert since.is_listed(usual | columns) is is_listed


@pytest.mark.parametrize(
    ("bounds", "points", "score", "is_needed"),
    [
        ([40, 60], [0, 0], 0, False),
        ([40, 60], [40, 0], 0, True),
        ([40, 60], [40, 0], 40, True),
        ([40, 60], [40, 60], 100, False),
        ([40, 60], [60, 40], 100, True),
        ([0, 100], [0, 30], 30, False),
        (None, [40, 60], 100, True),
    ],
)
def test_a_report_is_needed_unless_a_score_has_only_one_split(bounds, points, score, is_needed):
    subtasks = [{"id": f"g{most}", "points": str(most)} for most in bounds or ()]
    versions = {"v": {"maxScore": "100", "subtasks": subtasks}} if bounds else {}
    document = {
        "problems": [{"id": "1/A", "versions": versions}],
        "results": [{"round": 1, "problem": "A", "version": "v", "job": "j", "score": str(score)}],
        "subtasks": {"j": points},
    }
    assert needed_reports(document) == ({"j"} if is_needed else set())


def test_the_terms_of_the_first_part_do_not_reach_the_eleventh():
    end = instant(BEGIN + MINUTE)
    rules = {
        "late": [{"round": 1, "deadline": end, "percentPerDay": 10, "days": 3}],
        "personal": [{"round": 1, "team": "owls", "startedAt": None, "endsAt": end}],
    }
    document = {"rules": rules, "problems": [{"id": name} for name in ("1/A", "10/A", "11/A")]}

    assert list(personal.published_clocks(document, BEGIN)) == [("owls", "1/A")]
    [(problem, late)] = personal.published_late_work(document, BEGIN).items()
    assert (problem, late.deadline) == ("1/A", MINUTE)
    assert (late.penalty.percent_per_day, late.penalty.days) == (10, 3)
