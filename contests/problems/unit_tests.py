"""Tell what pupils may read of a problem's unit tests. Runners report hidden tests like others."""

from functools import lru_cache
from uuid import UUID

from contests.problems.statements.contents import KEPT, statement_of
from contests.problems.statements.statement import UnitTests
from judging.models import ProblemVersion


@lru_cache(maxsize=KEPT)
def unit_tests_of(version: UUID) -> UnitTests:
    return statement_of(ProblemVersion.objects.select_related("problem").get(id=version)).unit_tests


def files_to_send(version: ProblemVersion | None) -> tuple[str, ...]:
    return statement_of(version).unit_tests.files if version else ()
