"""The site's listening address, and the addresses by which others reach it."""

import fcntl
import platform
import socket
import struct
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

LOOPBACK, EVERYWHERE = "127.0.0.1", "0.0.0.0"
SIOCGIFADDR = 0x8915


@dataclass(frozen=True, slots=True)
class Listener:
    host: str
    port: int
    https_port: int = 0
    """0 if the site has no HTTPS of its own."""

    @classmethod
    def on_free_port(cls) -> Listener:
        """Return an address that only this machine reaches."""
        with socket.create_server((LOOPBACK, 0)) as probe:
            return cls(LOOPBACK, probe.getsockname()[1])

    @property
    def local_host(self) -> str:
        return LOOPBACK if self.host == EVERYWHERE else self.host

    @property
    def local_url(self) -> str:
        return f"http://{self.local_host}:{self.port}"

    @property
    def ports(self) -> list[int]:
        return [self.port, self.https_port] if self.https_port else [self.port]

    def hosts(self) -> list[str]:
        """Return the IP addresses by which people reach the site, the likeliest first."""
        found = own_addresses() if self.host == EVERYWHERE else []
        return found or [self.local_host]

    def urls(self) -> list[str]:
        return [f"http://{host}:{self.port}" for host in self.hosts()]

    def advice_for_wsl(self) -> str:
        """Return how other computers can reach a site under WSL 2, which has a private network. Elsewhere, an empty text."""
        hosts = own_addresses() if self.host == EVERYWHERE else [self.host]
        if self.host == LOOPBACK or not hosts or "microsoft-standard" not in platform.release():
            return ""
        ports = ",".join(map(str, self.ports))
        forwarding = "".join(
            f"  netsh interface portproxy add v4tov4 listenport={port} listenaddress=0.0.0.0 connectport={port} connectaddress={hosts[0]}\n"
            for port in self.ports
        )
        return (
            "Under WSL 2, other computers reach the site only through Windows. In PowerShell, as administrator, open the firewall:\n"
            f"  New-NetFirewallRule -DisplayName Assize -Direction Inbound -Action Allow -Protocol TCP -LocalPort {ports}\n"
            "Unless WSL's networking is mirrored, also forward the port, after each start of WSL:\n"
            f"{forwarding}Then start Assize with ASSIZE_PUBLIC_URL=http://ADDRESS:{self.port},"
            " where ADDRESS is that of Windows in `ipconfig`."
        )

    def error(self) -> OSError | None:
        """Return why no server can listen here now, or None."""
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind((self.host, self.port))
            except OSError as error:
                return error
        return None


def own_addresses() -> list[str]:
    """Return this machine's IPv4 addresses: those of network cards before those of containers and tunnels. Sends nothing."""
    names = sorted((name for _, name in socket.if_nameindex()), key=lambda name: not Path("/sys/class/net", name, "device").exists())
    found = []
    with socket.socket(type=socket.SOCK_DGRAM) as handle:
        for name in names:
            with suppress(OSError):  # it has no address
                found.append(socket.inet_ntoa(fcntl.ioctl(handle, SIOCGIFADDR, struct.pack("40s", name.encode()))[20:24]))
    return [address for address in found if not address.startswith("127.")]
