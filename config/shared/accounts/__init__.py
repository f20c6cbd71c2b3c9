"""How people log in, and how their passwords are kept."""
