"""Pages about runners and pools."""
