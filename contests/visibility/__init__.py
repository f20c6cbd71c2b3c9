"""Decide what each reader may see. Every page, stream and API asks this package.

- What may this role see of a contest at this moment, and may a team submit? `access.py`, which
  has pure rules. `withheld_parts` says whether a part of an exam hides its results.
- Which role has this account, and which contests, problems and submissions can it open?
  `lookups.py`, which reads the database and applies those rules.
- What does a team learn of its own submission? `secrecy.py`.
- Does another contest keep this problem secret from this reader? `hidden_twins/`.
- What does a colleague, who was invited to single classes, learn of the site around them?
  `operator_sight.py`. She can open a model's pages only if its admin class has a `contest_path`.

This file imports nothing, because the models need `access.py`, and the others need the models.
"""
