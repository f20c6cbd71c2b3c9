"""The base class of refusals, and those that say that the site cannot serve now.

Refusals are raised by the verbs, and each API and page translates them once. A subclass's docstring is its default sentence.
"""

import random
from http import HTTPStatus
from typing import Any, ClassVar


class Refusal(Exception):
    """The request was refused."""

    code: ClassVar[str] = "refused"
    status: ClassVar[HTTPStatus] = HTTPStatus.CONFLICT
    retry_after: int | None = None

    def __init_subclass__(cls, *, code: str | None = None, status: HTTPStatus | None = None) -> None:
        cls.code, cls.status = code or cls.code, status or cls.status

    def __init__(self, detail: str = "", *, errors: dict[str, list[str]] | None = None, retry_after: int | None = None) -> None:
        self.detail = detail or (type(self).__doc__ or "").strip()
        self.errors = errors or {}
        self.retry_after = retry_after or self.retry_after
        super().__init__(self.detail)

    def document(self) -> dict[str, Any]:
        """Return the refusal as the members of a problem document (RFC 9457)."""
        told = {"status": int(self.status), "title": HTTPStatus(self.status).phrase, "detail": self.detail, "code": self.code}
        return told | ({"errors": self.errors} if self.errors else {})


class ServerBusy(Refusal, code="server.busy", status=HTTPStatus.SERVICE_UNAVAILABLE):
    """The site is busy, and did not begin this request; try again."""

    retry_after: int = 5

    @staticmethod
    def seconds_until_reload() -> int:
        """Return when a refused page loads itself again: nobody reloads a wall. Those refused together must not return together."""
        return random.randint(10, 30)


class StorageUnavailable(Refusal, code="storage.unavailable", status=HTTPStatus.SERVICE_UNAVAILABLE):
    """The file storage or the database does not answer; nothing was changed, try again."""

    # A standby takes over within seconds; what is refused meanwhile costs next to nothing.
    retry_after = 2


class NotStored(StorageUnavailable):
    """It is certain that this was not stored; send it again."""


class StorageBusy(Refusal, code="storage.busy", status=HTTPStatus.SERVICE_UNAVAILABLE):
    """The site is busy; nothing was changed, try again."""

    retry_after = 1
