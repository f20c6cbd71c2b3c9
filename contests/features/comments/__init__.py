"""Comments of the jury on the lines of a program, and the answers of its team."""
