"""A checkout, used as a Django engineer would: the README's lines, `.env`, runserver and gunicorn."""

import contextlib
import json
import os
import pty
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import httpx
import psycopg
import pytest
from playwright.sync_api import expect
from psycopg.conninfo import conninfo_to_dict
from websockets.exceptions import ConnectionClosedOK
from websockets.sync.client import connect

from config import dev_postgres
from config.dev_postgres import paths, server
from config.launcher.launch import PROJECT
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.jobs.channel import free_port
from tests.support.problems.dropping import archive, problem
from tests.system.tutorials.reader import PATIENCE_MS

pytestmark = pytest.mark.exhaustive
PASSWORD = "chalk and blackboard"
OF_THE_TESTS = re.compile("DATABASE_|DJANGO_|PYTEST_|ASSIZE_(?!CI_RUN|PG_BIN|BWRAP)")
GUNICORN = ".venv/bin/python -m gunicorn --no-control-socket --bind 127.0.0.1:{port} config.wsgi"


class Checkout:
    """A copy of the project, and the shell of its user."""

    def __init__(self, home):
        self.home = home
        self.folder = home / "assize"
        for name in ("config", "contests", "judging", "runners", "templates"):
            shutil.copytree(PROJECT / name, self.folder / name)
        for name in ("manage.py", "pyproject.toml", "requirements.txt", ".env.example"):
            shutil.copy(PROJECT / name, self.folder)

        # This Python has the packages, so nothing is installed.
        programs = self.folder / ".venv" / "bin"
        programs.mkdir(parents=True)
        for name in ("python", "python3"):
            (programs / name).write_text(f'#!/bin/sh\nexec "{sys.executable}" "$@"\n')
            (programs / name).chmod(0o755)
        self.env = {name: value for name, value in os.environ.items() if not OF_THE_TESTS.match(name)}
        self.env["PATH"] = f"{programs}:{os.environ['PATH']}"

        self.port = free_port()
        self.browser = httpx.Client(base_url=f"http://127.0.0.1:{self.port}", trust_env=False, timeout=60)
        self._processes = []

    def run(self, line, *, code=0):
        """Return what a command prints."""
        process, log = self.start(line)
        assert process.wait(200) == code, log.read_text()
        return log.read_text()

    def start(self, line, stdin=subprocess.DEVNULL):
        log = self.home / f"output-{len(self._processes)}"
        line = line.replace("~/", f"{self.home}/").replace(":8000", f":{self.port}")
        with log.open("w") as output:
            streams = {"stdin": stdin, "stdout": output, "stderr": output}
            process = subprocess.Popen(line, shell=True, cwd=self.folder, env=self.env, start_new_session=True, **streams)
        self._processes.append(process)
        return process, log

    def answer(self, line, answers):
        """Run a command that asks at a terminal."""
        keyboard, terminal = pty.openpty()
        process, log = self.start(line, stdin=terminal)
        for question, answer in answers.items():
            wait_for(question, process, log)
            os.write(keyboard, f"{answer}\n".encode())
        assert process.wait(200) == 0, log.read_text()
        os.close(keyboard)
        os.close(terminal)

    def serve(self, line):
        """Return the log of a server that answers."""
        process, log = self.start(line)

        def answers():
            assert process.poll() is None, log.read_text()
            with contextlib.suppress(httpx.TransportError):
                return self.browser.get("/api/v1/health")

        until(answers, 200, pause=0.2)
        return log

    def interrupt(self):
        """Press Ctrl-C in the newest command, and return its exit code."""
        os.killpg(self._processes[-1].pid, signal.SIGINT)
        return self._processes[-1].wait(60)

    def post(self, address, **fields):
        """Open a form, and send it."""
        self.browser.get(address).raise_for_status()
        answer = self.browser.post(address, data={"csrfmiddlewaretoken": self.browser.cookies["csrftoken"], **fields})
        assert answer.status_code == 302, answer.text

    def close(self):
        self.browser.close()
        for process in reversed(self._processes):
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        for cluster in [*self.folder.glob(".data*/postgres"), self.home / "own"]:
            until(lambda cluster=cluster: dev_postgres.lifetime.stop_unused(cluster))
            dev_postgres.destroy(cluster)


def wait_for(words, process, log):
    until(lambda: words in log.read_text() or process.poll() is not None, 200, pause=0.1)
    assert words in log.read_text(), log.read_text()


@pytest.fixture
def checkout():
    with tempfile.TemporaryDirectory(prefix="assize-test-") as home:
        Path(home).chmod(0o755)  # root's PostgreSQL runs as another user
        with contextlib.closing(Checkout(Path(home))) as made:
            yield made


@pytest.fixture
def own_postgresql(checkout):
    """The address of a database that does not exist yet, on the server that the user's shell knows."""
    home = checkout.home / "own"
    url = dev_postgres.ensure(home, durable=False)
    with psycopg.connect(url, dbname="postgres", autocommit=True) as connection:
        connection.execute("DROP DATABASE assize")
    address = conninfo_to_dict(url)
    checkout.env |= {"PGHOST": address["host"], "PGUSER": address["user"]}
    checkout.env["PATH"] += f":{server.programs_for(paths.reach(home)).folder}"
    yield url
    dev_postgres.release(home)


def readme_lines(first_word, page="README.md"):
    block = re.search(rf"(?s)```sh\n({re.escape(first_word)}.*?)```", (PROJECT / page).read_text())
    return [line.partition(" #")[0].strip() for line in block[1].splitlines()]


def make_administrator(checkout, line):
    checkout.answer(line, {"Username": "ada", "Email": "", "Password:": PASSWORD, "Password (again):": PASSWORD})


def judge_a_program(checkout):
    """Approve the README's runner in the admin, and return its first verdict."""
    [line] = readme_lines(".venv/bin/python -m runners.agent")
    wait_for("waiting for approval", *checkout.start(line))
    checkout.post("/admin/login/", username="ada", password=PASSWORD)
    runners = checkout.browser.get("/admin/runners/runner/").text
    checkout.post(re.search(r"/admin/runners/runner/[-\w]+/approve/", runners)[0], compared="on")

    token = checkout.run("python3 manage.py token add ada --name test").splitlines()[-1]

    def call(method, path, **body):
        answer = checkout.browser.request(method, f"/api/v1/{path}", headers={"Authorization": f"Bearer {token}"}, **body)
        assert answer.is_success, answer.text
        return answer.json()

    contest = "activities/" + call("POST", "activities", json={"title": "Cup"})["slug"]
    [drop] = call("POST", f"{contest}/drops", files={"package": ("sum.zip", archive(problem("Sum")))})["drops"]
    until(lambda: call("GET", f"{contest}/drops/{drop['id']}")["state"] == "done", 200, pause=0.5)
    [team] = call("POST", f"{contest}/teams", json={"teams": [{"name": "Otters"}]})["teams"]
    program = {"data": {"language": "python3"}, "files": {"file": ("sum.py", b"print(3)")}}
    sent = call("POST", f"{contest}/teams/{team['id']}/problems/A/submissions", **program)

    def verdict():
        return call("GET", f"{contest}/submissions/{sent['id']}").get("verdict")

    until(verdict, 200, pause=0.5)
    return verdict()


@pytest.mark.sandbox
def test_the_manuals_lines_lead_from_ones_own_postgresql_to_a_verdict(checkout, own_postgresql):
    needs.languages("python3")
    create_database, copy_example, migrate, create_superuser, runserver = readme_lines("createdb", page="docs/operate/install.md")

    checkout.run(create_database)
    checkout.run(copy_example)
    refusal = checkout.run(f"DATABASE_URL=postgresql:///mistyped {migrate}", code=1)
    assert 'database "mistyped" does not exist' in refusal.splitlines()[-1]
    assert checkout.run(migrate).startswith(f"Database: assize at {checkout.env['PGHOST']}, port 5432\n")
    make_administrator(checkout, create_superuser)
    # Only the port differs, because the usual one can be taken.
    log = checkout.serve(f"{runserver} {checkout.port}")

    assert judge_a_program(checkout) == "Accepted"
    assert '"GET /admin/runners/runner/ HTTP/1.1" 200' in log.read_text()
    assert not (checkout.folder / ".data" / "postgres").exists()
    with psycopg.connect(own_postgresql, autocommit=True) as database:
        assert database.execute("SELECT state FROM judging_job").fetchall() == [("completed",)]
        # A new site has no such row until its first periodic work has run.
        until(lambda: database.execute("SELECT 1 FROM judging_installation WHERE last_sweep_at IS NOT NULL").fetchone())


@pytest.mark.sandbox
@pytest.mark.browser
def test_the_readmes_steps_lead_to_the_verdicts_that_it_shows(checkout, open_window):
    needs.languages("python3")
    migrate, create_superuser, runserver = readme_lines("python3 manage.py migrate")
    checkout.run(migrate)
    make_administrator(checkout, create_superuser)
    checkout.serve(f"{runserver} {checkout.port}")
    page = open_window()
    page.goto(f"http://127.0.0.1:{checkout.port}/admin/")
    page.locator("#id_username").fill("ada")
    page.locator("#id_password").fill(PASSWORD)
    page.keyboard.press("Enter")
    page.locator("#first-verdict").wait_for()

    checkout.start(*readme_lines(".venv/bin/python -m runners.agent"))
    section = (PROJECT / "README.md").read_text().partition("## Get your first verdict")[2].partition("\n## ")[0]
    # A bold text at the start of a line is a step's heading.
    approve, compared, confirm, judge = re.findall(r"(?<=[a-z] )\*\*(\w[^*]*)\*\*", section)
    page.locator("#first-verdict").get_by_role("button", name=approve).click()
    page.get_by_label(compared).check()
    page.get_by_role("button", name=confirm, exact=True).click()
    page.get_by_role("button", name=judge, exact=True).click()

    headings, *programs = [row.strip("| ").split(" | ") for row in re.findall(r"(?m)^\| .*", section)]
    expect(page.locator("#verification th")).to_have_text(headings, timeout=PATIENCE_MS)
    for cells in programs:
        shown = [cell.strip("`") for cell in cells]
        row = page.locator("#verification tr", has_text=shown[0])
        expect(row.locator("td")).to_contain_text(shown, timeout=PATIENCE_MS)
    expect(page.locator("#verification td strong")).to_have_count(len(programs))


@pytest.mark.sandbox
def test_plain_gunicorn_judges_on_the_embedded_database(checkout):
    needs.languages("python3")
    # Those of another server, as a user of PostgreSQL may have them.
    checkout.env |= {"PGHOSTADDR": "127.0.0.1", "PGPORT": str(free_port())}
    gunicorn = GUNICORN.format(port=checkout.port)
    refusal = checkout.run(gunicorn, code=3)
    assert "No Assize site here" in refusal
    assert "Traceback" not in refusal
    checkout.run("ASSIZE_SECRET_KEY=k python3 -c 'import config.asgi'")

    assert checkout.run("python3 manage.py migrate").startswith(f"Database: the embedded one in {checkout.folder}/.data\n")
    make_administrator(checkout, "python3 manage.py createsuperuser")
    checkout.serve(gunicorn)

    assert judge_a_program(checkout) == "Accepted"


TWO_RUNNERS = """
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from base64 import b64encode
from judging import queue
from runners import authentication, keys
from runners.models import Runner
key = Ed25519PrivateKey.generate()
public = key.public_key().public_bytes_raw()
rest = Runner.objects.create(name='rest', public_key=public, fingerprint=keys.fingerprint(public), problem_types=['a@1'])
queue.approve(rest.id)
nonce = authentication.challenge(rest.fingerprint).text
token = authentication.token(rest.fingerprint, nonce=nonce, signature=b64encode(key.sign(nonce.encode())).decode())
print(token.text, queue.add_channel_runner('box', problem_types=['a@1'], tags=[])[1])
"""


def test_runserver_holds_a_claim_serves_the_channel_and_reloads(checkout):
    checkout.run("python3 manage.py migrate")
    token, key = checkout.run(f'python3 manage.py shell -c "{TWO_RUNNERS}"').split()[-2:]

    for flags in ("--noreload --nothreading --nostatic", "--insecure"):
        log = checkout.serve(f"exec python3 -u manage.py runserver {flags} {checkout.port}")
        began = time.monotonic()
        claim = checkout.browser.post("/api/v1/runner/jobs/claim", json={"waitSeconds": 2}, headers={"Authorization": f"Bearer {token}"})
        assert claim.status_code == 204
        assert time.monotonic() - began > 1.8
        assert checkout.browser.get("/static/site/site.js").status_code == 200
        address = f"ws://127.0.0.1:{checkout.port}/v0/runners/box/channel"
        with connect(address, additional_headers={"Authorization": f"Bearer {key}"}, proxy=None) as channel:
            channel.send(json.dumps({"event": "ready", "poll_timeout": 1}))
            assert json.loads(channel.recv(60))["event"] == "no_job"
            if "--noreload" not in flags:
                (checkout.folder / "config" / "urls.py").touch()
                with pytest.raises(ConnectionClosedOK):
                    channel.recv(60)
                until(lambda log=log: log.read_text().count("development server at") == 2, 100, pause=0.2)
                until(lambda: checkout.browser.get("/api/v1/health").status_code == 200)

        assert checkout.interrupt() == 0
        assert '"POST /api/v1/runner/jobs/claim HTTP/1.1" 204' in log.read_text()
        assert "Traceback" not in log.read_text()


def test_production_names_all_that_it_lacks_at_once(checkout, own_postgresql):
    later_steps = ["ASSIZE_DEBUG=1", "collectstatic", "ASSIZE_PROXIES", "operator_otp"]
    settings = checkout.folder / ".env"
    settings.write_text("DATABASE_URL=postgresql:///assize\n")
    checkout.run("createdb assize")

    for refusal in (checkout.run("python3 manage.py migrate", code=1), checkout.run(GUNICORN.format(port=checkout.port), code=3)):
        assert all(words in refusal for words in ["ASSIZE_SECRET_KEY", "ASSIZE_HOSTS", *later_steps]), refusal

    settings.write_text(f"{settings.read_text()}ASSIZE_SECRET_KEY={'k' * 50}\nASSIZE_HOSTS=127.0.0.1\n")
    checkout.run("python3 manage.py migrate")
    assert (checkout.folder / ".data").is_dir()
    assert "operator_otp ada" in checkout.run("python3 manage.py createsuperuser --no-input --username=ada --email=")
    log = checkout.serve(f"python3 manage.py runserver {checkout.port}")
    until(lambda: all(words in log.read_text() for words in later_steps))


def test_the_demo_and_its_commands_leave_the_database_of_the_file_alone(checkout):
    with socket.create_server(("127.0.0.1", 0)) as database:
        address = f"postgresql://127.0.0.1:{database.getsockname()[1]}/assize"
        (checkout.folder / ".env").write_text(f"DATABASE_URL={address}\nASSIZE_DEBUG=1\n")

        wait_for("Ctrl-C", *checkout.start(f"python3 manage.py demo --no-runners --port {checkout.port}"))
        checkout.run("python3 manage.py token add admin --name test --data .data-demo")

        database.setblocking(False)
        with pytest.raises(BlockingIOError):
            database.accept()

    refusal = checkout.run("python3 manage.py reap", code=1)
    assert refusal.startswith(f"Using the database that .env names. For the demo's, add --data {checkout.folder}/.data-demo\n")
