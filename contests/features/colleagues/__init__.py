"""Further teachers for one class, who are invited by a link."""
