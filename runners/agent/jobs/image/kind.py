"""Pull a job's image, run it, and keep the layers that the problem's next job needs."""

import base64
import contextlib
import json
import os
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
from runners.agent.client.tls import PIN
from runners.agent.errors import InfrastructureFailure, Interrupted, Unavailable, Unjudgeable
from runners.agent.jobs.image import selftest
from runners.agent.jobs.image.container import NO_NETWORK, TOO_MUCH_OUTPUT, Allowance, Container, NotStarted
from runners.agent.jobs.image.podman import OUTPUT_BYTES, Called, Podman, PodmanFailed
from runners.agent.jobs.kind import HeldJob, JobKind
from runners.agent.programs.disk import ENOUGH_BYTES
from runners.agent.programs.executor import Executor
from runners.agent.sandbox import BoxSettings, Cancelled
from runners.agent.sandbox.hierarchy import open_hierarchy
from runners.agent.sandbox.room import require_own
from runners.agent.sandbox.sweep import remove_tree

PULL_S = 600
"""The job's token lasts this long."""
KEPT_IMAGES = 16
SENDING_FACTOR = 18
"""Sending holds three copies of the output as JSON, in which a byte can take six."""
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
NETWORKS = ("slirp4netns", "pasta")
"""Unlike a bridge, these change nothing in the host's network. Podman 6 has only the second."""
REMEDY = "install podman, runc and slirp4netns, and start the runner as root"


class Images(JobKind):
    begins_at_once = False
    is_of_machine = True
    proven_file = "images/proven"

    def __init__(self, server: str, folder: Path, settings: BoxSettings) -> None:
        self._server = httpx.URL(server)
        self._settings = settings
        self.podman = Podman(folder, settings.key)
        self._one = threading.Lock()
        self._is_tidy = False
        self._proven_network = ""
        self._kept: dict[str, str] = {}
        """The last image of each problem's version, the oldest first. Podman keeps no layer without an image."""

    @cached_property
    def _container(self) -> Container:
        return Container(self.podman, open_hierarchy(self._settings.cgroup), self._settings.key)

    def prove(self) -> None:
        """Remove what a kill or a fault has left, and run the self-test. Raises Unavailable."""
        with self._one:
            self._proven_network = ""
            try:
                self._tidy()
                selftest.prove(self.podman, self._container)
            except (InfrastructureFailure, OSError) as error:
                self._is_tidy = False
                raise Unavailable(f"Podman cannot judge: {error}", REMEDY) from error

    def do(self, job: HeldJob, executor: Executor) -> dict[str, Any]:
        """Return the run's output, of which the server makes the verdict.

        Raises InfrastructureFailure, Interrupted, and Blocked if the problem's jobs must wait.
        """
        claim, cancelled = job.claim, executor.cancelled
        spec, config = claim.frame["spec"], claim.frame["config"]
        with self._one:
            self._tidy()
            network = self._network() if spec["network"] else NO_NETWORK
            allowed = Allowance(spec["cpu"], spec["memory"], spec["disk"], network, config["timeout"])
            try:
                image = self._pull(claim.frame, cancelled)
                if claim.version_id not in self._kept:
                    self._check_architecture(image)
            except BaseException:
                self._is_tidy = False
                raise
            try:
                job.fetched()
                # Only now, because the server counts the problem's time from this message.
                job.began()
                result = self._run(image, allowed, config["file_paths"], cancelled)
            finally:
                self._clean_up(claim.version_id, image, allowed)
        return {"results": [result]}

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

    def _network(self) -> str:
        """Return a mode that gives network access. Raises Blocked, since other jobs need none."""
        if self._proven_network:
            return self._proven_network
        for network in NETWORKS:
            with contextlib.suppress(PodmanFailed):
                selftest.prove(self.podman, self._container, network=network)
                self._proven_network = network
                return network
        # Podman may be broken altogether.
        selftest.prove(self.podman, self._container)
        raise Blocked("Podman gives no network access: as root it needs slirp4netns and Podman 5 or older, and without root pasta")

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
            # Podman cannot check a pinned key. The image's digest still proves what it gets.
            can_verify = is_https and not os.environ.get(PIN)
            options = [f"--authfile={file.name}", f"--tls-verify={can_verify}"]
            called = self.podman.call("pull", "--quiet", *options, name, watch=watch, seconds=PULL_S)
            if called.code == 0:
                return called.stdout.decode().strip()
            if self._gets_manifest(name, options, watch) and self._trusts(host):
                raise PodmanFailed(f"podman pull failed: {called.complaint}")
        # Podman did not get as far as a layer, so the submission cannot be the cause.
        raise Blocked(called.complaint.rpartition(f"{name}: ")[2])

    def _gets_manifest(self, name: str, options: list[str], watch: Callable[[], None]) -> bool:
        """Let Podman ask, because its certificates and proxies can differ from ours."""
        listing = self.podman.ask("manifest", "create", "probe")
        try:
            return self.podman.call("manifest", "add", *options, listing, name, watch=watch).code == 0
        except PodmanFailed:
            return False  # The registry is silent.

    def _trusts(self, host: str) -> bool:
        """Return True if the machine's policy allows unsigned images from this registry."""
        policy = json.loads(self.podman.ask("image", "trust", "show", "--raw"))
        scopes = policy.get("transports", {}).get("docker", {})
        rules = scopes.get(host) or scopes.get("") or policy["default"]
        return all(rule["type"] == "insecureAcceptAnything" for rule in rules)

    def _check_architecture(self, image: str) -> None:
        """Such an image would only exit with 1, which can count as the team's runtime error."""
        built_for = self.podman.ask("image", "inspect", "--format={{.Architecture}}", image)
        if built_for != ARCHITECTURES.get(platform.machine()):
            raise InfrastructureFailure(f"the image is for {built_for}, and this runner is {platform.machine()}")

    def _start(self, image: str, allowed: Allowance, cancelled: Cancelled) -> Called:
        """Run the image. It is to blame if it fails to start before and after a sound self-test."""
        with contextlib.suppress(NotStarted):
            return self._container.run([image], allowed, cancelled)
        self._container.remove()
        selftest.prove(self.podman, self._container, network=allowed.network)
        try:
            return self._container.run([image], allowed, cancelled)
        except NotStarted as error:
            raise Unjudgeable("The command of the judge's image does not start.", str(error)) from error

    def _run(self, image: str, allowed: Allowance, paths: list[str], cancelled: Cancelled) -> dict[str, Any]:
        called = self._start(image, allowed, cancelled)
        size = len(called.stdout) + len(called.stderr)
        files = {}
        for path in paths:
            if (content := self._container.read(path)) is not None:
                files[path] = content.decode(errors="replace")
                size += len(content)
            if size > OUTPUT_BYTES:
                raise Unjudgeable(TOO_MUCH_OUTPUT, called.log)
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
