"""A contest's times, and the one way to change them.

`values.py` holds the times as values. The files `*_changes.py` describe changes to them.
`plan.py` works out a change and its consequences, without the database. `store.py` is the only code that writes times.
"""
