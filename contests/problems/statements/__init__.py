"""The parts of a problem's package for teams: the statement, the limits, the samples and the attachments.

`extraction` takes them out of a package once. `conversion` makes pages of the statements, in a background task. Both keep their results in
`cache` and in memory, so that a thousand teams who open a problem in the same second wait for nothing.
"""

from contests.problems.statements.contents import statement_of
from contests.problems.statements.samples import MOST_SAMPLE, Sample
from contests.problems.statements.sources import Text, oversized
from contests.problems.statements.statement import Statement
from contests.problems.statements.translations import Readability, State, readability

__all__ = ["MOST_SAMPLE", "Readability", "Sample", "State", "Statement", "Text", "oversized", "readability", "statement_of"]
