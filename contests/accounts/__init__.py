"""Passwords, and the limits against guessing them."""
