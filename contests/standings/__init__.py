"""Standings: every team's place, and why. Nothing here needs Django.

- How many points a result gives, and how points are formatted: `points.py`. For a problem without
  facts, see `without_facts.py`. For publications and results from before 0.9.0, see
  `earlier_rule.py`.
- Places, and who solved a problem first: `compute.py`.
- How many points a teacher's grade gives, and what excusing a pupil does: `team_row` in
  `compute.py`. The possible points are computed in `contests/situations/scores.py`.
- How a published document is checked: `check.py`, then `comparisons.py`.
- A team's own deadline, and whether a part of a contest is over for every team: `timetable.py`.
"""

from contests.standings.compute import Cell, Row, Rules, Scoring, Standings, Submission, Team, standings
from contests.standings.points import Problem
