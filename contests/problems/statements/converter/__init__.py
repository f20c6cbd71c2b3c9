"""A program that turns one statement into a page and its pictures. It runs in its own process and imports nothing of the server."""
