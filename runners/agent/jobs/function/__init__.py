"""Judge a problem type with an operator's Python function.

- A judge function: start in `kind.py`. A process that has already loaded the function forks for
  each job. When the function wants to run a program, the forked process asks the runner to do that
  in the sandbox.
"""
