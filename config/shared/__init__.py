"""What the three apps share. It imports none of them."""
