"""What a load balancer hears in each state of the database."""

import pytest

from config.db_backend import availability

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize(
    ("trouble", "statuses"),
    [(None, [200, 200]), (availability.UNCONFIRMED, [503, 200]), (availability.FULL, [503, 200]), (availability.SILENT, [503, 503])],
)
def test_a_server_is_ready_for_reading_while_only_writes_fail(client, monkeypatch, trouble, statuses):
    monkeypatch.setattr(availability, "ask", lambda within: trouble)

    assert [client.get(f"/api/v1/health/ready{query}").status_code for query in ("", "?for=reading")] == statuses
