"""Standings: every team's place, and why. Nothing here needs Django."""

from contests.standings.compute import Cell, Row, Rules, Scoring, Standings, Submission, Team, standings
from contests.standings.points import Problem
