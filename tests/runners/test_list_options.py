"""An option that takes a list adds up when it is repeated, and a pool's name can have a comma."""

from io import StringIO

import pytest
from django.core.management import call_command

from judging import queue
from runners.agent import cli
from runners.agent.worker import agent
from runners.models import Pool, Runner
from tests import factories


def test_the_runner_asks_for_the_pools_of_each_tags_option(tmp_path, monkeypatch):
    started = []
    monkeypatch.setattr(agent, "run", lambda settings: started.append(settings.tags) or 0)
    monkeypatch.setattr(cli, "set_up_logging", lambda: None)

    cli.main(["run", "--server", "http://127.0.0.1:1", "--state", str(tmp_path), "--tags", "hall", "--tags", "lab, finals"])

    assert started == [("hall", "lab", "finals")]


@pytest.mark.parametrize(("arguments", "options"), [(["--pools", "hall", "--pools", "lab,finals"], {}), ([], {"pools": "hall,lab,finals"})])
def test_a_fleet_serves_the_pools_of_each_pools_option(db, arguments, options):
    call_command("fleet", "add", "cloud", *arguments, **options, stdout=StringIO())

    assert Runner.objects.get().tags == ["hall", "lab", "finals"]


def test_a_name_in_a_list_keeps_its_comma(db):
    box = factories.box()
    queue.retag(box.id, tags=["hall,lab"])
    job = factories.submission(factories.work(pools=("hall,lab",))).job

    assert Pool.objects.filter(name="hall,lab").exists()
    assert factories.claimed(box).row.id == job
