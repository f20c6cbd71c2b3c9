"""Prove that a container gets its limits. Without root, Podman can ignore them with only a warning."""

import tarfile
from pathlib import Path

from runners.agent.jobs.image.container import LEAST_BYTES, NO_NETWORK, PROCESSES, Allowance, Container
from runners.agent.jobs.image.podman import PATIENCE_S, Podman, PodmanFailed
from runners.agent.sandbox.arguments import ROOT_LINKS

PROBE = f"""
cd /sys/fs/cgroup
dd if=/dev/zero of=/dev/null bs={2 * LEAST_BYTES} count=1
[ $? = 137 ] && echo memory
grep -qsx {PROCESSES} pids.max pids/pids.max && echo processes
grep -qsw ^100000 cpu.max cpu/cpu.cfs_quota_us && echo processors
grep -qv ^Iface /proc/net/route || echo network
other_user="setpriv --reuid=65534 --regid=65534 --clear-groups"
program=$($other_user sh -c 'sleep 60 >/dev/null 2>&1 & echo $!') || exit 1
kill -9 "$program" || {{ echo "a judge cannot stop a program" >&2; exit 1; }}
"""
"""It names each limit that holds. A judge also needs a second user, whose programs it can stop."""


def prove(podman: Podman, container: Container, *, network: str = NO_NETWORK) -> None:
    """Run the probe with a job's options and the machine's programs. Raises InfrastructureFailure."""
    archive = podman.scratch / "probe.tar"
    with tarfile.TarFile(archive, "w", dereference=True) as content:
        # SELinux can forbid to run what is in our storage, so the shell must come from there.
        content.add("/bin/sh", "sh")
    image = podman.ask("import", "--quiet", archive.name)
    programs = [f"--volume=/{name}:/{name}:ro" for name in ("usr", *ROOT_LINKS) if Path("/", name).is_dir()]
    arguments = [*programs, image, "/sh", "-c", PROBE]
    allowed = Allowance(cpu=1, memory=LEAST_BYTES, disk=1 << 30, network=network, seconds=PATIENCE_S)
    try:
        called = container.run(arguments, allowed, lambda: False)
    finally:
        container.remove()
        podman.ask("rmi", image)
    if called.code != 0:
        raise PodmanFailed(f"its trial container failed: {called.complaint}")
    wanted = {"memory", "processes", "processors"}
    if network == NO_NETWORK:
        wanted.add("network")
    if ignored := wanted - set(called.stdout.decode().split()):
        raise PodmanFailed(f"it ignores the limits on {', '.join(sorted(ignored))}")
