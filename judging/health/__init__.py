"""Why work waits and what fails."""
