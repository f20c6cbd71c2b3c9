"""Shared parts of the operators' pages."""
