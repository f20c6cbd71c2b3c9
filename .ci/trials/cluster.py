"""Follow the tutorial on the node of .ci/cluster, then judge a burst while a pod is deleted, one is killed and the chart is upgraded."""

import itertools
import json
import re
import secrets
import ssl
import subprocess
import threading
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import httpx
from contest import CHECKOUT, HOST, MAKE_CONTEST, TEAMS, VERDICTS, Accepted, Team, prove, query, require, say, unfinished, wait_for

NODE = "10.88.0.1"
DATABASE = f"postgresql://assize:site@{NODE}/assize"
METRICS_TOKEN = "only-in-this-trial"
EXTERNAL_METRICS = "external.metrics.k8s.io/v1beta1"
BURST = 100
PODS = 3

# Small requests, so that everything fits a node with two cores.
SMALL = {"resources": {"requests": {"cpu": "100m", "memory": "256Mi"}}}
VALUES = {
    "host": HOST,
    "images": {"server": "localhost/assize-server:latest", "runner": "localhost/assize-runner:latest", "pullPolicy": "Never"},
    "site": {"replicas": 1, **SMALL},
    "runnerApi": SMALL,
    "tasks": SMALL,
}
FLEET = {
    "tokenSecret": "assize-fleet-main",
    "autoscaler": "hpa",
    "minReplicas": 0,
    "maxReplicas": PODS,
    "scaleDownSeconds": 10,
    "resources": {"cpu": "250m", "memory": "1Gi"},
    "arguments": ["--lease-seconds=60"],
}


def run(*command: str, given: str = "") -> str:
    done = subprocess.run(command, input=given, capture_output=True, text=True, check=False)
    require(done.returncode == 0, f"{' '.join(command)}\n{done.stdout}{done.stderr}")
    return done.stdout


def get(*what: str) -> Any:
    return json.loads(run("kubectl", "get", *what, "--output", "json"))


def assize(*arguments: str) -> str:
    return run("kubectl", "exec", "deploy/assize-site", "--", "assize", *arguments)


def helm(verb: str, values: dict[str, Any]) -> None:
    chart = str(CHECKOUT / "config/deploy/chart")
    run("helm", verb, "assize", chart, "--values", "-", "--timeout", "10m", given=json.dumps(values))


def wait_for_servers() -> None:
    for name in ("assize-site", "assize-runner-api"):
        run("kubectl", "rollout", "status", f"deploy/{name}", "--timeout", "10m")


def make_secret(name: str, **values: str) -> None:
    run("kubectl", "create", "secret", "generic", name, *(f"--from-literal={key}={value}" for key, value in values.items()))


def runner_pods() -> dict[str, Any]:
    pods = get("pods", "--selector", "assize/fleet=main")["items"]
    return {pod["metadata"]["name"]: pod for pod in pods}


def install() -> str:
    """Install the chart without a fleet. Return the site's address."""
    make_secret("assize-owner", DATABASE_URL=f"postgresql://assize_owner:owner@{NODE}/assize")
    make_secret(
        "assize-site",
        DATABASE_URL=DATABASE,
        ASSIZE_SECRET_KEY=secrets.token_hex(32),
        ASSIZE_METRICS_TOKEN=METRICS_TOKEN,
        ASSIZE_S3_URL=f"http://{NODE}:9000",
        ASSIZE_S3_BUCKET="assize",
        ASSIZE_S3_ACCESS_KEY="key",
        ASSIZE_S3_SECRET_KEY="secret",
    )
    helm("install", VALUES)
    addresses = {service["metadata"]["name"]: service["spec"]["clusterIP"] for service in get("services")["items"]}
    Path("hosts/services").write_text("".join(f"{address} {name}.default.svc.cluster.local\n" for name, address in addresses.items()))
    wait_for_servers()
    say("The chart is installed.")
    return f"http://{addresses['assize-site']}:8000"


def serve_external_metrics(site: str) -> None:
    """Pass the site's metric on to the autoscaler, as Prometheus and its adapter would."""

    class Adapter(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            try:
                body = json.dumps(self.document()).encode()
            except httpx.HTTPError:
                self.send_error(503)
                return
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(body)

        def document(self) -> dict[str, Any]:
            asked = re.search(r"/namespaces/default/(\w+)\?labelSelector=fleet%3D([\w-]+)", self.path)
            if not asked:
                return {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": EXTERNAL_METRICS, "resources": []}
            metrics = httpx.get(f"{site}/metrics", headers={"Authorization": f"Bearer {METRICS_TOKEN}"}, trust_env=False)
            values = re.findall(rf'(?m)^{asked[1]}{{fleet="{asked[2]}"}} (\S+)$', metrics.raise_for_status().text)
            now = datetime.now(UTC).isoformat()
            items = [{"metricName": asked[1], "value": value, "timestamp": now} for value in values]
            return {"kind": "ExternalMetricValueList", "apiVersion": EXTERNAL_METRICS, "items": items}

        def log_message(self, *_: object) -> None:
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 8443), Adapter)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain("certificate.pem", "key.pem")
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()

    run("kubectl", "create", "service", "externalname", "adapter", "--external-name", "localhost")
    registration = {
        "apiVersion": "apiregistration.k8s.io/v1",
        "kind": "APIService",
        "metadata": {"name": "v1beta1.external.metrics.k8s.io"},
        "spec": {
            "group": "external.metrics.k8s.io",
            "version": "v1beta1",
            "groupPriorityMinimum": 100,
            "versionPriority": 100,
            "insecureSkipTLSVerify": True,
            "service": {"namespace": "default", "name": "adapter", "port": 8443},
        },
    }
    run("kubectl", "apply", "--filename", "-", given=json.dumps(registration))


def add_fleet() -> None:
    token = assize("fleet", "add", "main").splitlines()[-1]
    make_secret("assize-fleet-main", token=token)
    helm("upgrade", VALUES | {"fleets": {"main": FLEET}})


def wait_for_no_pods() -> None:
    def is_empty() -> bool:
        return get("deploy/assize-fleet-main")["spec"]["replicas"] == 0 and not runner_pods()

    wait_for("the fleet to shrink to nothing", is_empty)
    say("The fleet has 0 pods.")


def fresh_slow_lease(sent: list[Accepted], *, spare: str = "") -> tuple[str, str]:
    """Return the token and the pod of a lease that has just begun, and has seconds to go."""
    statement = """
        SELECT job.token::text, runner.name FROM judging_job job JOIN runners_runner runner ON runner.id = job.runner_id
        WHERE job.submission_id::text = ANY(%s) AND job.finished_at IS NULL AND job.token IS NOT NULL
            AND job.claimed_at > now() - interval '2 seconds' AND runner.name <> %s
    """
    slow = [one.id for one in sent if one.program == "patient.py"]
    return wait_for("a slow program's lease", lambda: query(DATABASE, statement, slow, spare))[0]


def require_runs_inside_pods() -> None:
    top = Path("/sys/fs/cgroup/memory")

    def groups_of_runs() -> list[str]:
        found = subprocess.run(["find", top, "-regex", r".*/a[0-9a-f]+\.[^/]*", "-type", "d"], capture_output=True, text=True, check=False)
        return found.stdout.split()

    groups = wait_for("a run's control group", groups_of_runs)
    require(all("/kubepods/pod" in group for group in groups), f"Runs are outside their pods: {groups}")


def disturb(sent: list[Accepted]) -> None:
    """Delete a busy pod, kill another, and upgrade all. Only the killed pod's lease may end without a report."""
    drained_lease, deleted = fresh_slow_lease(sent)
    run("kubectl", "delete", "pod", deleted, "--wait=false")
    say(f"Deleted {deleted} while it judged.")

    killed_lease, killed = fresh_slow_lease(sent, spare=deleted)
    container = runner_pods()[killed]["status"]["containerStatuses"][0]["containerID"].removeprefix("containerd://")
    run("ctr", "--namespace", "k8s.io", "tasks", "kill", "--signal", "KILL", container)
    say(f"Killed {killed} while it judged.")

    # A changed variable replaces every pod.
    changed = {"settings": {"UPGRADED": "yes"}}
    helm("upgrade", VALUES | changed | {"fleets": {"main": FLEET | changed}})
    left = unfinished(DATABASE)
    say(f"Upgraded the chart, with {left} submissions to go.")
    require(left > PODS, "The burst was over before the upgrade.")
    wait_for_servers()
    say(f"All servers are new, with {unfinished(DATABASE)} submissions to go.")

    wait_for("the last verdict", lambda: unfinished(DATABASE) == 0, seconds=900)
    unreported = dict(query(DATABASE, "SELECT token::text, ending FROM judging_delivery WHERE ending <> 'reported'"))
    require(drained_lease not in unreported, "The deleted pod did not finish its job.")
    require(killed_lease in unreported, "The kill came too late to test anything.")
    spent = query(DATABASE, "SELECT count(*) FROM judging_job WHERE deliveries > 1")[0][0]
    require(spent <= 1, f"{spent} jobs have spent a delivery, but only one pod was killed: {unreported}")


def trial() -> None:
    site = install()
    serve_external_metrics(site)
    assize("shell", "--command", MAKE_CONTEST)
    add_fleet()
    wait_for_no_pods()

    teams = itertools.cycle([Team(site, number) for number in range(TEAMS)])
    # Every third program is slow, so that there is time to disturb it.
    programs = itertools.cycle([*VERDICTS, *["patient.py"] * 4])
    sent = [next(teams).submit(next(programs)) for _ in range(BURST)]
    say(f"Sent {BURST} submissions.")

    busy = "SELECT DISTINCT runner_id FROM judging_delivery WHERE ended_at IS NULL"
    wait_for(f"{PODS} busy pods", lambda: len(query(DATABASE, busy)) == PODS)
    say(f"The fleet has {PODS} pods, and each is judging.")
    require_runs_inside_pods()
    disturb(sent)
    prove(DATABASE, sent)
    wait_for_no_pods()

    require(get("cronjob/assize-reap")["status"].get("lastSuccessfulTime"), "The reaper's CronJob has never succeeded.")
    say(assize("audit").strip())


if __name__ == "__main__":
    try:
        trial()
    finally:
        # The cluster ends with this process. The pods' logs are files in that folder already.
        Path("log/objects.txt").write_text(run("kubectl", "get", "all,events", "--output", "wide"))
