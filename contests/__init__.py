"""Contests and classes, on top of the queue.

`features/` has the features, one folder for each. `importing/` and `publishing/` are features too.
They stand here because users' programs import them under these names.

Everything else is the core, which names no feature. Start with `models/`, and with `visibility/`
for who may see what. `site/` has the teams' pages, and `admin/` the jury's.
"""
