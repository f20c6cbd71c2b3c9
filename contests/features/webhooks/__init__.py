"""Webhooks: tell other programs of each verdict, as Standard Webhooks describes it.

- A webhook: start in `sender.py`. Only one Python thread at a time sends a webhook's messages, and
  it holds an expiring lock for that. The thread reads new ledger records as they are written. It
  compares each submission's current result with the result that it last sent, and writes a new
  message if they differ. Like the gradebook, it takes points from `records_of` in
  `contests/situations/scores.py`. Whether points are settled can change without a record, so the
  thread also rechecks that regularly.
"""
