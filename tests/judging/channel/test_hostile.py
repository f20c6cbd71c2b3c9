"""Hostile bytes, and runners that read nothing: no error, no leak, no harm to other runners."""

import random
import socket
import time
from contextlib import ExitStack
from pathlib import Path

import pytest
from django.conf import settings
from django.db import connection
from websockets.exceptions import ConnectionClosed
from websockets.frames import Frame, Opcode
from websockets.protocol import State
from websockets.server import ServerProtocol

from config.operations.server.long_messages import LONGEST_FRAME, Frames, LongText
from judging.channel.messages import Heartbeat, read_file
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.channel import (
    ACCEPTED,
    ChannelSite,
    Wire,
    _target,
    frame,
    handshake,
    is_quiet,
    lines_at,
    memory,
    serving,
    stored,
    workers,
)


def raw(wire: Wire, data: bytes) -> None:
    """Bytes past the client's own manners."""
    wire.socket.socket.sendall(data)


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("data", "code"),
    [
        (frame(Opcode.TEXT, b"\xff\xfe"), 1007),
        (frame(Opcode.CONT, b"no beginning"), 1002),
        (frame(Opcode.TEXT, b"{", fin=False) + frame(Opcode.TEXT, b"}"), 1002),
        (b"\x81\x05hello", 1002),
        (b"\xf1\x80\x00\x00\x00\x00", 1002),
        (b"\x81\xff\x7f\xff\xff\xff\xff\xff\xff\xff\x00\x00\x00\x00", 1009),
    ],
    ids=["invalid UTF-8", "a stray fragment", "a message in a message", "unmasked", "reserved bits", "eight exbibytes"],
)
def test_what_breaks_the_protocol_closes_with_its_code(channel_site, wire, data, code):
    job = channel_site.running(wire)

    raw(wire, data)

    assert wire.closed()[0] == code
    until(is_quiet)
    assert stored(job).state == ("failed" if code == 1009 else "running")


@pytest.mark.exhaustive
def test_fragments_may_together_be_no_longer_than_a_message(channel_site, wire):
    channel_site.running(wire)
    piece = bytes(2**20)
    try:
        raw(wire, frame(Opcode.TEXT, piece, fin=False))
        for _ in range(settings.CHANNEL_MAX_BYTES // len(piece)):
            raw(wire, frame(Opcode.CONT, piece, fin=False))
    except OSError:
        pass

    assert wire.closed()[0] == 1009


@pytest.mark.exhaustive
def test_outputs_on_their_way_are_not_held_in_memory(channel_site, served):
    """Eight runs that print 25 MiB each, sent as one frame or in fragments, whose last bytes have not come yet."""
    lines = [channel_site.connect(channel_site.runner()) for _ in range(8)]
    begun = memory(*workers(served))
    text = b'{"event": "heartbeat", "x": "' + b"x" * (25 * 2**20) + b'"}'
    for number, wire in enumerate(lines):
        whole = frame(Opcode.TEXT, text) if number % 2 else frame(Opcode.TEXT, text[:1000], fin=False) + frame(Opcode.CONT, text[1000:])
        raw(wire, whole[:-2])

    until(lambda: len(held_files(*workers(served))) == len(lines))
    assert memory(*workers(served)) - begun < 40 * 2**20


def held_files(worker: int) -> list[str]:
    """The files without a name that a worker has open, and that hold most of an output."""
    opened = [link for link in Path(f"/proc/{worker}/fd").iterdir() if "(deleted)" in _target(link)]
    return [str(link) for link in opened if link.stat().st_size > 24 * 2**20]


def test_the_file_of_a_long_message_has_its_last_bytes():
    text = LongText()
    text.write(b'{"event": "heartbeat", "x": "')
    text.write(b'"}', final=True)

    assert read_file(text.file) == Heartbeat()


@pytest.mark.parametrize("seed", range(4))
def test_cutting_long_frames_changes_no_message(seed):
    random_ = random.Random(seed)
    lengths = [0, 1, 125, 126, 65_535, 65_536, LONGEST_FRAME, LONGEST_FRAME + 1, 3 * LONGEST_FRAME, 500_000]
    texts = [random_.randbytes(length) for length in random_.sample(lengths, len(lengths))]
    sent = b"".join(frame(Opcode.BINARY, text) + frame(Opcode.PING, b"?") for text in texts)
    frames, reader, place = Frames(most=2**20), ServerProtocol(state=State.OPEN, max_size=2**20), 0
    while place < len(sent):
        length = random_.choice([1, 2, 3, 7, 1000, 70_000])
        reader.receive_data(frames.cut(sent[place : place + length]))
        place += length

    heard: list[bytes] = []
    for event in reader.events_received():
        assert isinstance(event, Frame)
        assert len(event.data) <= LONGEST_FRAME
        if event.opcode is Opcode.BINARY:
            heard.append(bytes(event.data))
        elif event.opcode is Opcode.CONT:
            heard[-1] += event.data
    assert heard == texts


@pytest.mark.exhaustive
def test_depth_is_no_way_in(channel_site, wire):
    channel_site.running(wire)
    wire.send('{"event": "completed", "x": ' + "[" * 200_000)
    # From Python 3.14 on, the size of the stack decides whether such a member can be skipped.
    wire.send('{"x": ' + "[" * 100_000 + "]" * 100_000 + ', "event": "completed"}')
    assert wire.is_silent()

    assert wire.ask("heartbeat") == {"event": "ack"}


def rubbish(random_: random.Random) -> str | bytes:
    """One message of any kind."""
    members = [
        '"event"',
        '"job"',
        '"results"',
        '"error"',
        '"poll_timeout"',
        "null",
        "1e999",
        "{}",
        "[]",
        '"\\ud800"',
        '"ready"',
        '"heartbeat"',
    ]
    match random_.randrange(5):
        case 0:
            return bytes(random_.randrange(256) for _ in range(random_.randrange(200)))
        case 1:
            return "".join(chr(random_.randrange(1, 0xD7FF)) for _ in range(random_.randrange(200)))
        case 2:
            return "{" + ",".join(f"{random_.choice(members)}:{random_.choice(members)}" for _ in range(4)) + "}"
        case 3:
            event, rest = random_.choice(["heartbeat", "running", "ready", "x"]), random_.choice(["}", "", ', "job": 5}'])
            return f'{{"event": "{event}"{rest}'
        case _:
            return f'{{"event": "completed", "job": "00000000-0000-7000-8000-{random_.randrange(2**48):012x}", "results": []}}'


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(4))
def test_random_messages_harm_nobody(channel_site, served, seed):
    """In every mode, while another runner works: any message is answered in the protocol's own words, or by closing the connection."""
    random_ = random.Random(seed)
    bystander = channel_site.connect(channel_site.runner())
    job = channel_site.running(bystander)
    before = lines_at(served.port)
    hostile = channel_site.runner()
    for _ in range(6):
        wire = channel_site.connect(hostile)
        for _ in range(30):
            wire.send(rubbish(random_))
        heard = drained(wire)
        assert {told["event"] for told in heard} <= {"ack", "cancel", "job", "no_job"}
        wire.close()
        assert bystander.ask("heartbeat") == {"event": "ack"}
    until(lambda: lines_at(served.port) <= before)
    bystander.ask("completed", job=job, results=ACCEPTED)
    until(lambda: stored(job).state == "completed")


def drained(wire):
    heard = []
    try:
        while True:
            heard.append(wire.hear(0.05))
    except TimeoutError, ConnectionClosed:
        return heard


@pytest.mark.exhaustive
def test_a_runner_that_reads_nothing_holds_up_nobody(channel_site, served):
    bystander = channel_site.connect(channel_site.runner())
    channel_site.running(bystander)
    deaf = channel_site.connect(channel_site.runner())
    deaf.socket.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    channel_site.running(deaf)
    # Past the client, whose own thread reads.
    heartbeat = frame(Opcode.TEXT, b'{"event": "heartbeat"}')
    for _ in range(50):
        raw(deaf, heartbeat * 10)
        assert bystander.ask("heartbeat") == {"event": "ack"}


@pytest.mark.exhaustive
def test_lines_cut_in_the_middle_of_anything_leave_nothing_behind(channel_site, served):
    runner = channel_site.runner()
    until(is_quiet)
    before = lines_at(served.port)
    for cut in range(10):
        wire = channel_site.connect(runner)
        if cut % 3 == 0:
            wire.say("ready", poll_timeout=60)
        if cut % 3 == 1:
            raw(wire, b"\x81\xfe\x10\x00\x00\x00\x00\x00half a frame")
        wire.drop()

    until(lambda: lines_at(served.port) <= before)
    until(is_quiet)


@pytest.mark.exhaustive
def test_a_thousand_idle_channels_cost_little_and_hold_nothing(movable_clock, clock):
    """Memory each, no database connection, and a job reaches the right one of them, long before a poll looks by itself.

    How soon, and how much exactly, is for `manage.py bench channels` to say.
    """
    many = 1000
    with serving(ASSIZE_CHANNEL_ATTEMPTS="100000") as site, ExitStack() as lines:
        channel_site = ChannelSite(site, factories.work(), lines)
        crowd = channel_site.runner(problem_types=("other@1",))
        runner = channel_site.runner()
        for _ in range(20):
            channel_site.connect(crowd)
        before = memory(*workers(site))
        opened = [handshake(channel_site, crowd) for _ in range(many)]
        for line in opened:
            line.sendall(frame(Opcode.TEXT, b'{"event": "ready", "poll_timeout": 900}'))
        wire = channel_site.connect(runner)
        wire.say("ready", poll_timeout=900)
        until(lambda: is_quiet_for(1.0), 60)
        each = (memory(*workers(site)) - before) / many

        job = channel_site.submit()
        assert wire.hear()["uuid"] == str(job)

        until(lambda: not open_transactions())
        assert each < 64 * 1024
        assert not any(readable(line) for line in opened)
        for line in opened:
            line.close()


def open_transactions() -> int:
    """Return how many connections hold a transaction open. A sweep does so for a moment."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND state = 'idle in transaction'")
        return cursor.fetchone()[0]


def readable(line: socket.socket) -> bool:
    """Return True if the server sent anything."""
    line.setblocking(False)
    try:
        line.recv(1)
    except BlockingIOError:
        return False
    return True


def is_quiet_for(seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        if not is_quiet():
            return False
        time.sleep(0.05)
    return True
