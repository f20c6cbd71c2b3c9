"""The live scoreboard, computed from the database and kept in memory.

- Which maximum score a page shows for a problem: `problems_for` in `live.py`. It uses the maximum
  scores that runners reported with their verdicts. The value is only displayed. It does not change
  any points.
"""
