"""The runner channel: one WebSocket instead of polling, over the same queue. docs/reference/channel.md describes it."""
