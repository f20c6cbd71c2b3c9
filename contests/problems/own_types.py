"""Problem types that are not built in. The server reads none of their packages."""

import re

from django.core.exceptions import ValidationError
from django.db import connection

from config.shared.database import Clock
from contests.models import Assignment
from contests.models.problems import OwnJudge
from contests.problems.metric_bounds import validate_bounds
from contests.problems.time_factors import refuse_factors
from judging.files.images import IMAGE_TYPE
from judging.json_documents import read_object
from runners.agent.packages.fact_records import Limits
from runners.agent.problem_types import PROBLEM_TYPES
from runners.agent.rules.harmless_settings import MAX_SECONDS

TYPE_LENGTH = 128
TYPE_NAME = re.compile(r"[\w.:/+@-]+")


def is_own_type(problem_type: str) -> bool:
    """Return True if a function, an image or another maker's runner judges this type."""
    return problem_type not in PROBLEM_TYPES


def mark_stored_problems() -> None:
    """Let the rule for own judges hold from now on at the problems of earlier releases."""
    if OwnJudge._meta.db_table not in connection.introspection.table_names():
        return
    unmarked = Assignment.objects.filter(lane__own_judge=None)
    of_own_types = unmarked.exclude(lane__problem_type__in=PROBLEM_TYPES)
    for contest, lane in of_own_types.values_list("round__activity", "lane"):
        OwnJudge.objects.create(activity_id=contest, lane_id=lane, since=Clock())


def validate_new_type(problem_type: str) -> None:
    """Raise ValidationError unless one file makes a problem of this type."""
    if not TYPE_NAME.fullmatch(problem_type):
        raise ValidationError("Use letters, digits and . : / + @ _ -, as in riddle@1.")
    if not is_own_type(problem_type):
        raise ValidationError(f"{problem_type} is built in. Drop its ZIP without a type.")
    if problem_type == IMAGE_TYPE:
        raise ValidationError("Such a problem needs its image first. Create it in the Problem library.")


def validate_config(config: str) -> None:
    """Raise ValidationError if the contest cannot use one of the members that it reads."""
    validate_bounds(config)
    refuse_factors(config)
    members = read_object(config)
    if not isinstance(members.get("languages", []), list):
        raise ValidationError('languages must be a list, such as ["sql"].')
    if (Limits().under(members).time_ms or 0) > MAX_SECONDS * 1000:
        raise ValidationError(f"limits.timeMs can be at most {MAX_SECONDS * 1000}.")
