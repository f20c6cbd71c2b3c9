"""The examples of the manual's page about Python run as they stand."""

import re

from config.launcher.launch import PROJECT
from contests.models import Participant
from judging.models import Job
from runners.models import Pool, RunnerState
from tests.factories import RunnerFactory
from tests.support.scenes.contests import participant


def test_the_examples_approve_retag_and_submit(contest):
    participant(contest, "owls")
    runner = RunnerFactory(name="hall-1", state=RunnerState.PENDING, approved_at=None)
    untagged = RunnerFactory(tags=[])
    page = (PROJECT / "docs/reference/python.md").read_text()
    _setup, *examples = re.findall(r"```python\n(.*?)```", page, re.DOTALL)

    exec("\n".join(examples).replace("FINGERPRINT", runner.fingerprint), {})

    assert Pool.objects.get(name="hall").runners.get(state="approved") == runner
    assert Pool.objects.get(name="default").runners.get() == untagged
    assert Job.objects.get(state="queued").submission.author == Participant.objects.get().id
