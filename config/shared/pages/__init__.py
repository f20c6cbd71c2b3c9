"""What holds for every page: caching, refusals, and the status of a POST."""
