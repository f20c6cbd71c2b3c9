"""The benchmark's readers come back as real pages do."""

import asyncio
import gzip
import zlib

from tests.benchmarks import last_hour
from tests.benchmarks.wire import Answer

REFUSAL = b"HTTP/1.1 503 Service Unavailable\r\ncontent-length: 0\r\n\r\n"
EVENT = zlib.compress(b'event: ping\ndata: {"spread": 1}\n\n', wbits=-zlib.MAX_WBITS)
STREAM = b"HTTP/1.1 200 OK\r\n\r\n%x\r\n%b\r\n" % (len(EVENT), EVENT)


def test_a_refused_reader_tries_again_until_it_is_live(monkeypatch):
    monkeypatch.setattr(last_hour, "stream_pause", lambda *_: 0)
    answers = iter([REFUSAL, REFUSAL, STREAM])

    async def answer(reader, writer):
        writer.write(next(answers))
        try:
            await reader.read()
        finally:
            writer.close()

    async def come_back():
        async with await asyncio.start_server(answer, "127.0.0.1", 0) as server:
            crowd = last_hour.Crowd(server.sockets[0].getsockname()[1])
            await crowd.open_board("")
            [stream] = crowd.boards
            stream.close()
            await stream.has_ended.wait()
        return stream.status, crowd.tries_in_vain

    assert asyncio.run(come_back()) == (200, 2)


def test_a_page_is_read_whether_it_is_compressed_or_not():
    plain = Answer(200, b"HTTP/1.1 200 OK", b"<p>")
    compressed = Answer(200, b"HTTP/1.1 200 OK\r\ncontent-encoding: gzip", gzip.compress(b"<p>"))

    assert plain.text == compressed.text == "<p>"
