"""The report on similar programs."""
