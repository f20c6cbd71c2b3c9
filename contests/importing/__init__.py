"""Bringing in contests, problems and lists of teams."""
