"""The API on a site that `start` has made: the tutorial's commands, and a generated client."""

import os
import re
import signal
import socket
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import pytest

from config.launcher.launch import PROJECT
from tests.support.harness import needs
from tests.support.harness.tools import tool_folder
from tests.support.problems.dropping import archive, problem
from tests.support.servers.standalone import standalone

pytestmark = [pytest.mark.sandbox, pytest.mark.exhaustive]
PAGE = PROJECT / "docs/tutorials/use-the-api.md"
BIN = Path(sys.executable).parent


def blocks(language):
    """The blocks marked `sh` start the site and name its address. The test does that in its own way."""
    return "".join(re.findall(rf"(?s)```{language}\n(.*?)```", PAGE.read_text()))


@pytest.fixture
def site():
    with standalone() as made:
        made.env["ASSIZE_WEBHOOKS_ALLOW_PRIVATE"] = "1"
        made.start()
        created = made.run("createsuperuser", "--noinput", "--username", "ada", "--email", "ada@example.org")
        assert created.returncode == 0, created.stderr
        yield made


def run_in(folder, site, *command, **variables) -> str:
    """Return what a command prints. Whatever it leaves running is ended."""
    environment = site.env | {"PATH": f"{BIN}:{os.environ['PATH']}"} | variables
    output = folder / "printed"
    with output.open("w") as file:
        process = subprocess.Popen(command, cwd=folder, env=environment, stdout=file, stderr=file, start_new_session=True)
    try:
        with suppress(subprocess.TimeoutExpired):
            process.wait(200)
        assert process.returncode == 0, output.read_text()
    finally:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
    return output.read_text()


def test_a_reader_goes_from_a_token_to_the_ranking(site, tmp_path):
    needs.programs("curl", "jq", install="curl jq")
    (tmp_path / "receiver.py").write_text(blocks("python"))
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    commands = f'assize() {{ python3 "{PROJECT}/manage.py" "$@"; }}\n{blocks("bash")}'

    printed = run_in(tmp_path, site, "bash", "-euo", "pipefail", "-c", commands, api=f"{site.url}/api/v1", port=str(port))

    assert len(blocks("python").splitlines()) <= 20
    assert '"problem": "A"' in printed
    assert re.search(r"(?m)^verdict\.set [0-9a-f-]{36} Accepted$", printed), printed
    assert printed.count('"timeMs"') == 2
    assert '"output": "666\\n"' in printed
    assert '[{"old":"Accepted","new":"Wrong answer","count":1}]' in printed
    assert '{"rank":1,"name":"Otters","points":0' in printed
    assert printed.endswith("The token tutorial no longer works.\n")


SCRIPT = """
import io, sys, time
from assize_client import AuthenticatedClient, models
from assize_client.api.activities import (
    activities_create,
    activities_destroy,
    activities_drops_create,
    activities_drops_retrieve,
    activities_end_create,
    activities_languages_list,
    activities_partial_update,
    activities_problems_check_create,
    activities_problems_partial_update,
    activities_ranking_retrieve,
    activities_rejudgings_apply_create,
    activities_rejudgings_create,
    activities_rejudgings_retrieve,
    activities_submissions_retrieve,
    activities_teams_create,
    activities_teams_problems_submissions_create,
    activities_teams_runs_create,
)
from assize_client.api.alerts import alerts_list
from assize_client.api.jobs import jobs_list
from assize_client.api.pools import pools_list
from assize_client.api.runners import runners_retrieve
from assize_client.types import File

client = AuthenticatedClient(sys.argv[1], sys.argv[2], raise_on_unexpected_status=True, follow_redirects=True)


def upload(name, **more):
    body = models.NewDropsRequest(package=[File(open(name, "rb"), "sum.zip")], **more)
    [drop] = activities_drops_create.sync(slug, client=client, body=body, idempotency_key=name).drops
    while drop.state in ("waiting", "running"):
        time.sleep(0.5)
        drop = activities_drops_retrieve.sync(slug, drop.id, client=client)
    return drop


def confirmed(call, *ids):
    question = call.sync(slug, *ids, client=client, body=models.ActRequest())
    assert question.consequences, question
    return call.sync(slug, *ids, client=client, body=models.ActRequest(confirm=question.confirm))


def print_ranking():
    [row] = activities_ranking_retrieve.sync(slug, client=client).rows
    print(row.rank, row.name, int(row.points))


mistake = activities_create.sync(client=client, body=models.NewActivityRequest(title="Mistake")).slug
assert activities_destroy.sync_detailed(mistake, client=client).status_code == 204
slug = activities_create.sync(client=client, body=models.NewActivityRequest.from_dict({"title": "Cuorse", "kind": "class"})).slug
assert activities_partial_update.sync(slug, client=client, body=models.PatchedActivityChangeRequest(title="Course")).title == "Course"

drop = upload("sum.zip")
limits = models.PatchedProblemLimitsRequest(time_limit_seconds=5)
assert activities_problems_partial_update.sync(slug, "A", client=client, body=limits).time_limit_seconds == 5
assert activities_problems_check_create.sync(slug, "A", client=client, body=models.ActRequest()).warnings == []
assert "python3" in [language.id for language in activities_languages_list.sync(slug, client=client).languages]

teams = models.NewTeamsRequest(teams=[models.NewTeamRequest(name="Otters")])
[team] = activities_teams_create.sync(slug, client=client, body=teams).teams

for key, source in (("right", b"print(3)"), ("broken", b"print(")):
    program = models.ProgramRequest(language="python3", file=File(io.BytesIO(source), "sum.py"))
    letter = drop.candidates[0].problem
    sent = activities_teams_problems_submissions_create.sync(slug, team.id, letter, client=client, body=program, idempotency_key=key)
    while sent.state in ("queued", "running"):
        sent = activities_submissions_retrieve.sync(slug, sent.id, client=client, wait_seconds=20)
    sent = activities_submissions_retrieve.sync(slug, sent.id, client=client)
    print(key, sent.verdict, len(sent.tests or ()), "SyntaxError" in (sent.compiler_message or ""))

[job] = jobs_list.sync(client=client, submission=sent.id).results
[runner] = runners_retrieve.sync(client=client).runners
print(job.history[0].runner == runner.name, pools_list.sync(client=client).results[0].name, type(alerts_list.sync(client=client).alerts))

tried = models.NewRunRequest(problem="A", language="python3", code="print(input()[::-1])", input_="abc")
run = activities_teams_runs_create.sync(slug, team.id, client=client, body=tried, wait_seconds=60)
print(run.executions[0].output.strip())

print_ranking()
print(upload("corrected.zip", replaces="A").candidates[0].state)
rejudging = activities_rejudgings_create.sync(slug, client=client, body=models.NewRejudgingRequest(problem="A"))
while rejudging.state == "working" or rejudging.pending:
    time.sleep(0.5)
    rejudging = activities_rejudgings_retrieve.sync(slug, rejudging.id, client=client)
print(confirmed(activities_rejudgings_apply_create, rejudging.id).state)
print(bool(confirmed(activities_end_create).closes_at))
print_ranking()
"""


def test_a_generated_client_runs_a_whole_contest(site, tmp_path):
    token = site.run("token", "add", "ada", "--name", "generated").stdout.splitlines()[-1]
    (tmp_path / "sum.zip").write_bytes(archive(problem("Sum")))
    (tmp_path / "corrected.zip").write_bytes(archive(problem("Sum") | {"data/secret/1.ans": "4\n"}))
    schema = f"{site.url}/api/v1/schema/?format=json"
    tools = tool_folder("openapi-python-client")

    generating = run_in(tmp_path, site, tools / "openapi-python-client", "generate", "--url", schema, "--meta", "none")
    printed = run_in(tmp_path, site, tools / "python", "-c", SCRIPT, site.url, token)

    assert "Endpoint will not be generated" not in generating
    assert printed.splitlines() == [
        *("right Accepted 2 False", "broken Compilation error 0 True", "True default <class 'list'>", "cba"),
        *("1 Otters 100", "replaced", "applied", "True", "1 Otters 0"),
    ]
