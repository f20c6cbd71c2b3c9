"""The REST API of runners under /api/v1. docs/reference/runner-protocol.md describes it."""
