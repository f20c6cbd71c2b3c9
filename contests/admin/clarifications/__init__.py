"""Pages about questions and announcements."""
