"""Judge a submission by its package: one engine for each format."""
