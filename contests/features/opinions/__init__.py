"""Idle runners check each other's verdicts. No verdict changes by that.

- A second opinion, in which an idle runner judges a submission again: start in `choosing.py`.
  Second opinions have their own tables, so they use up no submission numbers, and the queue never
  sees them. When two runners disagree, `rules.py` decides which runner is wrong.
"""
