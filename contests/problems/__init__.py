"""A contest's problems: packages, statements and languages.

- How a package becomes a problem or a new version: `packages.py`.
- Which Python judges a program whose sender has chosen none: `default_python.py`.
- What a verdict rests on, and whether two such bases judge alike: `basis.py`.
- Which verdicts are outdated: `outdated.py`.
- Which verdicts of the jury's solutions count in a contest: `evidence.py`.
- Whether a problem is proved, being tried or doubtful: `doubts.py`.
- Whether teams' submissions wait for that: `holds.py`.
"""
