from tests.support.servers.operating import own_storage

__all__ = ["own_storage"]
