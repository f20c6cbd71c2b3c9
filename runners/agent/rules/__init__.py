"""Languages, limits, verdicts and YAML. The server uses these too, so they run no program.

- Which time limit is inferred for a package without one: `inferred_limit.py`. Both `verify` and
  the site use it.
- What an import has found out about a package, such as its time limit: `Finding` in `findings.py`.
  `may_decide`, in the same file, says whether the import can rely on a finding when it chooses a
  limit, an output checker or a grader. `contests/problems/stored_findings.py` stores the findings.
- Whether a kind of warning can change a verdict: `finding_kinds.py`. `contests/problems/doubts.py`
  applies that to a problem, its trial and the jury's answers.
"""
