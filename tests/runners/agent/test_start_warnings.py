"""A runner warns at its start of options that its machine cannot fully serve, and goes on."""

import os
import sys

import pytest

from runners.agent import cli, machine_size


@pytest.mark.parametrize(
    ("options", "warning"),
    [
        ("--workers 2 --parallel-tests 2", ""),
        ("--workers 3", "--workers 3 needs as many cores, but this runner may use only 2"),
        ("--parallel-tests 3", "--parallel-tests 3 needs as many cores"),
        ("--transport channel --channel-key key --self-update", "--self-update needs pip"),
    ],
)
def test_a_runner_with_two_of_eight_cores_and_no_pip(monkeypatch, caplog, tmp_path, options, warning):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "key").touch(mode=0o600)
    monkeypatch.setattr(os, "cpu_count", lambda: 8)
    monkeypatch.setattr(machine_size, "usable_cores", lambda: 2)
    monkeypatch.setitem(sys.modules, "pip", None)
    monkeypatch.setattr(cli, "set_up_logging", lambda: None)
    monkeypatch.setattr(cli.agent, "run", lambda _: 0)

    status = cli.main(["run", "--server", "https://127.0.0.1", "--state", str(tmp_path), *options.split()])

    assert status == 0
    assert warning in caplog.text
    assert len(caplog.records) == (1 if warning else 0)


def test_a_limit_of_jobs_is_refused_together_with_updates(monkeypatch, capsys, caplog, tmp_path):
    monkeypatch.setattr(cli, "set_up_logging", lambda: None)
    monkeypatch.setattr(cli.agent, "run", lambda _: 0)
    options = ["--transport", "channel", "--self-update", "--max-jobs", "2"]

    assert cli.main(["run", "--server", "https://127.0.0.1", "--state", str(tmp_path), *options]) != 0

    assert "would restart the count of --max-jobs" in caplog.text + capsys.readouterr().err
