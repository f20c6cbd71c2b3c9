"""A contest's times, its interruptions and its practice session."""
