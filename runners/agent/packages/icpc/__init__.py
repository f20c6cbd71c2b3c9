"""The problem type `icpc@1`: the problem package format of ICPC and Kattis itself.

The runner reads `legacy` (also when a package says no version), `legacy-icpc`, `2023-07-draft` and `2025-09`: pass-fail and
scoring problems, interactive, multi-pass and submit-answer ones. It also understands what DOMjudge adds: `domjudge-problem.ini`,
`.timelimit`, `submissions/submissions.json`, and `@EXPECTED_RESULTS@:` and `@EXPECTED_SCORE@:` in sources.

A fault is what would make judging impossible or wrong. What the format asks for but judging can do without is a note. Where a
version's successor or predecessor says the same in other words, these are understood too.

Calling convention of an output validator:

    validator input answer feedback/ [flags] < output

Exit code 42 accepts and 43 rejects. Anything else is the jury's fault and never a participant's verdict: 0 and 1,
a crash, an exceeded limit. But a validator that fails on more than 8 MiB, or on bytes that are no text, has rejected them.
`judgemessage.txt` goes to the `log` attachment only, and `teammessage.txt` to `details`.
Several validators, which the legacy format allows, must all accept.

An interactive validator reads the submission's stdout and writes to its stdin. In this order:

1. a validator that had to be stopped because it wrote on after the submission's end did not fail: the submission left too
   early, `Wrong answer`, unless it had broken a limit or crashed;
2. a submission that broke a limit or crashed before the validator failed gets that verdict: the validator may have failed because it
   was left alone;
3. a validator that failed after more than 8 MiB, or after the submission had left it waiting for more, has rejected it;
4. any other failure of a validator is an infrastructure failure, whatever the submission did;
5. a validator that rejected before the submission ended means `Wrong answer`, whatever the submission then did;
6. a submission that broke a limit or crashed gets that verdict;
7. the validator's word.

What either side writes after the other one's end goes nowhere and breaks no pipe; after 1 MiB a validator is stopped.

In a multi-pass problem a validator that accepts and leaves `nextpass.in` asks for another pass with that input. Each
pass has the whole time and memory limit, and the other files of the feedback directory stay. The validator's
`input` is what the submission was given in this pass.

In a scoring problem of the legacy format a test is worth what `score.txt` says, else its folder's `accept_score` or
`reject_score`; folders are graded from the inside out, by the default grader or the package's own, and `on_reject: break` ends the
judging of one. Grading counts in pass-fail problems too. In 2025-09 and its draft each folder has a `max_score` and shares it
among its tests. What has all the points there can be is `Accepted`, else `Partial`, or the first failure if it has none. A
score that the package excludes is an infrastructure failure.

Answers to a submit-answer problem come in the language `zip`, in an archive with files called like the tests: `secret/1.out`,
or `1.out`. Nobody has to send the answers to the samples.

- Which subtasks a package has: `subtasks.py`. Both the runner and the server use it.
- How a runner reads the settings of a package of unit tests, such as which files pupils must
  write: `unit_tests.py`.
"""

TYPE = "icpc@1"
