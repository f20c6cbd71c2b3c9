"""What the operators' pages are built from."""
