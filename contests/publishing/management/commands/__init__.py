"""The core's commands, with what publishing adds to them."""
