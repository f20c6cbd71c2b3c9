"""Judge programs by a converted problem as a runner does, and take their results to the scoreboard's cell."""

import contextlib
import math
from datetime import timedelta

from contests.importing.generating.filling import fill_in_tests
from contests.standings import compute
from contests.standings.points import Problem, Subtask, VersionPoints, identify_subtasks
from runners.agent.engines.table import ENGINES
from runners.agent.jobs.generate.result import zipped_in_parts
from runners.agent.jobs.generate.tests import generate_tests
from runners.agent.packages import icpc, output_only
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.judgement import Submission
from runners.agent.rules.language_table import language_of, languages
from runners.agent.sandbox import BoxSettings, open_box
from runners.agent.sandbox.memfd import Blob
from tests.support.problems.foreign_problems import converted
from tests.support.runner.judging import never


class Runner:
    """One sandbox, with a cache for the programs that it has built."""

    def __init__(self, folder, key):
        self.box, installations = open_box(BoxSettings(folder / "scratch", key)), find_installations(languages())
        self.tools = Tools(self.box, installations, Cache(folder / "cache").open())

    @property
    def executor(self):
        return Executor(self.tools, never)

    def judge(self, package, source, name="a.py"):
        """Judge a program's text, or answers by their file names."""
        files = source if isinstance(source, dict) else {name: source}
        language = output_only.LANGUAGE if isinstance(source, dict) else language_of(name).id
        # DMOJ's folders have no time limit.
        config = {} if package.limits.time_ms else {"limits": {"timeMs": 2000}}
        with contextlib.ExitStack() as stack:
            stack.callback(self.box.discard_prepared)
            blobs = {name: stack.enter_context(contextlib.closing(Blob.of(text.encode()))) for name, text in files.items()}
            first = next(iter(blobs))
            engine = ENGINES[icpc.TYPE](self.executor)
            self.evidence = engine.evidence
            return engine.judge(package, config, Submission(blobs.pop(first), first, language, blobs))


def generate(runner, folder, files):
    """Convert a problem that lacks tests, and complete it as runner and server do. Return the package's folder and all notes."""
    package, notes = converted(folder, files)
    parts = []
    try:
        with zipped_in_parts(lambda _role, part: parts.append(part)) as store:
            generate_tests(package.root, runner.executor, store)
    finally:
        runner.box.discard_prepared()
    (folder / "tests.zip").write_bytes(b"".join(parts))
    return package.root, notes + "".join(fill_in_tests(package.root, folder / "tests.zip"))


def result(judgement):
    return f"{judgement.verdict}, {judgement.score:g} of {judgement.max_score:g}"


def cell(package, judgements, scoring=compute.Scoring.SUBTASKS):
    """Return the points of a team that sent these submissions."""
    max_score = judgements[0].max_score if math.isfinite(judgements[0].max_score) else None
    facts = VersionPoints(max_score, tuple(Subtask(subtask.name, subtask.points) for subtask in package.subtasks))
    sent = []
    for minute, judgement in enumerate(judgements):
        points = identify_subtasks([group.score for group in judgement.groups], judgement.score, version="1", facts=facts)
        subtasks = {"subtasks": tuple(points.values()), "subtask_ids": tuple(points), "max_score": max_score}
        sent.append(compute.Submission("team", "A", timedelta(minutes=minute), str(judgement.verdict), judgement.score, **subtasks))
    problem = Problem("A", points=1, max_score=max_score)
    table = compute.standings(compute.Rules(scoring=scoring), [problem], [compute.Team("team")], sent)
    return round(table.rows[0].cells["A"].score, 2)
