"""The contract's cases know nothing of our marks."""


def pytest_itemcollected(item):
    """On PostgreSQL, a race that is tried at every statement takes seconds. That of two claims stays among the quick tests."""
    if item.path.name == "test_postgres.py" and "wherever" in item.name and "two_claims" not in item.name:
        item.add_marker("gate")
