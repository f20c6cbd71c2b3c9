"""Turn whatever a director drops into problems of a contest: unpack it, find the problems, convert, check and store each."""

from contests.importing.problems.adding import Outcome, State, drop
from contests.importing.problems.finding import Found, Search
from contests.importing.problems.preparing import prepare
from contests.importing.problems.unpacking import unpacked
