"""Which runners judge a contest."""
