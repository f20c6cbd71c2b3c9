"""The problem type `standard-io@1`: a program reads stdin and writes stdout, test by test.

A package is a ZIP of `config.yml`, `tests/<group><letters>.in|.out`, and at most one checker and one interactor. Paths in
`config.yml` begin at the package's root. The jury's programs are built with everything that lies in their source's folder.

Calling convention of a checker:

    checker input output answer

It ends with the exit code 0 and says its judgement in up to three lines on its standard output: `OK` or `WRONG`, a
comment, and the percentage of the test's points, 100 if it says none.

Instead, in the manner of testlib, the exit code alone can be the judgement: 0 accepts, 1 and 2 refuse (`Wrong answer`), 7
accepts in part when the first line of stderr (or of stdout) is `points F` with 0 <= F <= 1, the share of the test's points.
testlib's `_pc(n)` is known by its message, `partially correct (n)`, and gives n percent.

Anything else, a crash and an exceeded limit included, is an infrastructure failure: a jury's fault is never a participant's
verdict. But it is `Wrong answer` if the program fails on what no honest submission writes: more than 8 MiB, bytes that are no
text, or the words of a crash. In a dialogue it is `Wrong answer` if the program fails after more than 8 MiB, or after the
submission ended or closed its output while the program waited for more.

The comment is kept in the `log` attachment, never in `details`, since it tends to quote the answer.

Calling convention of an interactor:

    interactor input word answer

Its stdin is the submission's stdout and its stdout the submission's stdin. It writes its judgement to the file `word`, or says
it by its exit code, both as above. A missing `.out` is an empty answer for both. A group may say how many `tests` it has
instead of bringing files for them.

With a checker beside it, as testlib has it, only the interactor's exit code counts. If that accepts, the checker judges the file
`word` in place of an output.

A dialogue ends as on a terminal: a program that closes its output or ends is read to the end by the other one. What
the other one still writes goes nowhere and breaks no pipe; after 1 MiB an interactor is stopped.

Who ended first decides when both sides end badly:

1. the submission: a limit it exceeded or a crash is its verdict; else the interactor's word counts. If the interactor
   had to be stopped because it wrote on, the submission left too early, `Wrong answer`;
2. the interactor: a refusal is `Wrong answer`, whatever the submission then did; after an acceptance the submission must
   still end by itself, within its limits and with exit code 0.
"""

TYPE = "standard-io@1"
