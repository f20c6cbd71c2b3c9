"""Problem types that are not built in. The server reads none of their packages."""

import re

from django.core.exceptions import ValidationError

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
