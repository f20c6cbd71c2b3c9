"""System checks of a running installation. Each finding has a sentence, and its remedy as the hint.

They have a registry of their own: `check --deploy` must pass before there is a database, a site or a backup.
"""
