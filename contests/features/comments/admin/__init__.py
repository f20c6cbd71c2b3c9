"""The jury comments on lines of a program."""
