from tests.support.chromium import chromium
from tests.support.visiting import log_in, operator, scene, shoot, visit

__all__ = ["chromium", "log_in", "operator", "scene", "shoot", "visit"]
