"""Compile and run programs. `executor.py` is the only way in for a job.

- How a program is compiled and run: `executor.py`. `tests/runners/agent/test_ways.py` checks that
  all its callers behave alike.
- Which verdict follows from the way that a program ended: `ran.py`. The sandbox reports how the
  program ended as an `Ended` value, which other files of the runner read too.
"""
