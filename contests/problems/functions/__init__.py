"""Exercises in which a test is a call of a team's function. `shipped/` has the programs that such a package gets a copy of."""
