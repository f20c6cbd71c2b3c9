"""Comments on the lines of a program."""
