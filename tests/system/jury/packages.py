"""Small ICPC packages of every shape that gives points in another way, and the edits that a jury makes to them."""

from dataclasses import dataclass, replace
from enum import StrEnum
from random import Random

from tests.support.problems.zip_files import zip_file


class Shape(StrEnum):
    PASS_FAIL = "pass-fail"
    FLAT = "subtasks"
    NESTED = "subtasks, the last with min over two folders"
    IGNORED_SAMPLE = "subtasks and an ignored sample"
    AVERAGE = "avg over two folders"
    LEAST = "min over two folders"
    UNBOUNDED = "no highest score"


LEGACY = {Shape.NESTED, Shape.IGNORED_SAMPLE, Shape.AVERAGE}
WITH_SUBTASKS = [Shape.FLAT, Shape.NESTED, Shape.IGNORED_SAMPLE]
POINTS = [(40, 60), (50, 50), (20, 20, 60), (20, 40), (30, 70), (100 / 3,) * 3, (1234567, 8765433)]


@dataclass(frozen=True)
class Subtask:
    """`inputs` stands for the content of its tests. `points` is None without a bound."""

    points: float | None
    inputs: int


@dataclass(frozen=True)
class Package:
    """The folders of the subtasks are called g1, g2 and so on, in their order."""

    shape: Shape
    subtasks: tuple[Subtask, ...]

    def __str__(self) -> str:
        subtasks = ", ".join(f"{one.points} for inputs {one.inputs}" for one in self.subtasks)
        return f"{self.shape} ({subtasks})"

    @property
    def highest_score(self) -> float | None:
        if self.shape is Shape.UNBOUNDED:
            return None
        return round(sum(one.points for one in self.subtasks), 6)

    @property
    def outline(self) -> list[tuple[str, float | None]]:
        """Return the names and points of the subtasks."""
        if len(self.subtasks) == 1:
            return [("secret", self.subtasks[0].points)]
        return [(f"secret/g{number}", one.points) for number, one in enumerate(self.subtasks, 1)]

    @property
    def contents(self) -> list[tuple[Subtask, int]]:
        """Return what is equal for two subtasks with the same points and inputs."""
        return [(subtask, self.folders_in(position)) for position, subtask in enumerate(self.subtasks)]

    def folders_in(self, position: int) -> int:
        """Return how many folders with tests a subtask has."""
        is_last = position == len(self.subtasks) - 1
        return 2 if is_last and self.shape in {Shape.NESTED, Shape.AVERAGE, Shape.LEAST} else 1


def any_package(random: Random, shape: Shape | None = None) -> Package:
    shape = shape or random.choice([*Shape, Shape.PASS_FAIL, Shape.FLAT, Shape.FLAT])
    if shape in WITH_SUBTASKS:
        # Only the newer format shares points out equally.
        points = random.choice([one for one in POINTS if shape is Shape.FLAT or one[0] % 1 == 0])
    else:
        points = {Shape.PASS_FAIL: [1], Shape.UNBOUNDED: [None, None]}.get(shape, [100])
    return Package(shape, tuple(Subtask(each, _new_inputs(random)) for each in points))


def edited(package: Package, random: Random) -> Package:
    """Return what a jury might replace a package by."""
    first, *others = package.subtasks
    corrected = (replace(first, inputs=_new_inputs(random)), *others)
    edits = [package.subtasks, corrected]
    if package.shape in WITH_SUBTASKS and first.points % 2 == 0:
        half = first.points // 2
        swapped = (*reversed(others), first)
        shrunk = (replace(first, points=half), *others)
        split = (replace(first, points=half), Subtask(half, _new_inputs(random)), *others)
        grown = (first, Subtask(30, _new_inputs(random)), *others)
        edits += [swapped, shrunk, split, grown]
        if len(others) > 1:
            edits.append(tuple(others))
    if random.random() < 0.3:
        return any_package(random)
    return replace(package, subtasks=random.choice(edits))


def _new_inputs(random: Random) -> int:
    return random.randrange(10**6)


def zipped(package: Package, *, title: str, edition: int) -> bytes:
    """Return the ZIP. Its statement names the edition, so that no two are equal and a runner can tell which it got."""
    files = {"problem.yaml": _problem_yaml(package, title), "submissions/accepted/model.py": f"# The answer to {title}\n"}
    if package.shape in LEGACY:
        files |= {"problem_statement/problem.md": f"Edition {edition}\n", ".timelimit": "1\n"}
        files |= _legacy_settings(package)
    else:
        files |= {"statement/problem.en.md": f"Edition {edition}\n"}
        files |= _settings(package)
    for position, (name, _) in enumerate(package.outline):
        folders = [name] if package.folders_in(position) == 1 else [f"{name}/a", f"{name}/b"]
        for number, folder in enumerate(folders):
            files[f"data/{folder}/1.in"] = f"{package.subtasks[position].inputs} {number}\n"
            files[f"data/{folder}/1.ans"] = "1\n"
    return zip_file(files)


def _problem_yaml(package: Package, title: str) -> str:
    kind = "pass-fail" if package.shape is Shape.PASS_FAIL else "scoring"
    if package.shape in LEGACY:
        return f"name: {title}\ntype: {kind}\n"
    return f"problem_format_version: 2025-09\nname: {title}\ntype: {kind}\nlimits: {{time_limit: 1}}\n"


def _settings(package: Package) -> dict[str, str]:
    """Return the files that give the points in the format of 2025-09."""
    if package.shape is Shape.PASS_FAIL:
        return {}
    if package.shape is Shape.LEAST:
        groups = {"secret": (100, "min"), "secret/a": (100, "pass-fail"), "secret/b": (100, "pass-fail")}
    elif package.shape is Shape.UNBOUNDED:
        groups = dict.fromkeys(["secret", "secret/g1", "secret/g2"], ("unbounded", "sum"))
    else:
        groups = {name: (points, "pass-fail") for name, points in package.outline if points % 1 == 0}
        groups["secret"] = (round(package.highest_score), "sum")
    files = {f"data/{name}/test_group.yaml": f"max_score: {most}\nscore_aggregation: {how}\n" for name, (most, how) in groups.items()}
    if package.shape is Shape.UNBOUNDED:
        files["output_validator/validate.py"] = "raise SystemExit(42)\n"
    if package.shape is Shape.FLAT:
        files |= {f"data/{name}/test_group.yaml": "score_aggregation: pass-fail\n" for name, points in package.outline if points % 1}
    return files


def _legacy_settings(package: Package) -> dict[str, str]:
    go_on = "on_reject: continue\n"
    if package.shape is Shape.AVERAGE:
        return {"data/secret/testdata.yaml": f"{go_on}accept_score: 100\ngrader_flags: avg accept_if_any_accepted\n"}
    files = {"data/secret/testdata.yaml": f"{go_on}grader_flags: sum accept_if_any_accepted\n"}
    for name, points in package.outline:
        files[f"data/{name}/testdata.yaml"] = f"accept_score: {points}\ngrader_flags: min\n"
    if package.shape is Shape.IGNORED_SAMPLE:
        files |= {"data/testdata.yaml": f"{go_on}grader_flags: ignore_sample\n"}
        files |= {"data/sample/1.in": "0\n", "data/sample/1.ans": "1\n"}
    return files
