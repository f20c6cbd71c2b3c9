"""No answer of a primary, and no recorded contest, costs a shadow much memory."""

import gzip
import json
import zlib
from functools import cache, partial

import httpx
import pytest
from django.core.management import CommandError, call_command

from contests.features.shadow.errors import Unusable
from contests.features.shadow.live import LivePrimary
from tests.support.harness.caps import MB, capped
from tests.support.problems.zip_files import zeros, zip_file

ADDRESS = "http://primary.test/api/contests/final"
OVER = json.dumps({"type": "state", "data": {"end_of_updates": "2020-03-01T16:00:00Z"}}).encode() + b"\n"


@cache
def zeros_packed_twice():
    packer = zlib.compressobj(1, wbits=31)
    return gzip.compress(b"".join(packer.compress(bytes(MB)) for _ in range(150)) + packer.flush())


def client_for(content, *encodings):
    headers = [("Content-Encoding", encoding) for encoding in encodings]
    transport = httpx.MockTransport(lambda _: httpx.Response(200, headers=headers, content=iter([content])))
    return partial(httpx.Client, transport=transport)


@pytest.mark.parametrize("encodings", [["gzip, gzip"], ["gzip", "GZIP"]])
def test_an_answer_that_is_compressed_twice_is_refused_unread(second, monkeypatch, encodings):
    client = client_for(zeros_packed_twice(), *encodings)
    monkeypatch.setattr(httpx, "Client", client)

    with capped(), pytest.raises(CommandError, match="gzip or deflate, and only once"):
        call_command("shadow", "second", ADDRESS, "--once")
    with capped(), pytest.raises(Unusable, match="gzip or deflate, and only once"):
        LivePrimary(ADDRESS, client()).files_of({"id": "1"})


def test_a_feed_that_is_compressed_once_is_read():
    [[event]] = LivePrimary(ADDRESS, client_for(gzip.compress(OVER), "identity, gzip")()).batches({}, once=True)

    assert event.type == "state"


def test_millions_of_lines_in_one_piece_come_in_small_batches():
    primary = LivePrimary(ADDRESS, client_for(gzip.compress(OVER + b"  \n" * 10_000_000, 1), "gzip")())

    with capped():
        assert [event.type for event in next(primary.batches({}, once=True))] == ["state"]


def test_a_recorded_feed_of_false_size_is_refused(second, tmp_path):
    (tmp_path / "final.zip").write_bytes(zip_file({"event-feed.ndjson": zeros(100).stating(bytes(4))}))

    with capped(), pytest.raises(CommandError, match="holds more than the 4 bytes"):
        call_command("shadow", "second", str(tmp_path / "final.zip"))


def test_a_recorded_feed_of_millions_of_bad_lines_is_refused(second, tmp_path):
    (tmp_path / "final.zip").write_bytes(zip_file({"event-feed.ndjson": f"{'x' * 20}\n" * 1_000_000}))

    with capped(), pytest.raises(CommandError, match="more than 1,000 of its lines are not events"):
        call_command("shadow", "second", str(tmp_path / "final.zip"))
