"""The checks that find alerts, in one file for each subject. `current.py` lists them."""
