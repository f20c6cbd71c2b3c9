"""Runs: a team tries a program on the samples or on its own input. A run counts for nothing."""
