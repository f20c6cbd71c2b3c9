"""A feature can be deleted or added by one line, and the owner's system runs without contests."""

import re
import shutil

import pytest
from django.apps import AppConfig

from config.features import FEATURES
from config.launcher.launch import PROJECT
from tests.system.features.copied import copied

pytestmark = pytest.mark.exhaustive

MAIN_PAGES = {
    *("contests", "contest", "problem", "submission_page", "scoreboard"),
    *("jury_overview", "jury_submission", "jury_problems", "jury_problem", "jury_teams", "jury_team", "jury_settings", "health"),
}


def with_dependants(feature):
    """Return a feature, and those that need it."""
    needing = [name for name in FEATURES if feature in AppConfig.create(name).needs]
    return {feature}.union(*map(with_dependants, needing))


NEEDED = [name for name in FEATURES if with_dependants(name) != {name}]
"""For the others, tests/system/sources/test_architecture.py proves that no file imports or names them."""


@pytest.mark.parametrize("left_out", [*NEEDED, "all"])
def test_a_contest_runs_without(project, left_out):
    for feature in FEATURES if left_out == "all" else with_dependants(left_out):
        project.delete_feature(feature)

    opened = project.run("tests.system.features.visits.contest").split()

    assert set(opened) >= MAIN_PAGES


def test_a_feature_whose_need_is_left_out_says_so(project):
    project.replace("config/features.py", '    "contests.importing",\n', "")

    with pytest.raises(AssertionError, match=r"contests\.features\.writing needs contests\.importing"):
        project.run("config", "check")


def test_the_owners_system_runs_without_contests(tmp_path, transactional_db):
    with copied(tmp_path, database_like="template0") as project:
        for feature in FEATURES:
            project.delete_feature(feature)
        project.replace("config/settings.py", '    "contests",\n', "")
        # Only the name stays by which sessions know the login.
        shutil.rmtree(project.root / "contests")
        (project.root / "contests").mkdir()
        shutil.copy(PROJECT / "contests" / "login.py", project.root / "contests")

        project.run("config", "migrate")
        opened = project.run("tests.system.features.visits.owner").split()

        assert project.run("config", "reap") == "Nothing to do\n"
        assert "expired secrets" in project.run("config", "prune")
    pages = ("runners_runner", "runners_pool", "judging_job", "judging_leasetoken", "judging_lane", "judging_ledgerrecord")
    assert set(opened) >= {"health", "reaper", *(f"admin:{page}_{view}" for page in pages for view in ("changelist", "change"))}


def test_the_guide_builds_a_feature_with_one_line_outside_its_folders(project):
    guide = (PROJECT / "docs/develop/recipes.md").read_text()
    section = guide.partition("\n## Add a feature\n")[2].partition("\n## ")[0]
    files = re.findall(r"`((?:contests/features|templates)/notepad/[\w/.]+)`[^\n]*\n\n```\w+\n(.*?)```", section, re.DOTALL)
    for name, content in [("contests/features/notepad/__init__.py", ""), *files]:
        (project.root / name).parent.mkdir(exist_ok=True)
        (project.root / name).write_text(content)
    project.replace("config/features.py", "FEATURES = [\n", 'FEATURES = [\n    "contests.features.notepad",\n')

    project.run("config", "makemigrations", "notepad")
    project.run("config", "migrate")

    project.run("tests.system.features.visits.notepad")
