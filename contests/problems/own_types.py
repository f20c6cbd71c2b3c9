"""Problem types that are not built in. The server reads none of their packages."""

import re

from django.core.exceptions import ValidationError

from contests.problems.metric_bounds import validate_bounds
from contests.problems.time_factors import refuse_factors
from contests.standings.points import SCALED
from judging.files.images import IMAGE_TYPE
from judging.json_documents import read_object
from judging.text import storable
from runners.agent.packages.fact_records import Limits
from runners.agent.problem_types import PROBLEM_TYPES
from runners.agent.rules.harmless_settings import MAX_SECONDS
from runners.agent.rules.limits import read_limits
from runners.agent.rules.validation import Reading

TYPE_LENGTH = 128
TYPE_NAME = re.compile(rf"[\w.:/+@-]{{1,{TYPE_LENGTH}}}")
FILE_NAMES = "submittedFileNames"
FILE_NAME = re.compile(r"\w[\w.+ -]{0,99}")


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
    validate_own_members(config)
    if (Limits().under(members).time_ms or 0) > MAX_SECONDS * 1000:
        raise ValidationError(f"limits.timeMs can be at most {MAX_SECONDS * 1000}.")


def validate_own_members(config: str) -> None:
    members = read_object(config)
    if not isinstance(members.get(SCALED, False), bool):
        raise ValidationError(f"{SCALED} must be true or false.")
    if members.get(FILE_NAMES, []) != file_names(config):
        raise ValidationError(f'{FILE_NAMES} must be a list of plain names, such as ["calc.py"].')


def file_names(config: str) -> list[str]:
    """Return the names of the files that a problem's judge expects."""
    listed = read_object(config).get(FILE_NAMES)
    if not isinstance(listed, list):
        return []
    return [name for name in listed if isinstance(name, str) and FILE_NAME.fullmatch(name)]


def validate_limits(config: str, problem_type: str) -> None:
    """Raise ValidationError for limits that our runner would refuse. An own judge has its own rules."""
    if is_own_type(problem_type):
        return
    members, reading = read_object(config), Reading()
    read_limits(members.get("limits", {}), "limits", reading)
    by_language = members.get("overrideLimits")
    for language, limits in by_language.items() if isinstance(by_language, dict) else ():
        read_limits(limits, f"overrideLimits.{language}", reading)
    if reading.faults:
        raise ValidationError({"config": storable(reading.faults[0])})
