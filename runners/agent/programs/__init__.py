"""Compile and run programs. `executor.py` is the only way in for a job."""
