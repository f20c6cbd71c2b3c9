"""A lasting installation on one machine: what the `start` command runs."""
