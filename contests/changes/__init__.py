"""The one path of every change to a contest. It finds what a change does by making it, and rolling it back."""
