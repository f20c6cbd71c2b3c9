"""A contest's ranking and its table of grades, as plain values that JSON can keep."""

import csv

from django.urls import reverse

from config.shared.database import database_now
from contests.models import Assignment
from contests.scoreboard.board import board_of
from contests.visibility.access import EVERYTHING


def ranking_of(contest):
    """Return each team's place and total, and by letter its points and whether it solved that."""
    problems = Assignment.objects.filter(round__activity=contest)
    letters = {str(problem.lane_id): problem.slug for problem in problems}
    ranking = {}
    for row in board_of(contest, EVERYTHING, now=database_now()).table.rows:
        cells = {letters[lane]: [cell.score, cell.solved] for lane, cell in row.cells.items()}
        ranking[row.team.name] = {"place": row.rank, "total": row.score, "cells": cells}
    return ranking


def grades_of(contest, browser):
    """Return the lines of the class's `grades.csv`."""
    answer = browser.get(reverse("jury_grades_csv", args=[contest.slug]))
    assert answer.status_code == 200
    return list(csv.reader(answer.getvalue().decode("utf-8-sig").splitlines()))
