"""Start a command: install the packages, choose the data folder and the database, call Django.

`bootstrap.py` comes first, then `launch.py`, then `command_line.py`. This file imports nothing,
because `bootstrap.py` runs before any package is installed.
"""
