"""A contest's overview for its jury."""
