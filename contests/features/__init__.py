"""The features of contests. Each is a Django app that `config/features.py` lists."""
