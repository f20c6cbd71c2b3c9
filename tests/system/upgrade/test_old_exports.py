"""The files that a release exported are checked without a database."""

import pytest

from contests.standings import __main__ as standings
from judging.ledger.replay import Divergence, Kind, __main__, replay
from judging.ledger.replay.export_file import LEDGER, read_record, read_sealed


@pytest.mark.quick
def test_an_export_is_equal_to_its_anchor(release, capsys):
    code = __main__.main([str(release.folder / "ledger.jsonl"), "--anchor", str(release.folder / "anchor.jsonl")])

    assert code == 0, capsys.readouterr().out


def test_a_forged_record_diverges_though_its_hash_is_right(release):
    with (release.folder / "ledger.jsonl").open(encoding="utf-8") as stream:
        _, *lines = read_sealed(stream, LEDGER)
    first = next(read_record(line) for line in lines if line["type"] == "submitted")
    forged = first._replace(data=first.data | {"cap": 99})

    with pytest.raises(Divergence) as found:
        replay(forged.thread, [forged._replace(hash=forged.chained(b""))])

    assert found.value.kind == Kind.DIGEST


def test_published_verdicts_are_checked_against_the_export(release, tmp_path):
    honest, forged = release.folder / "results.json", tmp_path / "results.json"
    forged.write_bytes(honest.read_bytes().replace(b"Wrong answer", b"Accepted"))

    assert [standings.main([str(file), str(release.folder / "ledger.jsonl")]) for file in (honest, forged)] == [0, 1]
