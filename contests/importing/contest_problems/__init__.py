"""The problems of a contest package, with the limits and statements that the contest gives them.

`preparing.py` converts and stores them, outside a transaction. It uses `entries.py` for each one.
`applying.py` then adds them to the contest.
"""
