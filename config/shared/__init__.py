"""What the three apps share. It imports none of them.

- How two transactions avoid choosing the same name or number: `turns.py`.
"""
