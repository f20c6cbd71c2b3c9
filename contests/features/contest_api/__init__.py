"""The ICPC Contest API, version 2026-01.

`setup` reads a contest and `view` says what an audience sees of it. `documents/` builds the standard's objects from a view,
without a request. `feed/` stores them with the version in which each last changed, so that a reader can continue anywhere.
"""
