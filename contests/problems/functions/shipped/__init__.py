"""Programs that are copied into packages. Each is one file, and uses only the standard library of a runner's Python."""
