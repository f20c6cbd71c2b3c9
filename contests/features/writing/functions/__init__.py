"""Exercises in which teams write only a part of a program: a function in Python, or code that hidden code surrounds.

`checks` says what is wrong with a call or a value. `package_files` writes and reads what such a package has beside its tests.
"""
