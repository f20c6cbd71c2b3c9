"""The files of config/deploy, read by the programs that they are for."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from config.launcher.launch import PROJECT
from config.operations.standalone.parts import JOBS
from runners.agent.cli import parser
from tests.support.harness import needs
from tests.support.servers.deployment import DEPLOY, from_conda_forge

pytestmark = pytest.mark.quick


def test_compose_opens_only_the_proxy_and_keeps_the_owners_password_from_the_site(tmp_path):
    names = ("ASSIZE_HOST", "ASSIZE_SECRET_KEY", "ASSIZE_SITE_PASSWORD", "ASSIZE_OWNER_PASSWORD", "POSTGRES_PASSWORD")
    command = [from_conda_forge("docker-compose"), "-f", DEPLOY / "compose.yaml", "config", "--format", "json"]
    services = json.loads(subprocess.check_output(command, env={"HOME": str(tmp_path)} | {name: name.lower() for name in names}))[
        "services"
    ]

    assert {name for name, service in services.items() if "ports" in service} == {"caddy"}
    assert {name for name, service in services.items() if "assize_owner_password" in str(service)} == {"database", "migrate"}
    assert parser().parse_args(services["runner"]["command"]).server == "http://server-for-runners:8000"
    for service in services.values():
        assert all(Path(volume["source"]).is_file() for volume in service["volumes"] if volume["type"] == "bind")
        if build := service.get("build"):
            assert f" AS {build['target']}\n" in Path(build["context"], build["dockerfile"]).read_text()


def test_compose_hands_further_settings_on_without_the_passwords_and_collects_static_files_once(tmp_path):
    shutil.copy(DEPLOY / "compose.yaml", tmp_path)
    usual = "ASSIZE_HOST=judge.example\nASSIZE_SECRET_KEY=key\nASSIZE_SITE_PASSWORD=site\n"
    usual += "ASSIZE_WORKERS=5\nASSIZE_RUNNER_WORKERS=2\nASSIZE_PARALLEL_TESTS=3\n"
    (tmp_path / ".env").write_text(f"{usual}ASSIZE_OWNER_PASSWORD=hidden\nPOSTGRES_PASSWORD=hidden\nASSIZE_METRICS_TOKEN=token\n")
    command = [from_conda_forge("docker-compose"), "config", "--format", "json"]
    services = json.loads(subprocess.check_output(command, cwd=tmp_path, env={"HOME": str(tmp_path)}))["services"]

    def having(text):
        return {name for name, service in services.items() if text in str(service)}

    assert having("ASSIZE_METRICS_TOKEN") == {"migrate", "server", "server-for-runners", "jobs"}
    assert having("hidden") == {"database", "migrate"}
    assert having("collectstatic") == {"migrate"}
    assert services["server"]["command"] == services["server-for-runners"]["command"] == ["assize", "serve"]
    runner = parser().parse_args(services["runner"]["command"])
    assert (runner.workers, runner.parallel_tests) == (2, 3)


UNITS = [DEPLOY / "assize.service", DEPLOY / "assize-for-runners.service", PROJECT / "runners/agent/assize-runner.service"]


@pytest.mark.parametrize("unit", UNITS, ids=lambda unit: unit.stem)
def test_systemd_understands_the_unit(unit, tmp_path):
    needs.programs("systemd-analyze", install="systemd")
    copy = tmp_path / unit.name
    copy.write_text(re.sub(r"ExecStart=\S+", "ExecStart=/bin/true", unit.read_text()))
    done = subprocess.run(["systemd-analyze", "verify", copy], capture_output=True, text=True, check=False)

    assert (done.returncode, unit.name in done.stderr) == (0, False), done.stderr


def test_cron_runs_the_same_jobs_as_start():
    assert re.findall(r"(?m)^(?:[\d*/]+ +){5}assize +said=\$\(assize (.+?) 2>", (DEPLOY / "assize.cron").read_text()) == list(JOBS)


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("install-server.sh https://judge.example", "Usage"),
        ("install-server.sh judge.example --own", "Usage"),
        ("install-runner.sh judge.example", "server's address"),
    ],
)
def test_an_installer_refuses_a_mistyped_argument(line, message, tmp_path):
    # Without the system's programs, a script that went on could install nothing.
    for name in ("dirname", "readlink"):
        (tmp_path / name).symlink_to(shutil.which(name))
    done = subprocess.run(["/bin/sh", *line.split()], cwd=DEPLOY, env={"PATH": str(tmp_path)}, capture_output=True, text=True, check=False)

    assert done.returncode == 2
    assert message in done.stderr


def test_the_proxies_let_a_large_contest_through():
    nginx = dict(re.findall(r"(?m)^ +(\w+) (\w+);", (DEPLOY / "nginx.conf").read_text()))

    assert (nginx["client_max_body_size"], nginx["proxy_read_timeout"]) == ("0", "30m")
    assert not re.search(r"max_size|timeout", (DEPLOY / "Caddyfile").read_text())
