"""The operators' calls that add teams and problems to a contest."""
