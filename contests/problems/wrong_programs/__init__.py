"""Find out whether a plainly wrong program gets full points: an empty one, or one that always gives the first sample's answer.

`answers` decides that without a runner where it can, and `tolerance` looks at the allowed error. For the other problems, `sources`
writes such programs for the trial. A checker gets such outputs in its own trial: see runners/agent/engines/checker_trial.py.
"""
