"""Recognise a problem by the name of the file that it was dropped as."""

import re

from contests.models import Activity, Assignment
from judging.models import ProblemVersion, present_versions

GENERIC_NAME = re.compile(r"(?i)(?:autograder|archive|src|source|python|tests?)(?: \(\d+\))?")
"""Unit tests of different exercises come under such a name."""


def identity(name: str) -> str:
    """Return what names a problem in the name of its folder or ZIP. Polygon adds a revision: ferry-7$linux.zip."""
    return re.sub(r"(-[0-9]+\$(linux|windows))?(\.zip)?$", "", name.casefold())


def from_file(contest: Activity, name: str) -> Assignment | None:
    """Return the problem of this contest whose newest package came from a file of this name."""
    # An import asks once for each problem, so only the names are read of the others.
    names = ProblemVersion.objects.filter(problem__assignments__round__activity=contest, package__isnull=False)
    namesakes = [problem for problem, stored in names.values_list("problem", "package__name") if identity(stored) == identity(name)]
    tasks = Assignment.objects.filter(round__activity=contest, problem__in=namesakes).select_related("problem")
    versions = present_versions(tasks)
    for task in tasks:
        package = versions[task.id].package if task.id in versions else None
        if package is not None and identity(package.name) == identity(name):
            return task
    return None
