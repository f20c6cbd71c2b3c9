"""A contest's problems: packages, statements and languages."""
