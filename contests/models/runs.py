"""Runs of a program that count for nothing."""
