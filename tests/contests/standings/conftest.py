"""The fixtures of these tests."""

from tests.support.site import cup  # noqa: F401 - a fixture
