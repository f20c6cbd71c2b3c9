"""A contest's times, and the one way to change them.

`values.py` holds the times as values. The files `*_changes.py` describe changes to them.
`plan.py` works out a change and its consequences, without the database. `store.py` is the only code that writes times.

- A change to a contest's times: start in `plan.py`. This module plans the change without reading
  the clock or the database. Only `store.py` writes times. Before it writes, it makes the plan
  again under the lock, and compares the warnings with those that the operator confirmed.
- A dialog that changes a contest's times: start in `outcomes.py`. Another operator may change the
  times while the dialog is open. So the dialog's form sends back the schedule that the operator
  saw. This module works out what the change would do to that schedule and to the current one, and
  checks that the effects match. Add every new dialog to
  `tests/system/overlaps/test_open_dialogs.py`.
"""
