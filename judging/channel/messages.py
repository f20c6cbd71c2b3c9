"""PURE: the messages of the channel, in both directions.

One text frame is one JSON object whose `event` names its kind. Unknown members are ignored; null for an optional
member reads as absent.
"""

import mmap
from typing import IO, Annotated
from uuid import UUID

import msgspec
from msgspec import UNSET, Meta, Raw, Struct, UnsetType

from judging.json_documents import without_halves
from judging.rules.run_output import Iteration, Output

DEFAULT_POLL_SECONDS = 30
PollSeconds = Annotated[int, Meta(ge=1, le=900)]


class Machine(Struct, frozen=True):
    """A runner's description of itself. `channel` is the stream of releases that it follows, `checksum` its own program's."""

    os: str
    arch: str
    version: str
    channel: str | None = None
    checksum: str | None = None


class Ready(Struct, frozen=True, tag_field="event", tag="ready"):
    """The runner is idle and asks for a job."""

    poll_timeout: PollSeconds | None = None
    runner: Machine | None = None

    @property
    def wait_seconds(self) -> int:
        return self.poll_timeout or DEFAULT_POLL_SECONDS


class Running(Struct, frozen=True, tag_field="event", tag="running"):
    """The run itself begins."""


class Heartbeat(Struct, frozen=True, tag_field="event", tag="heartbeat"):
    """The run goes on."""


class Completed(Struct, frozen=True, tag_field="event", tag="completed"):
    """The run is complete."""

    job: UUID
    results: list[Iteration]


class Failed(Struct, frozen=True, tag_field="event", tag="failed"):
    """The run failed."""

    job: UUID
    results: list[Iteration]
    error: str


class Canceled(Struct, frozen=True, tag_field="event", tag="canceled"):
    """The run was stopped."""

    job: UUID


Live = Running | Heartbeat
Terminal = Completed | Failed | Canceled
Said = Ready | Live | Terminal
_said: msgspec.json.Decoder[Said] = msgspec.json.Decoder(Said)


class Ack(Struct, frozen=True, tag_field="event", tag="ack", omit_defaults=True):
    """The server has understood a message, and stored what had to be stored.

    `job` is in the answer to a terminal message only: clients take any `ack` that names their job for the one that lets them
    forget its result, and may read the answer to a heartbeat after they have sent that.
    """

    job: UUID | None = None


class NoJob(Struct, frozen=True, tag_field="event", tag="no_job"):
    """There was none for as long as the runner would wait."""


class Cancel(Struct, frozen=True, tag_field="event", tag="cancel"):
    """Stop: the job is not yours any more."""


class Update(Struct, frozen=True, tag_field="event", tag="update"):
    """The runner must change to another release of its program; `checksum` is its SHA-256 in hex."""

    version: str
    url: str
    checksum: str


class Spec(Struct, frozen=True, omit_defaults=True):
    """The declared hardware of the pool a job was matched in; memory and disk in bytes."""

    uuid: UUID
    name: str
    slug: str
    os: str
    architecture: str
    sandbox: str
    cpu: int
    memory: int
    disk: int
    network: bool
    created: str
    modified: str
    fallback: str | None = None
    archived: str | None = None


class Config(Struct, frozen=True):
    """The image that a runner pulls and how it runs it: for how many seconds, and which files it collects afterwards.

    `allow_failure` says that a run which exits with another code than 0 is complete: what that means is the adapter's to say.
    """

    registry: str
    project: UUID
    digest: str
    timeout: int
    allow_failure: bool
    file_paths: list[str]


class Job(Struct, frozen=True, tag_field="event", tag="job"):
    """A job was handed out. `claim` is the claimed-job document of the REST protocol."""

    uuid: UUID
    timeout: int
    created: str
    spec: Spec
    config: Config
    oci_token: str
    claim: Raw | UnsetType = UNSET


Told = Ack | NoJob | Cancel | Update | Job


def read(text: str) -> Said | None:
    """Return what a frame says; None when it is bad: no JSON, an unknown event, a member missing or ill-typed."""
    try:
        return _said.decode(text)
    except msgspec.ValidationError:
        return None
    except msgspec.DecodeError, UnicodeEncodeError, RecursionError:
        return _repaired(text)


def read_file(file: IO[bytes]) -> Said | None:
    """Return what a message says that waited in a file, as `read` does, and remove the file."""
    with file, mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as content:
        try:
            return _said.decode(content)
        except msgspec.ValidationError:
            return None
        except msgspec.DecodeError, RecursionError:
            return _repaired(content[:].decode())


def _repaired(text: str) -> Said | None:
    """A run must not be lost to half a character in its output, which msgspec refuses: such halves are replaced.

    In the text, not by a parser that takes them: what else is malformed would keep that one busy for seconds.
    """
    mended = without_halves(text)
    if mended == text:
        return None
    try:
        return _said.decode(mended)
    except msgspec.DecodeError, RecursionError:
        return None


def write(told: Told) -> str:
    return msgspec.json.encode(told).decode()


def document(results: list[Iteration], error: str | None = None) -> bytes:
    return msgspec.json.encode(Output(results, error))
