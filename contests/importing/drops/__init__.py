"""Import dropped files in the background: `receiving` stores one, `running` works it off, and `states` has a director's decisions."""
