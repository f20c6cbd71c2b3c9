"""The kinds of job. `kind.py` has their interface, and `table.py` gives each its jobs."""
