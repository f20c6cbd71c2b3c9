"""A team runs a program on the samples or on its own input."""
