"""Read problem packages, with one folder for each format. Nothing here runs a program."""
