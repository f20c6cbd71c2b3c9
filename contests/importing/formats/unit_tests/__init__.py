"""Python's unit tests. `layout` tells the roles of their files, and `package` converts them."""
