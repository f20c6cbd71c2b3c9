from tests.support.operators import client

__all__ = ["client"]
