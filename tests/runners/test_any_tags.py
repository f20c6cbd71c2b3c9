"""A pool's name can be any readable text."""

import pytest

from judging import queue
from runners.models import Runner
from tests import factories
from tests.support.pages.reading import words


@pytest.mark.django_db(transaction=True)
def test_a_runner_registers_with_any_readable_tags_and_gets_their_work(client):
    tags = ["c++", "größe", "python 3.12", "room/2", "<b>"]
    body = {"publicKey": "A" * 42 + "E=", "name": "judge-1", "problemTypes": [factories.STANDARD_IO], "tags": tags}
    job = factories.submission(factories.work(pools=("python 3.12",))).job
    admin = factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))

    assert client.post("/api/v1/runner/register", body, content_type="application/json").status_code == 200

    runner = Runner.objects.get(tags=tags)
    queue.approve(runner.id)
    assert queue.claim(runner.id).row.id == job
    for page in ("/admin/runners/pool/", f"/admin/runners/runner/{runner.id}/change/"):
        assert all(tag in words(admin.get(page)) for tag in tags), page
