"""Python's unit tests. `roles` asks what their files are, and `package` converts them."""
