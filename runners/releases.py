"""The oldest release of our runner that gets jobs."""

from runners.agent import PRODUCT
from runners.agent.versions import numbers_of

OLDEST = "0.11.0"
"""Raise it whenever a release corrects a verdict of the runner, here and in judging/sql/runners/is_unwell.sql."""


def is_too_old(product: str, version: str) -> bool:
    """Return False for every runner of another maker."""
    return product == PRODUCT and numbers_of(version) < numbers_of(OLDEST)
