"""A job goes only to a runner that has its language and reads its package rightly."""

import io
import json
import zipfile

import pytest
from django.test import Client

from judging import queue, verification
from judging.capacity import waits
from judging.capacity.why_waiting import STEPPED_OVER
from judging.files import facts
from judging.models import Job, Verification
from judging.queue.background.verifications import verify
from judging.queue.claim import claim_on_channel
from runners import authentication
from runners.agent import PRODUCT, VERSION
from runners.agent.packages.features import FEATURES
from tests import factories

pytestmark = pytest.mark.django_db(transaction=True)
CONFIG = "limits: {timeMs: 1000, memoryBytes: 268435456}\ngroups: [{group: 1, points: 100}]\n"
PLAIN = {"config.yml": CONFIG, "tests/1a.in": "1\n", "tests/1a.out": "1\n"}
ICPC = "icpc@1"
NOTHING = queue.Nothing.WANT_OF_WORK


def zipped(files):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, text in files.items():
            archive.writestr(name, text)
    return content


def problem(files, **more):
    return factories.work(package=factories.package(zipped(files).getvalue()), **more)


def send(into, language="python3", **more):
    return factories.submission(into, props=json.dumps({"language": language}), **more).job


def runner(version=VERSION, languages=("python3",), *, product=PRODUCT, box=None, **machine):
    box = box or factories.box()
    nonce = authentication.challenge(box.fingerprint).text
    body = {"publicKey": box.public_key, "nonce": nonce, "signature": box.sign(nonce), "problemTypes": [factories.STANDARD_IO, ICPC]}
    body |= {"name": "judge-1", "product": product, "version": version, "machine": {"languages": languages, **machine}}
    assert Client().post("/api/v1/runner/register", body, content_type="application/json").status_code == 200
    return box


def unfit_jobs(jobs):
    reasons = waits.why(Job.objects.filter(id__in=jobs))
    return {job: first.words for job, (first, *_) in reasons.items() if first.obstacle in STEPPED_OVER}


def unfit_lanes():
    return [(heap.lane, heap.wait.first.words) for heap in waits.heaps() if heap.wait.first.obstacle in STEPPED_OVER]


@pytest.mark.parametrize("claim", [queue.claim, claim_on_channel])
def test_a_job_waits_for_a_runner_that_declares_the_feature_and_says_so(claim):
    files = {"problem.yaml": "name: Sum", "data/secret/1.in": "", "data/secret/1.ans": "", "assize.yaml": "features: [cms-answer-names]"}
    into = problem(files | {".timelimit": "1"}, problem_type=ICPC)
    facts.fill_missing_facts()
    first, second, released = send(into), send(into), runner()

    assert claim(released.id) is NOTHING
    why = "The problem's package needs a newer runner (missing: cms-answer-names). Upgrade Assize on judge-1."
    assert (unfit_jobs([first]), unfit_lanes()) == ({first: why}, [(into.lane.id, why)])

    runner(box=released, features=sorted(FEATURES))
    assert claim(released.id).row.id == first
    assert claim(runner("7", product="another-judge", features=["avx2"]).id).row.id == second


def test_jobs_in_a_missing_language_keep_their_place_and_hold_nobody_up():
    into, small = factories.work(), runner(languages=["python3", "c"])
    java = [send(into, "Java") for _ in range(17)]
    others = [send(into, name) for name in ("py", "c", "python3", "no-such-language", "\0")]

    assert [factories.claimed(small).row.id for _ in others] == others
    assert queue.claim(small.id) is NOTHING
    assert unfit_lanes() == [(into.lane.id, "No runner has Java. Install it on judge-1.")]
    assert factories.claimed(runner(languages=["java"])).row.id == java[0]


def test_the_next_job_of_a_thread_has_its_own_language():
    into, small = factories.work(), runner()
    send(into, thread_key="team")
    send(into, "java", thread_key="team")
    held = factories.claimed(small).row

    queue.report(held.id, queue.Report(verdict="Accepted"), token=held.token, runner=small.id)

    assert queue.claim(small.id) is NOTHING


def test_runners_of_other_makers_may_name_languages_their_own_way():
    into = factories.work()
    for declared in (None, [], "all", ["cpp"], ["C++"], ["C++20 (GCC 13)"]):
        job = send(into, "cpp20")
        assert factories.claimed(runner("1", declared, product="another-judge")).row.id == job


def test_a_language_that_only_one_runner_knows_goes_to_that_one():
    job, own = send(factories.work(), "cobol"), runner(languages=["cobol"])

    assert queue.claim(runner().id) is NOTHING
    assert factories.claimed(own).row.id == job


def test_a_failed_job_does_not_wait_for_a_runner_that_cannot_take_it():
    job, only = send(factories.work()), runner()
    runner(languages=["java"])
    failure = queue.Report(infrastructure_failure=True, failure_reason="no disk")

    queue.report(job, failure, token=factories.claimed(only).row.token, runner=only.id)

    assert factories.claimed(only).row.id == job


def test_a_verification_does_not_wait_for_a_language_that_no_machine_has():
    into = problem(PLAIN | {"submissions/accepted/a.rb": "puts 1"})
    runner()
    verification.begin(into.version.id, by="user:1", wanted=verification.Wanted("before the contest"))

    verify()
    verify()

    assert list(Verification.objects.values_list("state", "items__note")) == [("done", "no runner has ruby")]
