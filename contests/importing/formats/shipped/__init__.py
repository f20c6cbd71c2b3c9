"""Files that are copied into converted packages. They run in a runner's sandbox, with the standard library alone."""
