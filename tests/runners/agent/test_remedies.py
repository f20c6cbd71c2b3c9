"""A sandbox that cannot work comes with a command for this machine. Folders stand in for the kernel's settings and AppArmor."""

import os
import subprocess
from pathlib import Path
from unittest.mock import MagicMock, Mock

import pytest

from runners.agent.errors import Unavailable
from runners.agent.machine.checkup import LONGEST_FAULT, Checkup
from runners.agent.sandbox import cgroup, remedies, selftest, systemd
from runners.agent.sandbox.bwrap import BwrapBox
from runners.agent.sandbox.cgroup import Hierarchy2
from tests.support.harness import needs

pytestmark = pytest.mark.quick

INSTALLER = Path(__file__).parents[3] / "config/deploy/install-runner.sh"
DOWNLOADED = "/home/ada o'neill/.cache/assize-bubblewrap-0.11.1-1000/bin/bwrap"


def put(file, text):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)


def put_program(file, script):
    put(file, f"#!/bin/sh\n{script}\n")
    file.chmod(0o755)


@pytest.fixture
def ubuntu(tmp_path, monkeypatch):
    """Ubuntu 24.04, as the user 1000 sees it."""
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    monkeypatch.setattr(remedies, "SYSCTL", tmp_path)
    monkeypatch.setattr(remedies, "PROFILES", tmp_path / "apparmor.d")
    put(tmp_path / "kernel/apparmor_restrict_unprivileged_userns", "1\n")
    put(tmp_path / "apparmor.d/abi/4.0", "")
    put_program(tmp_path / "bin/sudo", 'exec "$@"')
    put_program(tmp_path / "bin/apparmor_parser", f'cp "$2" {tmp_path}/loaded')
    return tmp_path


def paste(remedy, ubuntu):
    """Run the remedy's command, and return the profile that it loaded."""
    environ = {"PATH": f"{ubuntu}/bin:/usr/bin:/bin"}
    subprocess.run(["sh", "-c", remedy.partition(": ")[2]], env=environ, check=True, capture_output=True)
    return (ubuntu / "loaded").read_text().strip()


def test_a_downloaded_bubblewrap_gets_a_profile_of_its_own(ubuntu):
    put(ubuntu / "apparmor.d/bwrap-userns-restrict", "")

    loaded = paste(remedies.allow_namespaces(DOWNLOADED), ubuntu)

    assert loaded == f'abi <abi/4.0>, profile assize-bwrap-1000 "{DOWNLOADED}" flags=(unconfined) {{ userns, }}'


def test_the_installer_writes_the_profile_that_the_remedy_would(ubuntu):
    loaded = paste(remedies.allow_namespaces("/usr/bin/bwrap"), ubuntu)

    assert f"echo '{loaded}' >/etc/apparmor.d/assize-bwrap\n" in INSTALLER.read_text()


def test_the_self_test_names_the_bubblewrap_that_was_refused(ubuntu):
    needs.open_files()
    bwrap = ubuntu / "bwrap"
    put_program(bwrap, "[ $1 = --version ] && echo 0.9.0 && exit; echo 'setting up uid map: Permission denied' >&2")

    with pytest.raises(Unavailable, match="uid map") as refusal:
        selftest.prove(BwrapBox(str(bwrap), Hierarchy2(ubuntu), "x", None))

    assert f'"{bwrap}"' in paste(refusal.value.remedy, ubuntu)


def test_no_second_profile_is_offered_for_one_path(ubuntu):
    put(ubuntu / "apparmor.d/bwrap-userns-restrict", "")

    assert "echo kernel.apparmor_restrict_unprivileged_userns=0 | sudo tee" in remedies.allow_namespaces("/usr/bin/bwrap")


def test_a_container_is_sent_to_its_host(ubuntu):
    (ubuntu / "apparmor.d/abi/4.0").unlink()

    assert "host if this is a container: echo kernel.apparmor_restrict" in remedies.allow_namespaces("/usr/bin/bwrap")


@pytest.mark.parametrize("setting", ["user.max_user_namespaces=10000", "kernel.unprivileged_userns_clone=1"])
def test_a_setting_that_forbids_all_user_namespaces_comes_first(ubuntu, setting):
    put(ubuntu / setting.partition("=")[0].replace(".", "/"), "0\n")

    assert f": echo {setting} | sudo tee" in remedies.allow_namespaces("/usr/bin/bwrap")


def test_apparmor_is_not_blamed_while_its_rule_is_off(ubuntu):
    put(ubuntu / "kernel/apparmor_restrict_unprivileged_userns", "0\n")

    assert "AppArmor" not in remedies.allow_namespaces("/usr/bin/bwrap")


def test_the_profile_of_2024_gets_its_missing_flag(ubuntu):
    put(ubuntu / "apparmor.d/bwrap-userns-restrict", "profile unpriv_bwrap flags=(attach_disconnected) {")

    assert paste(remedies.allow_starting_files(), ubuntu) == "profile unpriv_bwrap flags=(attach_disconnected,mediate_deleted) {"


@pytest.mark.sandbox
def test_a_box_that_starts_only_the_systems_programs_is_refused(sandbox, monkeypatch):
    # Without its file the start fails as it does under that profile.
    command = selftest.Command
    monkeypatch.setattr(selftest, "Command", lambda argv, limits, files: command(argv, limits))

    with pytest.raises(Unavailable, match=r"cannot start a program's file: .*execvp \./main") as refusal:
        selftest.prove(sandbox)

    assert "mediate_deleted" in refusal.value.remedy


@pytest.mark.parametrize(
    ("user", "manager", "command"),
    [(0, "apt-get", "apt-get install libseccomp2"), (1000, "dnf", "sudo dnf install libseccomp")],
)
def test_a_package_is_installed_in_the_systems_way(tmp_path, monkeypatch, user, manager, command):
    put_program(tmp_path / manager, "")
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(os, "geteuid", lambda: user)

    assert remedies.install("libseccomp", on_debian="libseccomp2") == command


def test_a_user_is_given_all_groups_of_cgroup_v1_at_once(ubuntu, monkeypatch):
    monkeypatch.setattr(os, "access", lambda *_: False)
    mounts = {name: ubuntu / name for name in cgroup.CONTROLLERS}
    for mount in mounts.values():
        mount.mkdir()

    with pytest.raises(Unavailable) as refusal:
        cgroup.Hierarchy1(mounts).prepare()

    assert refusal.value.remedy.endswith(f"sudo install -d -o 1000 {ubuntu}/memory/assize {ubuntu}/pids/assize {ubuntu}/cpuacct/assize")
    with pytest.raises(Unavailable) as refusal:
        cgroup.Hierarchy1(mounts, parent="").prepare()
    assert refusal.value.remedy == cgroup.REMEDY


@pytest.mark.parametrize(("has_systemd", "end"), [(True, "sudo loginctl enable-linger 1000"), (False, "--privileged")])
def test_systemds_commands_are_offered_only_where_it_runs(ubuntu, monkeypatch, has_systemd, end):
    monkeypatch.setattr(systemd, "is_running", lambda: has_systemd)

    assert systemd._refusal("no bus").remedy.endswith(end)


def test_a_fault_that_the_server_can_keep_has_the_whole_command_however_long_the_reason(ubuntu):
    remedy = remedies.allow_namespaces(DOWNLOADED).replace(str(ubuntu), "/etc")
    sandbox = Mock(prove=Mock(side_effect=Unavailable("no " * 200, remedy)))
    checkup = Checkup(MagicMock(), sandbox, folders=(), well_file=ubuntu / "well", stop=Mock())

    kept = checkup._fault_of_sandbox()

    assert len(kept) <= LONGEST_FAULT
    assert kept.startswith("The sandbox does not work: no no")
    assert kept.endswith(f"Remedy: {remedy}")


def test_a_machine_that_shows_no_cause_still_gets_a_command(ubuntu):
    (ubuntu / "kernel/apparmor_restrict_unprivileged_userns").unlink()

    remedy = remedies.allow_namespaces("/opt/bwrap")

    assert remedy.startswith("let /opt/bwrap make user namespaces; a container needs --privileged")
    assert "Ubuntu 24.04 or newer: echo kernel.apparmor_restrict_unprivileged_userns=0 | sudo tee" in remedy
