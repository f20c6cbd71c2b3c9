"""The site's settings, server and command line."""
