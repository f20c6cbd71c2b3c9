from tests.support.operating import own_storage

__all__ = ["own_storage"]
