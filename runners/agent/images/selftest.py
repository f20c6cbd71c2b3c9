"""Prove that a container gets its limits. Without root, Podman can ignore them with only a warning."""

import tarfile
from pathlib import Path

from runners.agent.images.container import LEAST_BYTES, PROCESSES, Allowance, Container
from runners.agent.images.podman import PATIENCE_S, Podman, PodmanFailed
from runners.agent.sandbox.arguments import ROOT_LINKS

PROBE = f"""
cd /sys/fs/cgroup
dd if=/dev/zero of=/dev/null bs={2 * LEAST_BYTES} count=1
[ $? = 137 ] && echo memory
grep -qsx {PROCESSES} pids.max pids/pids.max && echo processes
grep -qsw ^100000 cpu.max cpu/cpu.cfs_quota_us && echo processors
grep -qv ^Iface /proc/net/route || echo network
exit 0
"""
"""It names each limit that holds."""


def prove(podman: Podman, container: Container, *, with_network: bool) -> None:
    """Run the probe in an empty image, with the machine's programs. Raises InfrastructureFailure."""
    empty = podman.scratch / "empty.tar"
    tarfile.TarFile(empty, "w").close()
    image = podman.ask("import", "--quiet", empty.name)
    programs = [f"--volume=/{name}:/{name}:ro" for name in ("usr", *ROOT_LINKS) if Path("/", name).is_dir()]
    # A judge needs a second user, which Podman without root may lack.
    arguments = [*programs, "--user=65534", "--security-opt=label=disable", image, "/bin/sh", "-c", PROBE]
    allowed = Allowance(cpu=1, memory=LEAST_BYTES, disk=1 << 30, network=with_network, seconds=PATIENCE_S)
    try:
        called = container.run(arguments, allowed, lambda: False)
    finally:
        container.remove()
        podman.ask("rmi", image)
    if called.code != 0:
        raise PodmanFailed(f"its trial container failed: {called.complaint}")
    wanted = {"memory", "processes", "processors"}
    if not with_network:
        wanted.add("network")
    if ignored := wanted - set(called.stdout.decode().split()):
        raise PodmanFailed(f"it ignores the limits on {', '.join(sorted(ignored))}")
