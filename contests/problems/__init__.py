"""A contest's problems: packages, statements and languages.

- Which Python judges a program whose sender has chosen none: `default_python.py`.
- Whether two versions of a problem give the same verdicts, and whether a verdict is based on
  outdated tests: `same_judging.py`.
"""
