"""Find what is wrong, store it, and tell the operators."""
