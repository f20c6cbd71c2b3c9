"""`--self-update`: install the release that the server offers, and start it."""
