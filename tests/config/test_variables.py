"""The variables of the manual's reference reach the settings."""

import os
import subprocess
import sys

import pytest

from config.launcher.launch import PROJECT

pytestmark = pytest.mark.quick


def python(*arguments, **variables):
    return subprocess.check_output([sys.executable, *arguments], cwd=PROJECT, env=os.environ | variables, text=True)


def test_the_limits_of_the_database_and_of_requests_can_be_set():
    given = {"DB_LOCK_MS": 19000, "DB_IDLE_MS": 7000, "DB_POOL_MAX": 9, "DB_POOL_MIN": 4, "DB_POOL_WAIT": 3}
    given |= {"JSON_BODY_BYTES": 999, "OPERATOR_SESSION_HOURS": 2, "TAG_LENGTH": 10, "VERDICT_LENGTH": 20}
    code = """from config.settings import *
options = DATABASES["default"]["OPTIONS"]
print(options["pool"]["min_size"], options["pool"]["timeout"], DATABASE_CALL_SECONDS, JSON_BODY_BYTES, OPERATOR_SESSION)
print(LIMITS.tag_length, LIMITS.verdict_length, options["options"])"""

    told = python("-c", code, **{f"ASSIZE_{name}": str(value) for name, value in given.items()}).split()

    assert told[:7] == ["4", "3", "20.0", "999", "2:00:00", "10", "20"]
    assert {"lock_timeout=19000", "idle_in_transaction_session_timeout=7000"} <= set(told)
