"""Jobs on the WebSocket channel: the messages of a run, and how its output becomes a result."""
