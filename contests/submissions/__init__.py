"""Sending, keeping and erasing submissions."""
