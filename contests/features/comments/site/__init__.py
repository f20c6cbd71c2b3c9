"""A team reads and answers the comments on its programs."""
