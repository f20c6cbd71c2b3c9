"""Pages that make and change a contest."""
