from tests.support.scenes.operators import client

__all__ = ["client"]
