"""Template tags that concern the whole installation."""
