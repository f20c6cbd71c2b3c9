"""A teacher grades by hand, and exports a class's grades."""
