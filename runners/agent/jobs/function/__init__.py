"""Judge a problem type with an operator's Python function."""
