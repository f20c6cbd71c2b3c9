"""Fleets, and members that join them over the runners' API."""

import base64
import re
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from prometheus_client import generate_latest

from contests.demo.packages import package
from judging import queue
from judging.alerts.metrics import InstallationCollector
from runners import authentication, keys
from runners.agent import PRODUCT, VERSION
from runners.agent.packages.features import FEATURES
from runners.agent.problem_types import PROBLEM_TYPES
from runners.models import Runner
from tests import factories
from tests.factories import Box
from tests.support.jobs.protocol import Api

RIGHT = "import sys\nprint(sum(map(int, sys.stdin.read().split()[1:])))\n"


def register(key: Ed25519PrivateKey, *, signs: bool = False, languages=("python3",), **members: Any) -> Any:
    """Register as the reference runner does, and return the response."""
    raw = key.public_key().public_bytes_raw()
    document = {
        "name": "pod",
        "product": PRODUCT,
        "version": VERSION,
        "publicKey": base64.b64encode(raw).decode(),
        "problemTypes": list(PROBLEM_TYPES),
        "machine": {"languages": list(languages), "features": sorted(FEATURES)},
    }
    if signs:
        nonce = authentication.challenge(keys.fingerprint(raw)).text
        document |= {"nonce": nonce, "signature": base64.b64encode(key.sign(nonce.encode())).decode()}
    return Api().post("runner/register", document | members)


@dataclass
class Fleet:
    id: UUID
    token: str

    @classmethod
    def add(cls, name: str = "cloud", **more: Any) -> Fleet:
        return cls(*queue.add_fleet(name, **more))

    @property
    def row(self) -> Runner:
        return Runner.objects.get(id=self.id)

    def try_joining(self, **declared: Any) -> Any:
        return register(Ed25519PrivateKey.generate(), fleetToken=self.token, **declared)

    def join(self, **declared: Any) -> Api:
        """Return the calls of a new member."""
        key = Ed25519PrivateKey.generate()
        answer = register(key, fleetToken=self.token, **declared)
        assert (answer.status_code, answer.json().get("state")) == (200, "approved"), answer.content
        row = Runner.objects.get(id=answer.json()["runnerId"])
        return Api(Box(row, key, factories.new_token(Box(row, key))))

    def come_and_go(self, **declared: Any) -> None:
        """Leave the fleet at zero, knowing what its members can judge."""
        assert self.join(**declared).post("runner/leave").status_code == 204


def metric(line: str) -> float | None:
    """Return the value of a line of /metrics, or None if there is no such line."""
    found = re.search(rf"^{re.escape(line)} (\S+)$", generate_latest(InstallationCollector()).decode(), re.MULTILINE)
    return float(found[1]) if found else None


def demand(name: str = "cloud") -> float | None:
    return metric(f'assize_fleet_demand{{fleet="{name}"}}')


def submission(waits_for):
    """Return the job of a right program that begins only when a file exists."""
    source = f"import os, time\nwhile not os.path.exists({str(waits_for)!r}):\n    time.sleep(0.05)\n{RIGHT}"
    work = factories.work(package=factories.package(package("A")), config='{"limits":{"timeMs":30000}}')
    return factories.submission(work, source=factories.stored_file(source.encode()), props='{"language":"python3"}').job
