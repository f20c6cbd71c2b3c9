"""The whole site under gunicorn."""

import os
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

import httpx
from django.conf import settings
from django.db import connection
from psycopg.conninfo import make_conninfo

from tests.factories import Box
from tests.support.harness.patience import until

PROJECT = Path(__file__).resolve().parents[3]


class Server:
    """`gunicorn -c config/gunicorn.py` on the test database, in a process of its own."""

    def __init__(self, data: Path, *, application: str = "config.asgi:application") -> None:
        self._application = application
        with socket.create_server(("127.0.0.1", 0)) as probe:
            self.port = probe.getsockname()[1]
        self.url = f"http://127.0.0.1:{self.port}/api/v1/"
        self.http = httpx.Client(timeout=30)
        self._environment = {
            **os.environ,
            "DATABASE_URL": make_conninfo(os.environ["DATABASE_URL"], dbname=connection.settings_dict["NAME"]),
            "ASSIZE_DB_POOL_MAX": "8",
            "ASSIZE_DATA": str(data),
            "ASSIZE_SECRET_KEY": settings.SECRET_KEY,
        }

    def start(self) -> None:
        """Start, and wait until it answers."""
        command = [sys.executable, "-m", "gunicorn", "-c", "config/gunicorn.py", "--bind", f"127.0.0.1:{self.port}"]
        command.append(self._application)
        self.started_at = time.time()
        # A session of its own, so that a kill takes the workers along.
        self.process = subprocess.Popen(command, cwd=PROJECT, env=self._environment, start_new_session=True)
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            assert self.process.poll() is None, "the server did not start"
            try:
                self.http.get(f"{self.url}health")
            except httpx.TransportError:
                time.sleep(0.05)
            else:
                return
        raise AssertionError("the server did not answer")

    def end(self, how: signal.Signals) -> None:
        """Signal every process of it, and wait for the first."""
        if self.process.poll() is None:
            os.killpg(self.process.pid, how)
        self.process.wait(60)

    def post(self, path: str, box: Box, document: object = None, **more) -> httpx.Response:
        """One call by a box."""
        return self.http.post(self.url + path, json=document, headers=box.bearer, **more)


class CountingServer(Server):
    """A server that can be asked whether a claim waits."""

    def __init__(self, data: Path) -> None:
        super().__init__(data, application="tests.support.servers.counting_site:application")

    def waiting(self) -> int:
        return self.http.get(f"http://127.0.0.1:{self.port}/waiting-requests").json()

    def claiming(self, box: Box, wait: float = 60) -> Waiting:
        """A claim in a thread, which waits when this returns."""
        before = self.waiting()
        waiting = Waiting(lambda: self.post("runner/jobs/claim", box, {"waitSeconds": wait}))
        until(lambda: self.waiting() > before or not waiting.pending)
        return waiting


class Waiting:
    """A call under way: its answer, and how long it took."""

    def __init__(self, call) -> None:
        self._thread = threading.Thread(target=self._run, args=(call,), daemon=True)
        self._thread.start()

    def _run(self, call) -> None:
        began = time.monotonic()
        self.response = call()
        self.seconds = time.monotonic() - began

    @property
    def pending(self) -> bool:
        """Return True while there is no answer."""
        return self._thread.is_alive()

    def answer(self) -> httpx.Response:
        """The answer. It must come sooner than a wait looks again by itself, which takes it twenty seconds."""
        self._thread.join(15)
        assert not self.pending, "no answer"
        return self.response
