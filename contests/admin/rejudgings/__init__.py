"""Pages about rejudgings."""
