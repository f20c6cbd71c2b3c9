"""Let the reference runner's code judge a program in the real box, and report that as the Ravens' submission."""

import contextlib
import json
from uuid import uuid4

import pytest

from contests.models import ContestOptions
from contests.problems import packages
from contests.visibility.access import Role
from judging import queue
from judging.queue import Report
from runners.agent.engines.table import ENGINES
from runners.agent.packages.formats import KINDS, unpacked
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules.details import details
from runners.agent.rules.judgement import Submission
from runners.agent.sandbox.memfd import Blob
from tests import factories
from tests.support.harness.holds import leave_out_trials
from tests.support.problems.statements import zipped
from tests.support.runner.judging import never

TYPE = "icpc@1"
SUM_OF_NUMBERS = {
    "data/sample/1.in": "2\n3 4\n",
    "data/sample/1.ans": "7\n",
    "data/secret/1.in": "1\n5\n",
    "data/secret/1.ans": "5\n",
    "data/secret/2.in": "3\n-400 1 2\n",
    "data/secret/2.ans": "-397\n",
    "data/secret/3.in": "2\n-900 1\n",
    "data/secret/3.ans": "-899\n",
}
SUM_OF_ABSOLUTES = "input()\nprint(sum(abs(int(word)) for word in input().split()))\n"
CRASH = "input()\ns = 0\ns += input()\n"


@pytest.fixture
def really_judged(cup, isolated_box, installations, tmp_path):
    """`really_judged(source, level)` returns the address of the submission's page. The first call adds the problem B."""
    tools = Tools(isolated_box, installations, Cache(tmp_path / "cache").open())
    root = tmp_path / "package"
    cup.at("running")

    def judged(source, level, *, files=SUM_OF_NUMBERS, yaml=""):
        ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"feedback": level})
        if not root.exists():
            root.mkdir()
            unpacked(zipped(files, yaml), root)
            packages.add(cup.activity, zipped(files, yaml), name="b.zip")
        engine = ENGINES[TYPE](Executor(tools, never))
        with contextlib.closing(Blob.of(source.encode())) as blob:
            judgement = engine.judge(KINDS[TYPE].read(root, ()), {}, Submission(blob, "main.py", "python3"))
        isolated_box.discard_prepared()

        form = {"problem": "B", "language": "python3", "code": source, "key": uuid4().hex}
        assert cup.browser(Role.TEAM).post("/contests/cup/submit", form).status_code == 302
        runner = factories.box(problem_types=(TYPE,))
        leave_out_trials()
        job = factories.claimed(runner).row
        attached = {"details": json.dumps(details(judgement)).encode(), **engine.evidence.attachments()}
        stored = tuple((role, factories.stored_file(data, name=role, uploaded_by=runner.id).id) for role, data in attached.items())
        queue.report(job.id, Report(verdict=str(judgement.verdict), files=stored), token=job.token, runner=runner.id)
        return f"/contests/cup/submissions/{job.submission}"

    return judged
