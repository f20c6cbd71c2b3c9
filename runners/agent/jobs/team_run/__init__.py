"""Try a team's program on the samples or on its own input."""
