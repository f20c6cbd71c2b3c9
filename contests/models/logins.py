"""The addresses from which accounts logged in."""
