"""The engine of `icpc@1`. `packages/icpc/__init__.py` has its conventions."""
