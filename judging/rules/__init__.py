"""PURE rules: what may happen to a job, and who decides. Standard library only, so a replay works without Django.

- Which subtasks of two versions of a problem are the same: `subtasks.py`.
"""
