"""A team's situation at a problem: its score, the terms on which it can submit, and what it can learn of the problem.

`situation.py` has the whole record. A page that needs one member calls the function that the record takes it from.

- Whether a team's result may go into a file of grades, or into final results: `settled.py`.
"""
