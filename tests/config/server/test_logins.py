"""Logins have threads of their own, since each costs processor time, and a caller that has left costs none."""

import socket
import time

import pytest

from tests.support.harness.patience import until

LOGIN = b"POST /login HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n{}"


@pytest.mark.exhaustive
def test_a_login_whose_caller_hangs_up_at_once_costs_nothing(site):
    for _ in range(20):
        with socket.create_connection(("127.0.0.1", site.port)) as line:
            line.sendall(LOGIN)
    time.sleep(0.2)

    assert site.post("/login").status_code == 200
    assert site.count("logins") == 1


@pytest.mark.exhaustive
def test_logins_hold_up_no_page(site):
    logins = [site.telling(site.post, "/login?held") for _ in range(4)]
    until(lambda: site.count("logins") > 0)

    assert site.get("/slow").status_code == 200

    assert all(login.pending for login in logins)
    site.let_go()
    assert {login.status for login in logins} == {200}
