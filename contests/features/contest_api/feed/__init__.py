"""The event feed: `update` stores what changed, once for all readers, and `pages` reads it from a token on."""
