"""Runs: a team tries a program on the samples or on its own input. A run counts for nothing.

- A run, in which a team tries its program without submitting it: start in `start.py`. A run is
  stored as a submission without an author, in a second lane of the problem. So the code for
  contests never sees it. The queue's code calls it private work.
"""
