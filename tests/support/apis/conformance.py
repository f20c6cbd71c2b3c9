"""What the tests that schemathesis generates have in common."""

import pytest

ids_of_their_own = pytest.mark.parametrize((), [pytest.param(id=pytest.HIDDEN_PARAM)])
"""Schemathesis gets the operation into a case's id only if the test is parametrized. Of cases with one id, a parallel run takes one."""
