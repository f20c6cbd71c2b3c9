"""The Helm chart, rendered by Helm and read by a real API server. `.ci/cluster` runs it on a whole cluster."""

import json
import re
import subprocess
from contextlib import ExitStack

import pytest
import yaml

from config.operations.standalone.parts import JOBS
from runners.agent import VERSION
from runners.agent.cli import parser
from tests.support.harness.patience import until
from tests.support.servers.deployment import DEPLOY, certificate, free_ports, from_conda_forge, listening

pytestmark = pytest.mark.exhaustive

CHART = DEPLOY / "chart"
REQUIRED = {"host": "judge.example.org", "images": {"server": "registry.example.org/server:1", "runner": "registry.example.org/runner:1"}}
FLEETS = {
    "fixed": {"tokenSecret": "one", "minReplicas": 2, "nodeSelector": {"runners": "yes"}, "tolerations": [{"operator": "Exists"}]},
    "own": {"tokenSecret": "two", "autoscaler": "hpa", "minReplicas": 0, "workers": 3, "drainSeconds": 100, "settings": {"A": "$(B)"}},
}
KEDA = {"fleets": {"main": {"tokenSecret": "one", "autoscaler": "keda", "minReplicas": 0}}}


@pytest.fixture
def helm(tmp_path):
    def run(values, *options, action="template"):
        command = [from_conda_forge("helm", package="kubernetes-helm"), action, "assize", CHART, "--namespace=default", "--values=-"]
        command += options
        return subprocess.run(command, input=json.dumps(values), env={"HOME": str(tmp_path)}, capture_output=True, text=True, check=False)

    return run


@pytest.fixture
def render(helm):
    """`render(values)` returns the objects by their kind and name."""

    def objects(values):
        done = helm(REQUIRED | values)
        assert done.returncode == 0, done.stderr
        return {f"{one['kind']}/{one['metadata']['name']}": one for one in yaml.safe_load_all(done.stdout) if one}

    return objects


@pytest.fixture
def kubectl(tmp_path):
    """The client of an API server on loopback, which has no nodes and no controllers."""
    client = from_conda_forge("kubectl", package="kubernetes-client")
    cert, key = certificate(tmp_path)
    (tmp_path / "tokens").write_text("token,admin,admin,system:masters\n")
    log = tmp_path / "log"

    with ExitStack() as stack:
        options = {"cwd": tmp_path, "env": {}, "stderr": stack.enter_context(log.open("w"))}
        port, peers = free_ports()
        store = f"http://127.0.0.1:{port}"
        etcd = [from_conda_forge("etcd"), "--unsafe-no-fsync", f"--listen-peer-urls=http://127.0.0.1:{peers}"]
        stack.enter_context(listening([*etcd, f"--listen-client-urls={store}", f"--advertise-client-urls={store}"], port, **options))

        port, _ = free_ports()
        server = [
            from_conda_forge("kube-apiserver", package="kubernetes-server"),
            *(f"--etcd-servers={store}", f"--secure-port={port}", "--bind-address=127.0.0.1"),
            *("--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24"),
            *(f"--tls-cert-file={cert}", f"--tls-private-key-file={key}", "--token-auth-file=tokens", "--authorization-mode=RBAC"),
            *(f"--service-account-key-file={cert}", f"--service-account-signing-key-file={key}", "--service-account-issuer=test"),
            *("--allow-privileged", "--feature-gates=HPAScaleToZero=true"),
        ]
        process = stack.enter_context(listening(server, port, **options))
        login = [f"--server=https://127.0.0.1:{port}", f"--certificate-authority={cert}", "--token=token"]

        def call(*arguments, objects=()):
            assert process.poll() is None, log.read_text()[-2000:]
            given = yaml.safe_dump_all(objects)
            command = [client, *login, *arguments]
            return subprocess.run(command, input=given, env={"HOME": str(tmp_path)}, capture_output=True, text=True, check=False)

        until(lambda: call("get", "--raw=/readyz").returncode == 0, 300, pause=1)
        until(lambda: call("get", "namespace/default").returncode == 0, pause=1)
        call.helm_login = [f"--kube-apiserver=https://127.0.0.1:{port}", f"--kube-ca-file={cert}", "--kube-token=token"]
        yield call


def pod_of(workload):
    spec = workload["spec"].get("jobTemplate", workload)["spec"]
    return spec["template"]["spec"]


def workloads(objects):
    return {name: pod_of(one) for name, one in objects.items() if one["kind"] in {"Deployment", "Job", "CronJob"}}


def test_an_api_server_accepts_the_chart_and_would_refuse_a_misspelt_field(render, kubectl):
    # Helm's own dry run lets unknown fields pass.
    dry_run = ("apply", "--dry-run=server", "--validate=strict", "--filename=-")
    objects = render({"fleets": FLEETS, "ingress": {"className": "nginx"}, "images": REQUIRED["images"] | {"pullSecrets": ["registry"]}})

    done = kubectl(*dry_run, objects=objects.values())
    assert (done.returncode, done.stderr) == (0, "")
    assert done.stdout.count("(server dry run)") == len(objects)

    pod_of(objects["Deployment/assize-site"])["enableServiceLink"] = False
    assert "enableServiceLink" in kubectl(*dry_run, objects=[objects["Deployment/assize-site"]]).stderr


def test_helm_upgrades_another_version_only_after_it_is_stopped_and_then_starts_everything(helm, kubectl):
    def upgrade():
        # No node would run the migration.
        return helm(REQUIRED | {"fleets": FLEETS}, "--install", "--no-hooks", *kubectl.helm_login, action="upgrade")

    def running():
        return kubectl("get", "deployments,cronjobs", "--output=name").stdout.split()

    upgrade().check_returncode()
    everything = running()
    upgrade().check_returncode()

    # Up to 0.11.0, the chart set no such label.
    kubectl("label", "deployment/assize-site", "app.kubernetes.io/version-").check_returncode()
    stop = re.search(r"stop it with: kubectl (.+)", upgrade().stderr)[1].split()
    # Without controllers, a deletion in the foreground would never end.
    kubectl(*stop, "--cascade=background").check_returncode()
    assert running() == []

    upgrade().check_returncode()
    assert running() == everything != []


@pytest.mark.parametrize(
    ("values", "named"),
    [
        ({"host": ""}, "host"),
        ({"images": {"server": ""}}, "server"),
        ({"site": {"replica": 3}}, "replica"),
        ({"fleets": {"main": {}}}, "tokenSecret"),
        ({"fleets": {"main": {"tokenSecret": "one", "drainSecond": 5}}}, "drainSecond"),
        ({"fleets": {"main": {"tokenSecret": "one", "autoscaler": "hpa", "minReplicas": 11}}}, "more minReplicas than maxReplicas"),
    ],
)
def test_a_wrong_value_is_refused_by_its_name(helm, values, named):
    done = helm(REQUIRED | values)

    assert done.returncode != 0
    assert named in done.stderr


def test_only_runners_are_privileged_and_each_pod_gets_only_its_own_secrets(render):
    pods = workloads(render({"fleets": FLEETS}))
    runners = {"Deployment/assize-fleet-fixed", "Deployment/assize-fleet-own"}

    assert {name for name, pod in pods.items() if pod["containers"][0]["securityContext"].get("privileged")} == runners
    assert {name for name, pod in pods.items() if "assize-site" not in str(pod)} == runners
    assert {name for name, pod in pods.items() if "assize-owner" in str(pod)} == {"Job/assize-migrate"}
    assert not any(pod["automountServiceAccountToken"] for pod in pods.values())
    assert all(pod["containers"][0]["resources"]["limits"].keys() == {"cpu", "memory"} for pod in pods.values())


def test_runners_call_servers_of_their_own_and_may_reach_no_others(render):
    objects = render({"fleets": FLEETS, "settings": {"ASSIZE_HOSTS": "old.example.org"}})
    runner = objects["Deployment/assize-fleet-own"]["spec"]["template"]
    server = objects["Deployment/assize-runner-api"]["spec"]["template"]
    policy = objects["NetworkPolicy/assize-runners"]["spec"]
    paths = objects["Ingress/assize"]["spec"]["rules"][0]["http"]["paths"]

    assert "--server=http://assize-runner-api:8000" in runner["spec"]["containers"][0]["args"]
    hosts = {"name": "ASSIZE_HOSTS", "value": "judge.example.org,assize-runner-api,old.example.org"}
    assert hosts in server["spec"]["containers"][0]["env"]
    assert policy["podSelector"]["matchLabels"].items() <= runner["metadata"]["labels"].items()
    to_servers, to_dns = policy["egress"]
    assert to_servers["to"] == [{"podSelector": {"matchLabels": server["metadata"]["labels"]}}]
    assert {port["port"] for port in to_dns["ports"]} == {53}
    assert {path["path"]: path["backend"]["service"]["name"] for path in paths} == {
        "/": "assize-site",
        "/api/v1/runner": "assize-runner-api",
        "/v0/runners": "assize-runner-api",
    }


def test_the_ingress_lets_uploads_and_waiting_runners_through_and_keeps_an_operators_annotations(render):
    ingress = render({"ingress": {"annotations": {"own": "kept"}}})["Ingress/assize"]
    annotations = {name.rpartition("/")[2]: value for name, value in ingress["metadata"]["annotations"].items()}

    assert annotations == {
        "own": "kept",
        "proxy-body-size": "0",
        "proxy-buffering": "off",
        "proxy-read-timeout": "1800",
        "proxy-request-buffering": "off",
    }


@pytest.mark.parametrize("replicas", [1, 0])
def test_tasks_run_in_their_own_pod_or_else_in_the_sites(render, replicas):
    pods = workloads(render({"tasks": {"replicas": replicas}}))
    [site], [worker] = (pods[f"Deployment/assize-{part}"]["containers"] for part in ("site", "tasks"))

    assert ({"name": "ASSIZE_OWN_WORKER", "value": "0"} in site["env"]) == bool(replicas)
    assert worker["command"][-1].endswith("exec assize work")
    assert site["readinessProbe"]["httpGet"]["path"] == "/api/v1/health/ready?for=reading"


def test_a_fleet_can_run_tests_in_parallel(render):
    objects = render({"fleets": {"own": FLEETS["own"] | {"parallelTests": 4}}})
    [runner] = pod_of(objects["Deployment/assize-fleet-own"])["containers"]

    assert parser().parse_args(runner["args"]).parallel_tests == 4


def test_a_fleet_has_time_to_drain_and_leaves_its_size_to_its_autoscaler(render):
    objects = render({"fleets": FLEETS})
    pod = pod_of(objects["Deployment/assize-fleet-own"])
    asked = parser().parse_args(pod["containers"][0]["args"])
    scaler = objects["HorizontalPodAutoscaler/assize-fleet-own"]["spec"]

    assert (asked.workers, asked.drain_seconds, pod["terminationGracePeriodSeconds"]) == (3, 100, 130)
    assert (scaler["minReplicas"], scaler["metrics"][0]["external"]["target"]["averageValue"]) == (0, "3")
    assert "replicas" not in objects["Deployment/assize-fleet-own"]["spec"]
    assert objects["Deployment/assize-fleet-fixed"]["spec"]["replicas"] == 2


def test_keda_is_told_the_fleets_demand_and_the_token_for_it(render):
    objects = render(KEDA)
    scaler = objects["ScaledObject/assize-fleet-main"]["spec"]
    (trigger,) = scaler["triggers"]
    login = objects[f"TriggerAuthentication/{trigger['authenticationRef']['name']}"]["spec"]

    assert scaler["minReplicaCount"] == 0
    assert trigger["metadata"]["url"] == "http://assize-site.default.svc:8000/metrics"
    assert trigger["metadata"]["valueLocation"] == 'assize_fleet_demand{fleet="main"}'
    assert login["secretTargetRef"] == [{"parameter": "token", "name": "assize-site", "key": "ASSIZE_METRICS_TOKEN"}]


def test_the_chart_has_the_products_version_and_periodic_commands(render):
    chart = yaml.safe_load((CHART / "Chart.yaml").read_text())
    pods = workloads(render({"backups": {"volumeClaim": "safe"}}))
    commands = [pod["containers"][0]["command"] for name, pod in pods.items() if name.startswith("CronJob/")]

    assert (chart["version"], chart["appVersion"]) == (VERSION, VERSION)
    assert sorted(" ".join(command) for command in commands) == sorted(f"assize {job}" for job in JOBS)
    assert [name for name, pod in pods.items() if "safe" in str(pod.get("volumes"))] == ["CronJob/assize-backup"]
    assert "CronJob/assize-backup" not in render({})
