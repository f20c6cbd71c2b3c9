"""Keep the server's knowledge of this machine up to date."""

import logging
import threading
import time
from collections.abc import Callable, Mapping
from typing import Any

from runners.agent.client.api import Api
from runners.agent.client.responses import Refused, Unreachable
from runners.agent.machine.troubles import Troubles
from runners.agent.watchdog import resting

log = logging.getLogger(__name__)
AGAIN_S = 15.0
"""Another machine with this key may have replaced the description, or a proxy may have swallowed it.

The fault of such a copy keeps jobs from this runner until then.
"""


class Declaration:
    """`document` is the registration's `machine`: facts that never change, the `condition`, and the workers' `troubles`."""

    def __init__(
        self,
        api: Api,
        facts: Mapping[str, Any],
        condition: Callable[[], Mapping[str, Any]],
    ) -> None:
        self._api = api
        self._condition = condition
        self._telling = threading.Lock()
        self._told: tuple[int, Mapping[str, Any]] | None = None
        self._told_at = 0.0
        self.troubles = Troubles()
        self.document = {**facts, **condition()}

    def tell(self, *, enrolments: int) -> bool:
        """Send the condition if it is new. Return True if the server has it.

        It is sent again after each enrolment, which may have carried an older one.
        Raises NotEnrolled, Revoked.
        """
        with resting(), self._telling:
            condition = self.troubles.added_to(self._condition())
            if self._told == (enrolments, condition) and time.monotonic() - self._told_at < AGAIN_S:
                return True
            self.document.update(condition)
            try:
                self._api.describe_machine(self.document)
            except Unreachable as error:
                log.warning("the server was not told of this machine: %s", error)
                # A repeat that fails holds no claim back.
                return self._told == (enrolments, condition)
            except Refused as error:
                # Other servers need not know this call.
                log.debug("the server takes no description of this machine: %s", error)
            self._told = (enrolments, condition)
            self._told_at = time.monotonic()
            return True
