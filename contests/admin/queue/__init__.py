"""Pages about the queue and its ledger."""
