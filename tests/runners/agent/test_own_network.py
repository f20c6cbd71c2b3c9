"""The self-test asks for a network of the box's own without addresses or routes, whatever devices it has."""

import subprocess

import pytest

from runners.agent.errors import Unavailable
from runners.agent.sandbox.selftest import LOOK_AT_NETWORK, _prove_network
from tests.support.harness import needs

pytestmark = pytest.mark.quick

NOWHERE = "0" * 32
EMPTY = f"net:[1]\n{NOWHERE} 00 {NOWHERE} 00 {NOWHERE} ffffffff 00000001 00000000 00200200       lo\n"


def look(*before, script=LOOK_AT_NETWORK):
    return subprocess.run([*before, "sh", "-c", script], capture_output=True, text=True, check=False).stdout


def refusal(said):
    try:
        _prove_network(said)
    except Unavailable as error:
        return error.reason
    return None


def test_the_machines_own_network_is_refused():
    assert refusal(look()) == "the box has no network of its own"


def test_a_box_that_does_not_name_its_network_is_refused():
    assert refusal("") == "the box has no network of its own"


def test_an_idle_tunnel_is_accepted():
    assert refusal(f"{EMPTY} tunl0: {'0 ' * 16}\nMain:\nLocal:\n") is None


@pytest.mark.parametrize(
    "line",
    [
        "     |-- 192.0.2.7",
        "fd000000000000000000000000000002 04 40 00 82     sit0",
        f"{NOWHERE} 00 {NOWHERE} 00 {NOWHERE} 00000400 00000001 00000000 00000001     sit0",
    ],
)
def test_an_address_or_a_route_is_refused(line):
    assert refusal(f"{EMPTY}{line}\n") == "the box's network has addresses or routes"


def test_the_kernels_own_tables_tell_an_empty_network_from_one_with_an_address():
    needs.namespaces()
    needs.programs("ip", install="iproute2")
    new_network = ("unshare", "--map-root-user", "--net")

    assert refusal(look(*new_network)) is None
    with_address = look(*new_network, script=f"ip link set lo up; {LOOK_AT_NETWORK}")
    assert refusal(with_address) == "the box's network has addresses or routes"
