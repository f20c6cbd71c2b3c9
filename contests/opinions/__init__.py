"""Idle runners check each other's verdicts. No verdict changes by that."""
