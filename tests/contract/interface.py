"""The earlier name of `queue_contract.interface`, for programs that were written against the first release."""

from queue_contract.interface import (
    CONTEST,
    JURY,
    PRACTICE,
    REJUDGE,
    URGENT,
    Act,
    Answer,
    Client,
    Handout,
    Id,
    Job,
    Receipt,
    Refused,
    Store,
    Submission,
    Swept,
)

__all__ = [
    "CONTEST",
    "JURY",
    "PRACTICE",
    "REJUDGE",
    "URGENT",
    "Act",
    "Answer",
    "Client",
    "Handout",
    "Id",
    "Job",
    "Receipt",
    "Refused",
    "Store",
    "Submission",
    "Swept",
]
