"""Reports on similar programs."""
