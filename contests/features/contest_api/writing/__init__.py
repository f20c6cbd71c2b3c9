"""The requests of the Contest API that change something."""
