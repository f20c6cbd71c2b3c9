"""Every reader of other people's files ends with a result, or with a refusal that names a cause, under caps on memory and time.

The inputs are our own valid samples, changed at random from a seed. ASSIZE_FUZZ_INPUTS sets their number for each reader with `--all`.
"""

import io
import os
import random
import traceback
from contextlib import suppress
from datetime import timedelta

import pytest
from django.core.management import CommandError, call_command
from django.utils import timezone

from config.launcher.launch import PROJECT
from config.operations.backup.archive import verified
from contests.errors import PackageRefused
from contests.features.contest_api.archives import unzipped
from contests.importing import contest_package, import_contest, participant_import
from contests.importing.contest_problems.preparing import prepare_problems
from contests.importing.problems import State, drop, unpacked
from contests.importing.teams.files import read_files
from judging.errors import Refusal
from judging.files import package_check
from runners.agent.engines import answers
from runners.agent.errors import Invalid
from runners.agent.packages.formats import look_over
from runners.agent.sandbox.memfd import Blob, holding
from tests.factories import ActivityFactory
from tests.support.harness.caps import OutOfTime, capped
from tests.support.harness.levels import first_in_gate
from tests.support.problems.zip_files import zip_file
from tests.system.hostile import samples
from tests.system.hostile.mutations import changed_archive, changed_file

pytestmark = pytest.mark.django_db(transaction=True)
QUICK_INPUTS = 12
LONG_INPUTS = int(os.environ.get("ASSIZE_FUZZ_INPUTS", "400"))
REFUSALS = (Refusal, Invalid, CommandError)


def new_contest():
    return ActivityFactory(opens_at=timezone.now() + timedelta(days=1))


def read_answers(name, content, folder):
    blob = Blob.of(content)
    with holding(blob), answers.opened(blob) as sent:
        for file in sent.files:
            with suppress(answers.TooLarge, answers.Unreadable):  # the test's verdict
                sent.first([file], 1 << 20).close()


def read_sources(name, content, folder):
    assert unzipped(content)


def read_package(name, content, folder):
    """As the library and a runner do."""
    package_check.faults(io.BytesIO(content))
    if faults := look_over(io.BytesIO(content), name.partition(" ")[0]).faults:
        raise Invalid("package", faults)


def drop_problem(name, content, folder):
    outcomes = list(drop(new_contest(), io.BytesIO(content), name="sum.zip"))
    assert outcomes
    for outcome in outcomes:
        if outcome.state == State.REFUSED:
            raise PackageRefused(outcome.reason)


def read_teams(name, content, folder):
    contest = new_contest()
    lines = participant_import.read(read_files([(name, content)]).text)
    participant_import.check(contest.id, lines, allow_weak=True)
    if faults := [fault for line in lines for fault in line.faults]:
        raise PackageRefused(f"A line is wrong: {faults[0]}")


def import_whole_contest(name, content, folder):
    contest = new_contest()
    with unpacked(io.BytesIO(content), name="contest.zip") as root:
        path = contest_package.contest_file(root)
        package = contest_package.read_contest(root, path)
        lines, _ = import_contest.teams_in(package, contest, only=None)
        if faults := [fault for line in lines for fault in line.faults]:
            raise PackageRefused(f"A line is wrong: {faults[0]}")
        problems = prepare_problems(root, path.parent, report=lambda done, total: None)
    if problems.faults:
        raise PackageRefused(problems.faults[0])
    import_contest.take_over(contest, package, problems, lines, only=None)


def follow_feed(name, content, folder):
    contest = new_contest()
    list(drop(contest, io.BytesIO(zip_file(samples.PACKAGES["icpc@1 new"])), name="sum.zip"))
    (folder / "final.zip").write_bytes(content)
    call_command("shadow", contest.slug, str(folder / "final.zip"), stdout=io.StringIO(), stderr=io.StringIO())


def open_backup(name, content, folder):
    (folder / "backup.zip").write_bytes(content)
    with verified(folder / "backup.zip") as (_, manifest):
        assert manifest.database


READERS = {
    "answers": (read_answers, samples.ANSWERS),
    "sources": (read_sources, samples.SOURCES),
    "packages": (read_package, samples.PACKAGES),
    "dropped problems": (drop_problem, samples.DROPPED),
    "lists of teams": (read_teams, samples.TEAMS),
    "contests": (import_whole_contest, samples.CONTESTS),
    "backups": (open_backup, samples.BACKUPS),
}
SLOW_READERS = {"feeds": (follow_feed, samples.FEEDS), "workbooks": (read_teams, samples.WORKBOOKS)}
"""These get a tenth as many inputs."""


def outcome_of(read, name, content, folder):
    """Return the refusal's words, or nothing for a result. Anything else is raised."""
    try:
        with capped(seconds=10, megabytes=200):
            read(name, content, folder)
    except REFUSALS as refusal:
        return getattr(refusal, "detail", "") or str(refusal) or "nothing"
    return ""


def place_of(error):
    """Return the last line of our own code that the error came through."""
    frames = traceback.extract_tb(error.__traceback__)
    ours = [frame for frame in frames if frame.filename.startswith(str(PROJECT)) and "site-packages" not in frame.filename]
    return f"{ours[-1].filename}:{ours[-1].lineno}"


def fuzz(reader, seeds, folder):
    read, valid = (READERS | SLOW_READERS)[reader]
    failures = {}
    for seed in seeds:
        chance = random.Random(f"{reader} {seed}")
        name, sample = chance.choice(list(valid.items()))
        content = changed_archive(chance, sample) if isinstance(sample, dict) else changed_file(chance, sample)
        try:
            words = outcome_of(read, name, content, folder)
            assert not words or len(words.split()) > 2, f"the refusal names no cause: {words}"
            assert "could not read or write" not in words, f"the machine is blamed: {words}"
        except (Exception, OutOfTime) as error:
            (folder / f"{seed}.input").write_bytes(content)
            failures.setdefault(place_of(error), f"{name}, {folder / f'{seed}.input'}: {error!r:.300}")
    assert not failures, "\n".join(f"{place}: {failure}" for place, failure in failures.items())


@first_in_gate("reader", READERS | SLOW_READERS)
def test_the_samples_are_valid(reader, tmp_path):
    read, valid = (READERS | SLOW_READERS)[reader]
    for name, sample in valid.items():
        content = zip_file(sample) if isinstance(sample, dict) else sample.encode()

        assert outcome_of(read, name, content, tmp_path) == "", name


@first_in_gate("reader", READERS)
def test_a_few_changed_inputs_end_with_a_result_or_a_refusal(reader, tmp_path):
    fuzz(reader, range(QUICK_INPUTS), tmp_path)


@pytest.mark.exhaustive
@pytest.mark.timeout(300 + LONG_INPUTS)
@pytest.mark.parametrize("reader", READERS | SLOW_READERS)
def test_many_changed_inputs_end_with_a_result_or_a_refusal(reader, tmp_path):
    count = LONG_INPUTS // 10 if reader in SLOW_READERS else LONG_INPUTS
    fuzz(reader, range(QUICK_INPUTS, QUICK_INPUTS + count), tmp_path)
