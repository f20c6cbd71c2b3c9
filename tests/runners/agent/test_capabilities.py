"""The self-test accepts no capability that a program has or could gain."""

import pytest

from runners.agent.sandbox.selftest import _wrongs

pytestmark = pytest.mark.quick

NEWER = "000001e000000000"
HELD = ("CapEff", "CapPrm", "CapInh", "CapAmb")


def findings(**changed):
    status = {"Seccomp": "2", "NoNewPrivs": "1", "CapBnd": NEWER, **dict.fromkeys(HELD, "0" * 16), **changed}
    return [reason for reason, _ in _wrongs("".join(f"{name}:\t{value}\n" for name, value in status.items()))]


def test_the_bounding_set_of_conda_forges_bubblewrap_is_accepted():
    assert findings() == []


@pytest.mark.parametrize(("name", "value"), [*((name, NEWER) for name in HELD), ("NoNewPrivs", "0"), ("CapBnd", "0000000000200000")])
def test_anything_more_is_refused(name, value):
    (reason,) = findings(**{name: value})

    assert f"{name} is {value}" in reason
