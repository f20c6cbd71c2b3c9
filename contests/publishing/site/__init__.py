"""What teams and the public read of final results."""
