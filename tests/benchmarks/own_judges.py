"""A function and an image on a real runner, from the submission to its stored verdict."""

import os
import shutil
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import replace
from functools import partial
from pathlib import Path

from django.conf import settings

from judging import queue
from judging.channel.job_message import job_frame
from runners.agent.jobs.image.podman import Podman
from tests import factories
from tests.benchmarks import runs
from tests.benchmarks.measure import Figure, in_turn, ratio
from tests.benchmarks.opening import stored_in
from tests.benchmarks.server import serving
from tests.benchmarks.size import SMALL, Size
from tests.support.jobs.channel import stored
from tests.support.runner.images import SUM, image_problem
from tests.support.runner.judging import PLAIN, packed
from tests.support.runner.own_runner import OwnRunner, send

TRIVIAL = "from runners.judge import Result\njudge = lambda job: Result('Accepted')\n"
ONE_TEST = {"config.yml": PLAIN, "tests/1a.in": "1 2\n", "tests/1a.out": "3\n"}


def own_judges(address: str, size: Size) -> Iterator[Figure]:
    """The image is measured only by root, with Podman, skopeo and busybox."""
    has_podman = os.geteuid() == 0 and all(map(shutil.which, ("podman", "skopeo", "busybox")))
    with (
        tempfile.TemporaryDirectory() as name,
        stored_in(Path(name, "data")),
        serving(address, ASSIZE_DATA=f"{name}/data", ASSIZE_SECRET_KEY=settings.SECRET_KEY) as server,
        closing(OwnRunner(server.port, Path(name))) as runner,
    ):
        folder = Path(name)
        (folder / "trivial.py").write_text(TRIVIAL)
        options = [f"--judge=trivial@1={folder}/trivial.py:judge"]
        if has_podman:
            options.append("--images")
        if not runs._has_sandbox(folder):
            options.append("--unsafe")
        runner.start(*options)

        package = factories.package(packed(ONE_TEST))
        function = partial(_judged, runner, factories.work(problem_type="trivial@1", package=package))
        python = partial(_judged, runner, factories.work(package=package))
        yield _compared("a trivial function, against Python with one test", function, python, size, most=0.5)
        if has_podman:
            yield _image(runner, server.port, folder, size)


def _compared(case: str, one: Callable[[], float], other: Callable[[], float], size: Size, *, most: float) -> Figure:
    in_turn(one, other, rounds=1)
    ours, floor = in_turn(one, other, rounds=1 if size is SMALL else 15)
    return Figure("own-judges", case, "s", ours, floor, ratio(ours, floor), most=most)


def _judged(runner: OwnRunner, work: factories.Work, program: str = "") -> float:
    source = factories.stored_file((program or runs.fresh_program("python3")).encode())
    job = factories.submission(work, source=source, props='{"language":"python3"}').job
    if (outcome := runner.outcome(job)) != "Accepted":
        raise RuntimeError(outcome)
    ended = stored(job)
    return (ended.finished_at - ended.created_at).total_seconds()


def _image(runner: OwnRunner, port: int, folder: Path, size: Size) -> Figure:
    work = image_problem(port, factories.StaffFactory(permissions=["judging.add_problemversion"]))
    elsewhere = replace(work, lane=factories.LaneFactory(problem=work.problem, pools=["bare"]))
    podman = Podman(folder / "bare", f"b{os.getpid()}")
    podman.prepare()

    def bare() -> float:
        send(elsewhere, SUM)
        holder = factories.box(problem_types=("image@1",), tags=("bare",))
        frame = job_frame(queue.claim_on_channel(holder.id), registry="")
        name = f"127.0.0.1:{port}/{frame.config.project}@{frame.config.digest}"
        began = time.perf_counter()
        image = podman.ask("pull", "--quiet", "--tls-verify=false", f"--creds=job:{frame.oci_token}", name)
        podman.ask("run", "--rm", "--network=none", "--ulimit=nofile=1024", "--ulimit=nproc=1024", image)
        return time.perf_counter() - began

    try:
        return _compared("a warm image, against podman pull and run", partial(_judged, runner, work, SUM), bare, size, most=1.5)
    finally:
        shutil.rmtree(podman.runtime)
