"""The earlier name of `judging.rules.transitions`, for programs that were written against the first release."""

from judging.rules.job import DEFAULT_TIMEOUT_SECONDS, Illegal, JobRow, Move, Scalar, column_of
from judging.rules.transitions import apply, over_limit, row_of

__all__ = ["DEFAULT_TIMEOUT_SECONDS", "Illegal", "JobRow", "Move", "Scalar", "apply", "column_of", "over_limit", "row_of"]
