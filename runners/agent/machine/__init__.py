"""Prove that this machine can judge, and tell the server what it cannot."""
