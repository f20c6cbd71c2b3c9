"""Clarifications: questions of teams, and the jury's answers and announcements."""
