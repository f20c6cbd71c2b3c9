"""Choose the release of its program that a machine is offered."""

import asyncio
import hashlib

from django.conf import settings

from judging.channel import messages
from runners.agent import VERSION
from runners.agent.versions import SITE_CHANNEL, numbers_of
from runners.source_package import source_archive

STABLE = "stable"
OWN_PACKAGE = "/runner/source.tar.gz"
"""Without a host: a runner may know this site under another name than the public one."""


async def offer(machine: messages.Machine | None, *, site: str) -> messages.Update | None:
    """Return the release that this machine should run instead of its own. `site` is this server's URL."""
    if machine is None or machine.os != "linux":
        return None
    release = settings.RUNNER_RELEASES.get(machine.arch)
    if machine.channel == SITE_CHANNEL:
        # Our runner would refuse a release from another host.
        if release is None or not release["url"].startswith(("/", f"{site.rstrip('/')}/")):
            return await _own_package(machine)
    elif (machine.channel or STABLE) != STABLE:
        return None
    if release is None or release["version"] == machine.version:
        return None
    return messages.Update(**release)


async def _own_package(machine: messages.Machine) -> messages.Update | None:
    if numbers_of(machine.version) >= numbers_of(VERSION):
        return None
    package = await asyncio.to_thread(source_archive)
    return messages.Update(VERSION, OWN_PACKAGE, hashlib.sha256(package).hexdigest())
