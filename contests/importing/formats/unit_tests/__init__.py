"""Python's unit tests. `roles` asks what their files are, and `package` converts them.

- What each file in an upload of unit tests is for: `roles.py` proposes a role for each file, for
  the teacher to confirm. The answers are stored with the uploaded files, as a `Layout`.
"""
