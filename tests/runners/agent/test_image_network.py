"""The runner names the remedy if Podman gives no network access."""

import pytest

from runners.agent.client.responses import Blocked
from runners.agent.jobs.image import selftest
from runners.agent.jobs.image.kind import Images
from runners.agent.jobs.image.podman import PodmanFailed
from runners.agent.machine.troubles import LONGEST_REASON
from runners.agent.sandbox import BoxSettings


def test_a_podman_without_a_network_names_the_version_that_has_one(tmp_path, monkeypatch):
    def prove(podman, container, *, network="none"):
        if network != "none":
            raise PodmanFailed("no such network")

    monkeypatch.setattr(selftest, "prove", prove)
    monkeypatch.setattr(Images, "_container", None)
    images = Images("http://127.0.0.1", tmp_path / "images", BoxSettings(tmp_path, "key"))

    with pytest.raises(Blocked, match="as root it needs slirp4netns and Podman 5 or older") as blocked:
        images._network()

    assert len(str(blocked.value)) <= LONGEST_REASON
