"""The name under which stored sessions know the login's backend. It must not change, or an upgrade would log everybody out."""

from config.shared.accounts.login import NameAndPassword

__all__ = ["NameAndPassword"]
