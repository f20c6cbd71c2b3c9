"""The bridge from the data of the first release to that of the second. Ordinary migrations go on from there."""
