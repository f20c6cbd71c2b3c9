"""Find the languages that a job may be compiled in, for a runner with a judge of its own.

Only contests know them, so they register a function here.
"""

from collections.abc import Callable
from uuid import UUID

from config.shared.hooks import StartupHook
from judging.queue.claim import ClaimedJob
from runners.agent.problem_types import PROBLEM_TYPES

ALLOWED_LANGUAGES = StartupHook[Callable[[UUID], list[str]]]()
"""Each function takes the id of a submission."""


def allowed_languages(job: ClaimedJob) -> list[str]:
    """Return the job's languages, or an empty list if all are allowed.

    For a built-in problem type the list is empty, because the server has checked the language.
    """
    if job.problem_type in PROBLEM_TYPES:
        return []
    return [language for find in ALLOWED_LANGUAGES for language in find(job.row.submission)]
