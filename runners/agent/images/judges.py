"""Pull a job's image, run it, and keep the layers that the problem's next job needs."""

import base64
import contextlib
import json
import platform
import shutil
import tempfile
import threading
from collections.abc import Callable, Mapping
from functools import cached_property
from pathlib import Path
from typing import Any

import httpx

from runners.agent.client.responses import Blocked
from runners.agent.errors import InfrastructureFailure, Interrupted, Unavailable, Unjudgeable
from runners.agent.images import selftest
from runners.agent.images.container import TOO_MUCH_OUTPUT, Allowance, Container
from runners.agent.images.podman import OUTPUT_BYTES, Podman, PodmanFailed
from runners.agent.machine.folders import ENOUGH_BYTES
from runners.agent.sandbox import BoxSettings, Cancelled
from runners.agent.sandbox.hierarchy import open_hierarchy
from runners.agent.sandbox.room import require_own
from runners.agent.sandbox.sweep import remove_tree
from runners.agent.worker.job import Claim
from runners.agent.worker.spool import Finished

PULL_S = 600
"""The job's token lasts this long."""
KEPT_IMAGES = 16
SENDING_FACTOR = 18
"""Sending holds three copies of the output as JSON, in which a byte can take six."""
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
NO_ACCESS = ("Error: initializing source", "Error: Source image rejected")
"""Podman did not get as far as a layer, so the submission cannot be the cause."""
REMEDY = "install podman, runc and slirp4netns, and start the runner as root"


class Images:
    """Safe for several threads."""

    def __init__(self, server: str, folder: Path, settings: BoxSettings) -> None:
        self._server = httpx.URL(server)
        self._settings = settings
        self.podman = Podman(folder, settings.key)
        self._one = threading.Lock()
        self._is_tidy = False
        self._needs_network = False
        self._kept: dict[str, str] = {}
        """The last image of each problem's version, the oldest first. Podman keeps no layer without an image."""

    @cached_property
    def _container(self) -> Container:
        return Container(self.podman, open_hierarchy(self._settings.cgroup), self._settings.key)

    def prove(self) -> None:
        """Remove what a kill or a fault has left, and run the self-test. Raises Unavailable."""
        with self._one:
            try:
                self._tidy()
                selftest.prove(self.podman, self._container, with_network=self._needs_network)
            except (InfrastructureFailure, OSError) as error:
                self._is_tidy = False
                details = error.details if isinstance(error, Unjudgeable) else ""
                raise Unavailable(f"Podman cannot judge: {details or error}", REMEDY) from error

    def judge(self, claim: Claim, cancelled: Cancelled, *, on_pulled: Callable[[], None]) -> Finished:
        """Return the run's output, of which the server makes the verdict.

        Raises InfrastructureFailure, Interrupted, and Blocked if Podman cannot use the registry.
        """
        spec, config = claim.frame["spec"], claim.frame["config"]
        allowed = Allowance(spec["cpu"], spec["memory"], spec["disk"], spec["network"], config["timeout"])
        self._needs_network = allowed.network
        with self._one:
            self._tidy()
            try:
                image = self._pull(claim.frame, cancelled)
                if claim.version_id not in self._kept:
                    self._check_architecture(image)
            except BaseException:
                self._is_tidy = False
                raise
            try:
                on_pulled()
                result = self._run(image, allowed, config["file_paths"], cancelled)
            finally:
                self._clean_up(claim.version_id, image, allowed)
        return Finished(claim.job_id, claim.lease_token, {"results": [result]}, {})

    def close(self) -> None:
        """Leave no team's files behind. If Podman fails, the next start does that."""
        self._is_tidy = False
        with self._one, contextlib.suppress(InfrastructureFailure, Unavailable, OSError):
            self._tidy()
            remove_tree(self.podman.runtime)

    def _tidy(self) -> None:
        """Remove the container and all images, unless it is known what there is."""
        if self._is_tidy:
            return
        remove_tree(self.podman.scratch)
        self.podman.prepare()
        self._container.remove()
        self.podman.ask("rmi", "--all", "--force")
        self._kept.clear()
        self._is_tidy = True

    def _pull(self, frame: Mapping[str, Any], cancelled: Cancelled) -> str:
        """Return the image's id. It comes from our own server, whose public address we may not reach."""

        def watch() -> None:
            if cancelled():
                raise Interrupted

        is_https = self._server.scheme == "https"
        host = self._server.netloc.decode()
        if "." not in host and self._server.port is None:
            # Podman would take a bare name for an account of a public registry.
            host += ":443" if is_https else ":80"
        name = f"docker://{host}/{frame['config']['project']}@{frame['config']['digest']}"
        login = base64.b64encode(f"job:{frame['oci_token']}".encode()).decode()
        # Every user of the machine could read a token on the command line.
        with tempfile.NamedTemporaryFile("w", dir=self.podman.scratch) as file:
            json.dump({"auths": {host: {"auth": login}}}, file)
            file.flush()
            options = ["--quiet", f"--authfile={file.name}", f"--tls-verify={is_https}"]
            called = self.podman.call("pull", *options, name, watch=watch, seconds=PULL_S)
        if called.code == 0:
            return called.stdout.decode().strip()
        if called.complaint.startswith(NO_ACCESS):
            raise Blocked(called.complaint.replace(name, host))
        raise PodmanFailed(f"podman pull failed: {called.complaint}")

    def _check_architecture(self, image: str) -> None:
        """Such an image would only exit with 1, which can count as the team's runtime error."""
        built_for = self.podman.ask("image", "inspect", "--format={{.Architecture}}", image)
        if built_for != ARCHITECTURES.get(platform.machine()):
            raise InfrastructureFailure(f"the image is for {built_for}, and this runner is {platform.machine()}")

    def _run(self, image: str, allowed: Allowance, paths: list[str], cancelled: Cancelled) -> dict[str, Any]:
        called = self._container.run([image], allowed, cancelled)
        size = len(called.stdout) + len(called.stderr)
        files = {}
        for path in paths:
            if (content := self._container.read(path)) is not None:
                files[path] = content.decode(errors="replace")
                size += len(content)
            if size > OUTPUT_BYTES:
                raise Unjudgeable(TOO_MUCH_OUTPUT)
        require_own(SENDING_FACTOR * size)
        return {
            "exit_code": called.code,
            "stdout": called.stdout.decode(errors="replace"),
            "stderr": called.stderr.decode(errors="replace"),
            "output": files,
        }

    def _clean_up(self, version: str, image: str, allowed: Allowance) -> None:
        before = {image, *self._kept.values()}
        self._kept.pop(version, None)
        self._kept[version] = image
        if len(self._kept) > KEPT_IMAGES:
            del self._kept[next(iter(self._kept))]
        try:
            self._container.remove()
            if shutil.disk_usage(self.podman.folder).free < allowed.disk + ENOUGH_BYTES:
                self._kept.clear()
            if unused := before - set(self._kept.values()):
                self.podman.ask("rmi", *unused)
        except (InfrastructureFailure, OSError):
            # The result still counts. The next job tries again, and reports the fault.
            self._is_tidy = False
