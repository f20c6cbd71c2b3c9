"""Contests: organizations, activities, rounds, assignments, participants.

- Whether a part of an exam hides its results: `withheld_parts` in `access.py`.
- What a colleague may see: a colleague is a teacher who was invited to particular classes. A
  colleague can open a model's pages only if its admin class has a `contest_path`.
  `operator_sight.py` removes from each row what a colleague must not see.
"""
