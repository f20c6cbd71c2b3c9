"""The objects of the Contest API, built for one audience."""
