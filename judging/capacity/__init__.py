"""Which runners can judge what, and how long jobs wait."""
