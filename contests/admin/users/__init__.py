"""Pages about accounts and organizations."""
