"""Tell an own judge's runner which languages a job may be compiled in. Only contests know that."""

from collections.abc import Callable
from uuid import UUID

from config.shared.hooks import StartupHook
from judging.queue.claim import ClaimedJob
from runners.agent.problem_types import PROBLEM_TYPES

ALLOWED_LANGUAGES = StartupHook[Callable[[UUID], list[str]]]()
"""Each function takes the id of a submission."""


def allowed_languages(job: ClaimedJob) -> list[str]:
    """Return an empty list if nothing limits them. For a built-in type, the server has checked the language."""
    if job.problem_type in PROBLEM_TYPES:
        return []
    return [language for find in ALLOWED_LANGUAGES for language in find(job.row.submission)]
