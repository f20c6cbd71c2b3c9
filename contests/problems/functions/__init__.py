"""Exercises in which a test is a call of a team's function. `shipped/` has the programs that such a package gets a copy of.

- How the return value in a function exercise is compared: `shipped/validator.py`. The package of
  each such exercise contains a copy of this file.
"""
