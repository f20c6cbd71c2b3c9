"""The ASGI server: it keeps requests that wait, runs Django in threads, and holds the runner channel."""
