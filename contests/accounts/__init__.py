"""Accounts: registering, joining, passwords, and the limits against guessing.

- A personal code, with which a person on an imported list joins a contest: start in
  `personal_codes.py`. Until the person enters the code, the team belongs to a placeholder account.
  Entering the code moves the team to the person's own account. Nothing else about the team
  changes.
"""
