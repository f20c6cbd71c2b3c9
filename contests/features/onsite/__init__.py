"""Balloons and printing in the contest hall."""
