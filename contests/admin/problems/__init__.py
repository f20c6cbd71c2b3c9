"""Pages about problems."""
