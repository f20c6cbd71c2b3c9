"""A column that is added to jobs makes no stored record wrong: each record says by its version which columns it covers."""

import hashlib
import json
from pathlib import Path

import pytest

from judging import queue
from judging.ledger import records
from judging.ledger.records import VERSION, RowText, canonical, columns_of, row_document
from judging.ledger.replay import Difference, Divergence, Kind, __main__, replay
from judging.ledger.replay.export_file import LEDGER, read_record, read_sealed
from judging.rules.states import RecordType
from judging.rules.transitions import row_of
from tests.judging.ledger.logs import THREAD, Log, job
from tests.support.jobs.ledger import diverged, rewrite
from tests.support.jobs.queue import claimed

pytestmark = pytest.mark.quick

FROZEN = Path(__file__).parent / "versions"
"""A ledger of each earlier version, as a server of that time exported it. These files never change."""


def frozen(version: int) -> Path:
    return FROZEN / f"{version}.jsonl"


@pytest.mark.parametrize("version", range(1, max(VERSION, 2)))
def test_a_ledger_of_every_earlier_version_is_still_proved(version, capsys):
    assert __main__.main([str(frozen(version))]) == 0, capsys.readouterr().out

    with frozen(version).open(encoding="utf-8", newline="\n") as stream:
        _, *lines = read_sealed(stream, LEDGER)
    assert version in {read_record(line).v for line in lines}


def test_the_first_version_has_every_kind_of_record():
    kinds = {json.loads(line).get("type") for line in frozen(1).read_text().strip("\n").split("\n")}

    assert kinds >= set(RecordType) - {RecordType.UPGRADED, RecordType.RESTORED, RecordType.ERASED, RecordType.AMENDED}


@pytest.fixture
def grown(monkeypatch):
    """As if `outcome` and `lost` had been added to jobs by version 2."""
    monkeypatch.setattr(records, "ADDED", {2: ("outcome", "lost")})
    records._members_of.cache_clear()
    yield
    records._members_of.cache_clear()


def test_a_record_is_checked_by_the_columns_of_its_own_version(grown):
    log = Log()
    row = log.jobs[log.submit()]
    whole = row_document(row)
    digests = {version: RowText.of(row).digest(version) for version in (1, 2)} | {VERSION: RowText.of(row).digest()}

    old = {name: value for name, value in whole.items() if name not in {"outcome", "lost"}}
    assert columns_of(1) == tuple(sorted(old))
    assert digests[2] == hashlib.sha256(canonical(whole)).digest()
    assert records._members_of(1)(RowText.of(row).members) == tuple(f'"{name}":{json.dumps(old[name])}' for name in sorted(old))


def test_a_baseline_from_before_a_column_leaves_it_as_in_a_new_job(monkeypatch):
    monkeypatch.setattr("judging.rules.transitions.ADDED", {2: ("lost",)})
    log = Log()
    row = log.jobs[log.submit()]
    whole = row_document(row)
    del whole["lost"]

    assert row_of(whole) == row


def test_a_digest_over_another_value_names_the_column():
    log = Log()
    log.submit()
    row = log.claim()
    log.forge(RecordType.HEARD, job(1), actor=f"runner:{row.runner}", after=RowText.of(row).digest(), token=str(row.token))

    with pytest.raises(Divergence) as found:
        replay(THREAD, log.records)

    assert (found.value.kind, found.value.difference) == (Kind.DIGEST, Difference("job.heard", False, True))


@pytest.mark.django_db(transaction=True)
def test_an_audit_names_the_column_by_what_stands_in_the_table(one_problem, box_1):
    """The sealed deadline is not to be guessed, but the table's row is the one that was sealed."""
    row = claimed(box_1).row if one_problem.submit() else None
    assert row is not None
    renewed = queue.renew(row.id, token=row.token, runner=box_1, lease_seconds=700).until
    rewrite(row.thread, lambda record: record._replace(data=dict(record.data) | {"seconds": 3600}) if record.type == "renewed" else record)

    found = diverged()

    assert (found.kind, found.difference.column, found.difference.logged) == (Kind.DIGEST, "job.lease_until", renewed)
