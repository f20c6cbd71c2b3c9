"""Languages, limits, verdicts and YAML. The server uses these too, so they run no program."""
